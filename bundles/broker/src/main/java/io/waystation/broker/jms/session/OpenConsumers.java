package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Cursor;
import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.selector.Selector;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientRights;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.WireException;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;

/** Stores the open consumers of all connections, and keeps them in line with the access rules. */
final class OpenConsumers {
    private final QueueStore store;
    private final Dispatcher dispatcher;
    private final ExclusiveConsumers exclusive;
    private final Set<QueueConsumer> all = new LinkedHashSet<>();
    private AccessRules rules = AccessRules.NONE;
    private long routesVersion;

    OpenConsumers(QueueStore store, Dispatcher dispatcher, ExclusiveConsumers exclusive) {
        this.store = store;
        this.dispatcher = dispatcher;
        this.exclusive = exclusive;
    }

    void load(ClientConnection connection, Row row) {
        Subscription subscription =
                Objects.requireNonNull(store.catalog().subscription(row.number()));
        Cursor cursor = store.cursors().open(subscription, Selector.parse(row.text()));
        long rank = row.hasMore() ? row.number() : 0;
        QueueSet set =
                row.hasMore()
                        ? Objects.requireNonNull(connection.queueSets.get(row.number()))
                        : null;
        register(new QueueConsumer(connection, row.keyPart(1), cursor, set, rank));
    }

    /** Throws if the connection cannot have another consumer. */
    void requireRoom(ClientConnection connection) {
        Limit.CONSUMERS.check(all.size() + 1L);
        Limit.CONNECTION_CONSUMERS.check(connection.consumers.size() + 1L);
    }

    void reportLimits(ReplicaAlarms alarms) {
        Limit.CONSUMERS.report(all.size(), alarms);
    }

    QueueConsumer open(
            ClientConnection connection,
            long number,
            Cursor cursor,
            @Nullable QueueSet set,
            boolean isExclusive) {
        long rank = isExclusive ? store.rows().nextId() : 0;
        RowWriter row =
                new RowWriter().number(cursor.subscription().id()).text(cursor.selector().text());
        if (set != null) {
            row.number(rank).number(set.number);
        } else if (isExclusive) {
            row.number(rank);
        }
        store.rows().insert(Table.CONSUMER.key(connection.number, number), row);
        store.catalog().setOfflineSince(cursor.subscription(), 0);
        QueueConsumer consumer = new QueueConsumer(connection, number, cursor, set, rank);
        register(consumer);
        return consumer;
    }

    private void register(QueueConsumer consumer) {
        consumer.connection.consumers.put(consumer.number, consumer);
        all.add(consumer);
        if (consumer.set != null) {
            consumer.set.members.put(consumer.subscription(), consumer);
        }
        exclusive.add(consumer);
    }

    void close(QueueConsumer consumer) {
        Subscription subscription = consumer.subscription();
        consumer.connection.consumers.remove(consumer.number);
        all.remove(consumer);
        if (consumer.set != null) {
            consumer.set.members.remove(subscription);
            consumer.set.unserved.remove(consumer);
        }
        consumer.isClosed = true;
        exclusive.remove(consumer);
        dispatcher.close(consumer);
        consumer.deliveries.clear();
        consumer.revokeCredit();

        store.cursors().close(consumer.cursor);
        store.rows().delete(Table.CONSUMER.key(consumer.connection.number, consumer.number));
        if (subscription.consumers() == 0 && !subscription.spec().key().isDurable()) {
            store.catalog().unsubscribe(subscription);
        }
        // The closed consumer's message groups can now be dispatched to the remaining consumers.
        store.queues().markReady(subscription);
    }

    /** Reviews all consumers if the access rules have changed. */
    @SuppressWarnings("ReferenceEquality") // Runs for each batch; new rules are a new object.
    void follow(AccessRules current, long currentRoutes) {
        if (current != rules || currentRoutes != routesVersion) {
            rules = current;
            routesVersion = currentRoutes;
            reviewAll();
        }
    }

    void reviewAll() {
        all.forEach(this::review);
    }

    /**
     * Takes the remaining credit from a consumer that may no longer read its subscription. Such a
     * consumer cannot be the exclusive one either, or it would block the others.
     */
    void review(QueueConsumer consumer) {
        String user = consumer.connection.latestUser;
        if (mayRead(user, consumer.subscription())) {
            exclusive.add(consumer);
            return;
        }
        if (consumer.hasCredit()) {
            consumer.revokeCredit();
            consumer.connection.forceReconnect();
        }
        // The user is unknown if access control was off at the connection's last request.
        if (!user.isEmpty()) {
            exclusive.remove(consumer);
        }
    }

    private boolean mayRead(String user, Subscription subscription) {
        if (!rules.isOn()) {
            return true;
        }
        ClientRights rights = rules.users().get(user);
        if (rights == null) {
            return false;
        }
        try {
            ReadRights.require(new Caller(rights), subscription);
            return true;
        } catch (WireException denied) {
            return false;
        }
    }
}
