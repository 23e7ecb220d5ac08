package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Cursor;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.spi.env.NodeClock;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Binds each message group ({@code JMSXGroupID}) to one consumer. A group can move to another
 * consumer while it has no unacknowledged deliveries, and shortly after its consumer is closed. A
 * new master can therefore rebuild all required bindings from the stored deliveries.
 */
final class MessageGroups {
    private static final int IDLE_MAX = 65_536;

    /**
     * How long the unacknowledged deliveries of a closed consumer still block their group.
     * Containers close a consumer just before they end its transaction, and a rollback must not
     * find that the group's next message has overtaken.
     */
    private static final long CLOSE_GRACE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final NodeClock clock;
    private final Map<Key, Binding> busy = new HashMap<>();
    private final LinkedHashMap<Key, QueueConsumer> idle = new LinkedHashMap<>();

    /** The deliveries of closed consumers that still block their group, by delivery id. */
    private final Map<Long, Abandoned> abandoned = new LinkedHashMap<>();

    /** The ids of the unacknowledged deliveries that no longer block their group. */
    private final Set<Long> released = new HashSet<>();

    private record Key(long subscription, long group) {
        static Key of(Delivery delivery) {
            return new Key(delivery.subscription(), delivery.message().group());
        }
    }

    /**
     * A group with unacknowledged deliveries.
     *
     * @param isSeen whether the consumer's application has seen a message of the group. Messages
     *     that were only prefetched do not keep the group with their consumer
     */
    private record Binding(@Nullable QueueConsumer consumer, int deliveries, boolean isSeen) {}

    private record Abandoned(Delivery delivery, ClientConnection connection, long releaseAtNs) {}

    MessageGroups(NodeClock clock) {
        this.clock = clock;
    }

    /** Returns the 64-bit FNV-1a hash of a message's group id; part of the disk format. */
    static long of(JmsFields envelope) {
        var properties = envelope.find(JmsField.PROPERTIES);
        Object id = properties == null ? null : properties.get("JMSXGroupID");
        if (id == null) {
            return QueuedMessage.NO_GROUP;
        }
        long hash = 0xCBF29CE484222325L;
        for (byte next : id.toString().getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (next & 0xFF)) * 0x100000001B3L;
        }
        return hash == QueuedMessage.NO_GROUP ? 1 : hash;
    }

    boolean allows(QueueConsumer consumer, QueuedMessage message) {
        if (message.group() == QueuedMessage.NO_GROUP) {
            return true;
        }
        Key key = new Key(consumer.subscription().id(), message.group());
        Binding binding = busy.get(key);
        if (binding != null) {
            return binding.consumer == consumer;
        }
        QueueConsumer last = lastConsumer(key, consumer.cursor);
        return last == null || last == consumer;
    }

    /** Returns the consumer to which a message's group is bound, as a cursor's consumers see it. */
    @Nullable QueueConsumer consumerOf(Cursor cursor, QueuedMessage message) {
        if (message.group() == QueuedMessage.NO_GROUP) {
            return null;
        }
        Key key = new Key(cursor.subscription().id(), message.group());
        Binding binding = busy.get(key);
        return binding == null ? lastConsumer(key, cursor) : binding.consumer;
    }

    /**
     * Returns the consumer that keeps a group without unacknowledged deliveries: its last one,
     * unless that is inactive or has a different selector. With a different selector, it might
     * never accept the next message.
     */
    private @Nullable QueueConsumer lastConsumer(Key key, Cursor cursor) {
        QueueConsumer last = idle.get(key);
        return last != null && last.isActive() && last.cursor == cursor ? last : null;
    }

    void acquired(Delivery delivery, @Nullable QueueConsumer consumer) {
        if (delivery.message().group() != QueuedMessage.NO_GROUP) {
            Key key = Key.of(delivery);
            QueueConsumer last = idle.remove(key);
            Binding before = busy.get(key);
            busy.put(
                    key,
                    before == null
                            ? new Binding(consumer, 1, last == consumer)
                            : new Binding(consumer, before.deliveries + 1, before.isSeen));
        }
    }

    /** Records that a connection holds a delivery whose consumer is closed. */
    void abandoned(Delivery delivery, ClientConnection connection) {
        if (delivery.message().group() != QueuedMessage.NO_GROUP) {
            abandoned.put(
                    delivery.id(),
                    new Abandoned(delivery, connection, clock.monotonicNs() + CLOSE_GRACE_NS));
        }
    }

    /**
     * Unbinds the deliveries of closed consumers whose grace period has passed. A delivery that has
     * moved to an XA branch blocks its group until the branch completes.
     *
     * @return the ids of the subscriptions in which a group has become free
     */
    Set<Long> releaseAbandoned() {
        Set<Long> subscriptions = new LinkedHashSet<>();
        long nowNs = clock.monotonicNs();
        for (Iterator<Map.Entry<Long, Abandoned>> all = abandoned.entrySet().iterator();
                all.hasNext(); ) {
            Map.Entry<Long, Abandoned> entry = all.next();
            Delivery delivery = entry.getValue().delivery;
            ClientConnection connection = entry.getValue().connection;
            if (!connection.deliveries.containsKey(delivery.id())) {
                all.remove();
            } else if (connection.link == null || connection.isDisconnected()) {
                // The client cannot end its transaction until it has reconnected.
                entry.setValue(new Abandoned(delivery, connection, nowNs + CLOSE_GRACE_NS));
            } else if (nowNs - entry.getValue().releaseAtNs >= 0) {
                all.remove();
                released.add(delivery.id());
                if (unbind(delivery, false)) {
                    subscriptions.add(delivery.subscription());
                }
            }
        }
        return subscriptions;
    }

    /**
     * Records that a delivery was acknowledged or requeued, and returns whether it was the last one
     * that blocked its message group.
     */
    boolean ended(Delivery delivery, boolean wasSeen) {
        if (delivery.message().group() == QueuedMessage.NO_GROUP
                || released.remove(delivery.id())) {
            return false;
        }
        abandoned.remove(delivery.id());
        return unbind(delivery, wasSeen);
    }

    private boolean unbind(Delivery delivery, boolean wasSeen) {
        Key key = Key.of(delivery);
        Binding binding = Objects.requireNonNull(busy.remove(key));
        boolean isSeen = binding.isSeen || wasSeen;
        if (binding.deliveries > 1) {
            busy.put(key, new Binding(binding.consumer, binding.deliveries - 1, isSeen));
            return false;
        }
        if (isSeen && binding.consumer != null && !binding.consumer.isClosed) {
            idle.put(key, binding.consumer);
            if (idle.size() > IDLE_MAX) {
                idle.pollFirstEntry();
            }
        }
        return true;
    }
}
