package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Catalog;
import io.waystation.broker.jms.queue.Cursor;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.queue.SubscriptionSpec;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.Permission;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** Opens and closes consumers, and applies the JMS rules for durable and shared subscriptions. */
final class Consumers {

    private final QueueStore store;
    private final Catalog catalog;
    private final Deliveries deliveries;
    private final Dispatcher dispatcher;
    private final ExclusiveConsumers exclusive;
    private final OpenConsumers open;
    private final QueueSets sets;

    Consumers(QueueStore store, Deliveries deliveries, Dispatcher dispatcher) {
        this.store = store;
        this.catalog = store.catalog();
        this.deliveries = deliveries;
        this.dispatcher = dispatcher;
        exclusive = new ExclusiveConsumers(store);
        open = new OpenConsumers(store, dispatcher, exclusive);
        sets = new QueueSets(store, open, dispatcher);
        deliveries.onEnd(delivery -> exclusive.ended(delivery.id()));
    }

    /** Loads the stored consumers, given a lookup of their connections by number. */
    void load(LongFunction<ClientConnection> connections) {
        store.rows()
                .forEach(
                        Table.QUEUE_SET.key(),
                        row -> sets.load(connections.apply(row.keyPart(0)), row));
        store.rows()
                .forEach(
                        Table.CONSUMER.key(),
                        row -> open.load(connections.apply(row.keyPart(0)), row));
    }

    /** Notes a stored delivery that a connection holds. */
    void load(Delivery delivery, ClientConnection connection) {
        exclusive.load(delivery, connection);
    }

    /** Notes a stored delivery that an XA branch of a connection holds. */
    void loadInBranch(Delivery delivery, ClientConnection connection) {
        QueueConsumer consumer = connection.consumers.get(delivery.consumer());
        if (consumer == null) {
            exclusive.load(delivery, connection);
        } else if (consumer.subscription().id() == delivery.subscription()) {
            deliveries.noteDetached(delivery, consumer);
        }
    }

    /** Lets exclusive consumers take over from those of a connection that has ended. */
    void forget(ClientConnection connection) {
        exclusive.forget(connection);
    }

    /**
     * Applies changed access rules and routes, and gives wildcard consumers the queues that are
     * new.
     */
    void refresh(AccessRules rules) {
        open.follow(rules, catalog.routes().version());
        sets.addNewQueues();
    }

    void reportLimits(ReplicaAlarms alarms) {
        sets.reportLimits(alarms);
        open.reportLimits(alarms);
    }

    void open(ClientConnection connection, Caller caller, JmsFields request) {
        long number = request.get(JmsField.CONSUMER);
        if (number < 0) {
            throw JmsError.INVALID_REQUEST.exception("A consumer number must not be negative");
        }
        connection.latestUser = caller.user();
        if (connection.consumers.containsKey(number) || connection.queueSets.containsKey(number)) {
            return;
        }
        open.requireRoom(connection);
        JmsAddress address = request.get(JmsField.DESTINATION);
        boolean isVendorSyntax = request.is(JmsField.VENDOR_SYNTAX) && !address.isTemporary();
        List<String> names = isVendorSyntax ? List.of(address.name().split(",", -1)) : List.of();
        Predicate<String> isPattern =
                address.isQueue()
                        ? catalog.routes()::isQueuePattern
                        : DestinationPattern::hasWildcard;
        boolean isMultiple = names.size() > 1 || names.stream().anyMatch(isPattern);
        if (address.isQueue() && isMultiple) {
            sets.open(connection, caller, request, names);
            return;
        }
        Selector selector = Selector.of(request, catalog.gate());
        Cursor cursor;
        if (address.isQueue()) {
            Subscription queue =
                    isVendorSyntax
                            ? sets.subscribedQueue(caller, address.name())
                            : readableQueue(connection, caller, address);
            cursor = store.cursors().open(queue, selector);
        } else {
            // A subscription applies its selector when a message is published, not on delivery.
            SubscriptionSpec spec = spec(connection, request, selector);
            cursor =
                    store.cursors()
                            .open(
                                    subscribe(
                                            connection,
                                            caller,
                                            address,
                                            spec,
                                            isMultiple ? names : List.of()),
                                    Selector.ALL);
        }
        open.open(connection, number, cursor, null, request.is(JmsField.EXCLUSIVE));
    }

    /** Returns a queue, or throws if the caller may not consume or browse it. */
    Subscription readableQueue(ClientConnection connection, Caller caller, JmsAddress address) {
        caller.require(Permission.SUB, address);
        Destination destination = catalog.use(address);
        requireAccess(connection, destination);
        ReadRights.require(caller, destination.queue());
        return destination.queue();
    }

    /** Throws an exception if the destination is temporary and belongs to another connection. */
    static void requireAccess(ClientConnection connection, Destination destination) {
        if (destination.address().isTemporary() && destination.owner() != connection.number) {
            throw JmsError.INVALID_DESTINATION.exception(
                    "The " + destination.address() + " belongs to another connection");
        }
    }

    void flow(ClientConnection connection, Caller caller, JmsFields request, Runnable response) {
        connection.latestUser = caller.user();
        long number = request.get(JmsField.CONSUMER);
        QueueConsumer consumer = connection.consumers.get(number);
        if (consumer == null) {
            QueueSet set = connection.queueSets.get(number);
            if (set == null) {
                throw JmsError.ILLEGAL_STATE.exception("The consumer is closed");
            }
            sets.flow(set, caller, request, response);
            return;
        }
        if (consumer.set != null) {
            throw JmsError.INVALID_REQUEST.exception("A consumer number must not be negative");
        }
        ReadRights.require(caller, consumer.subscription());
        consumer.grant(request, response);
        dispatcher.add(consumer);
    }

    void recall(ClientConnection connection, JmsFields request) {
        long number = request.get(JmsField.CONSUMER);
        long lastKept = request.get(JmsField.LAST_DELIVERY, 0L);
        QueueSet set = connection.queueSets.get(number);
        QueueConsumer consumer = connection.consumers.get(number);
        if (set != null) {
            set.credit.revoke();
            set.members
                    .values()
                    .forEach(member ->
                            deliveries.releaseAfter(connection, member.deliveries, lastKept));
        } else if (consumer != null) {
            consumer.revokeCredit();
            deliveries.releaseAfter(connection, consumer.deliveries, lastKept);
        }
    }

    void close(ClientConnection connection, long number) {
        QueueSet set = connection.queueSets.get(number);
        QueueConsumer consumer = connection.consumers.get(number);
        if (set != null) {
            sets.close(set);
        } else if (consumer != null) {
            open.close(consumer);
        }
    }

    void unsubscribe(ClientConnection connection, Caller caller, JmsFields request) {
        catalog.unsubscribe(durable(connection, caller, request));
    }

    JmsFields describe(ClientConnection connection, Caller caller, JmsFields request) {
        Subscription subscription = durable(connection, caller, request);
        return new JmsFields()
                .with(JmsField.DESTINATION, subscription.destination().address())
                .with(JmsField.SELECTOR, subscription.spec().selector().written())
                .with(JmsField.SHARED, subscription.spec().isShared())
                .with(JmsField.NO_LOCAL, subscription.spec().isNoLocal());
    }

    private Subscription durable(ClientConnection connection, Caller caller, JmsFields request) {
        String name = validName(request.get(JmsField.NAME));
        Subscription subscription =
                catalog.subscription(
                        new SubscriptionSpec.Key(true, ownerOf(connection, request), name));
        if (subscription == null) {
            throw JmsError.INVALID_DESTINATION.exception(
                    "Durable subscription " + name + " does not exist");
        }
        ReadRights.require(caller, subscription);
        return subscription;
    }

    private static String ownerOf(ClientConnection connection, JmsFields request) {
        return request.is(JmsField.GLOBAL) ? "" : connection.clientId;
    }

    /**
     * Returns the subscription that a new consumer of a topic joins or creates.
     *
     * @param patterns the parts of a wildcard or composite name; empty if the name is literal
     */
    private Subscription subscribe(
            ClientConnection connection,
            Caller caller,
            JmsAddress address,
            SubscriptionSpec spec,
            List<String> patterns) {
        List<DestinationPattern> sources = ReadRights.permitted(caller, "topic", patterns);
        if (sources.isEmpty()) {
            caller.require(Permission.SUB, address);
        }
        Destination topic = catalog.use(address);
        requireAccess(connection, topic);
        if (spec.key().isDurable() && address.isTemporary()) {
            throw JmsError.INVALID_DESTINATION.exception(
                    "A temporary topic cannot have a durable subscription");
        }
        Subscription existing = catalog.subscription(spec.key());
        if (existing != null) {
            ReadRights.require(caller, existing);
            if (canJoin(existing, topic, spec, sources.isEmpty())) {
                return existing;
            }
        }
        catalog.sources().requireRoom(sources);
        // This replaces an existing subscription, or throws if that still has a consumer.
        Subscription created = catalog.subscribe(topic, spec);
        catalog.sources().attach(created, sources);
        return created;
    }

    private static boolean canJoin(
            Subscription existing, Destination topic, SubscriptionSpec spec, boolean isLiteral) {
        if (existing.spec().isShared() != spec.isShared()) {
            throw JmsError.ILLEGAL_STATE.exception(
                    "Subscription %s already exists and is %s"
                            .formatted(spec.key().name(), spec.isShared() ? "unshared" : "shared"));
        }
        if (existing.destination() != topic) {
            return false;
        }
        if (existing.sources().isEmpty() != isLiteral) {
            // The application has not changed the name, so it does not expect to lose messages.
            if (isLiteral || existing.counters().depth() > 0) {
                throw JmsError.ILLEGAL_STATE.exception(
                        "Subscription %s was created %s vendorSyntax=true; use the same option, or unsubscribe first"
                                .formatted(spec.key().name(), isLiteral ? "with" : "without"));
            }
            return false;
        }
        return existing.spec().isRequestedBy(spec)
                && (spec.isShared() || existing.consumers() == 0);
    }

    private static SubscriptionSpec spec(
            ClientConnection connection, JmsFields request, Selector selector) {
        boolean isDurable = request.is(JmsField.DURABLE);
        boolean isShared = request.is(JmsField.SHARED);
        String clientId = ownerOf(connection, request);
        if (isDurable && !isShared && clientId.isEmpty()) {
            throw JmsError.ILLEGAL_STATE.exception(
                    "An unshared durable subscription requires a client id");
        }
        boolean isNamed = isDurable || isShared;
        String name = isNamed ? validName(request.get(JmsField.NAME, "")) : "";
        return new SubscriptionSpec(
                new SubscriptionSpec.Key(isDurable, clientId, name),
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
