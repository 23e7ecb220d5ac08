package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Catalog;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.queue.SubscriptionSpec;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.access.Permission;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.Objects;

/** Opens and closes consumers, and applies the JMS rules for durable and shared subscriptions. */
final class Consumers {
    private final QueueStore store;
    private final Catalog catalog;
    private final Deliveries deliveries;
    private final Dispatcher dispatcher;
    private int count;

    Consumers(QueueStore store, Deliveries deliveries, Dispatcher dispatcher) {
        this.store = store;
        this.catalog = store.catalog();
        this.deliveries = deliveries;
        this.dispatcher = dispatcher;
    }

    void load(ClientConnection connection, Row row) {
        Subscription subscription = Objects.requireNonNull(catalog.subscription(row.number()));
        register(connection, row.keyPart(1), subscription, Selector.parse(row.text()));
    }

    void open(ClientConnection connection, Caller caller, JmsFields request) {
        long number = request.get(JmsField.CONSUMER);
        JmsAddress address = request.get(JmsField.DESTINATION);
        caller.require(Permission.SUB, address);
        if (connection.consumers.containsKey(number)) {
            return;
        }
        Limit.CONSUMERS.check(count + 1L);
        Limit.CONNECTION_CONSUMERS.check(connection.consumers.size() + 1L);
        Selector selector = Selector.parse(request.get(JmsField.SELECTOR, ""));
        Destination destination = catalog.use(address);
        requireAccess(connection, destination);
        Subscription subscription =
                address.isQueue()
                        ? destination.queue()
                        : subscribe(caller, destination, spec(connection, request, selector));
        // A topic subscription applies its selector when a message is published, so only queue
        // consumers filter here.
        Selector remaining = address.isQueue() ? selector : Selector.ALL;
        register(connection, number, subscription, remaining);
        store.rows()
                .insert(
                        Table.CONSUMER.key(connection.number, number),
                        new RowWriter().number(subscription.id()).text(remaining.text()));
    }

    /** Throws an exception if the destination is temporary and belongs to another connection. */
    static void requireAccess(ClientConnection connection, Destination destination) {
        if (destination.address().isTemporary() && destination.owner() != connection.number) {
            throw JmsError.INVALID_DESTINATION.exception(
                    "The " + destination.address() + " belongs to another connection");
        }
    }

    void flow(ClientConnection connection, Caller caller, JmsFields request, Runnable response) {
        QueueConsumer consumer = connection.consumers.get(request.get(JmsField.CONSUMER));
        if (consumer == null) {
            throw JmsError.ILLEGAL_STATE.exception("The consumer is closed");
        }
        caller.require(Permission.SUB, consumer.subscription().destination().address());
        consumer.grant(
                request.get(JmsField.COUNT, 0),
                request.get(JmsField.BYTES, 0L),
                request.is(JmsField.DRAIN),
                response);
        dispatcher.add(consumer);
    }

    void recall(ClientConnection connection, JmsFields request) {
        QueueConsumer consumer = connection.consumers.get(request.get(JmsField.CONSUMER));
        if (consumer != null) {
            consumer.revokeCredit();
            deliveries.releaseAfter(
                    connection, consumer.deliveries, request.get(JmsField.LAST_DELIVERY, 0L));
        }
    }

    void close(ClientConnection connection, long number) {
        QueueConsumer consumer = connection.consumers.remove(number);
        if (consumer == null) {
            return;
        }
        count--;
        consumer.isClosed = true;
        consumer.deliveries.clear();
        consumer.revokeCredit();
        dispatcher.remove(consumer);
        store.cursors().close(consumer.cursor);
        store.rows().delete(Table.CONSUMER.key(connection.number, number));
        Subscription subscription = consumer.subscription();
        if (subscription.consumers() == 0 && !subscription.spec().key().isDurable()) {
            catalog.unsubscribe(subscription);
        }
        // The closed consumer's message groups can now be dispatched to the remaining consumers.
        store.queues().markReady(subscription);
    }

    void unsubscribe(ClientConnection connection, Caller caller, String name) {
        Subscription subscription =
                catalog.subscription(
                        new SubscriptionSpec.Key(true, connection.clientId, validName(name)));
        if (subscription == null) {
            throw JmsError.INVALID_DESTINATION.exception(
                    "Durable subscription " + name + " does not exist");
        }
        caller.require(Permission.SUB, subscription.destination().address());
        catalog.unsubscribe(subscription);
    }

    private void register(
            ClientConnection connection,
            long number,
            Subscription subscription,
            Selector selector) {
        connection.consumers.put(
                number,
                new QueueConsumer(
                        connection, number, store.cursors().open(subscription, selector)));
        count++;
    }

    private Subscription subscribe(Caller caller, Destination topic, SubscriptionSpec spec) {
        if (spec.key().isDurable() && topic.address().isTemporary()) {
            throw JmsError.INVALID_DESTINATION.exception(
                    "A temporary topic cannot have a durable subscription");
        }
        Subscription existing = catalog.subscription(spec.key());
        if (existing == null) {
            return catalog.subscribe(topic, spec);
        }
        caller.require(Permission.SUB, existing.destination().address());
        if (existing.spec().isShared() != spec.isShared()) {
            throw JmsError.ILLEGAL_STATE.exception(
                    "Subscription %s already exists and is %s"
                            .formatted(spec.key().name(), spec.isShared() ? "unshared" : "shared"));
        }
        boolean isUnchanged = existing.destination() == topic && existing.spec().equals(spec);
        boolean canJoin = isUnchanged && (spec.isShared() || existing.consumers() == 0);
        // If the existing subscription cannot be joined, replace it. This throws an exception if it
        // still has a consumer.
        return canJoin ? existing : catalog.subscribe(topic, spec);
    }

    private static SubscriptionSpec spec(
            ClientConnection connection, JmsFields request, Selector selector) {
        boolean isDurable = request.is(JmsField.DURABLE);
        boolean isShared = request.is(JmsField.SHARED);
        if (isDurable && !isShared && connection.clientId.isEmpty()) {
            throw JmsError.ILLEGAL_STATE.exception(
                    "An unshared durable subscription requires a client id");
        }
        boolean isNamed = isDurable || isShared;
        String name = isNamed ? validName(request.get(JmsField.NAME, "")) : "";
        return new SubscriptionSpec(
                new SubscriptionSpec.Key(isDurable, connection.clientId, name),
                isShared,
                !isShared && request.is(JmsField.NO_LOCAL),
                selector,
                isNamed ? Destination.NO_OWNER : connection.number);
    }

    private static String validName(String name) {
        if (!JmsAddress.isValidName(name)) {
            throw JmsError.INVALID_DESTINATION.exception(
                    "A subscription name must have 1 to 255 characters and no control characters");
        }
        return name;
    }
}
