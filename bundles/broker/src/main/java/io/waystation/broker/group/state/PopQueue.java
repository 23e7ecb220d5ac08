package io.waystation.broker.group.state;

import io.waystation.broker.group.format.PopDelivery;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.TreeMap;

/**
 * The applied POP progress of one consumer group in one queue. Confined to the group's executor.
 */
public final class PopQueue {
    private final TreeMap<Long, PopDelivery> deliveries = new TreeMap<>();
    private long next;

    /** Returns the first offset that has not been delivered yet. */
    long next() {
        return next;
    }

    void next(long offset) {
        next = offset;
    }

    /** Returns the offset below which all messages are settled. */
    long settledTo() {
        return deliveries.isEmpty() ? next : deliveries.firstKey();
    }

    @Nullable PopDelivery delivery(long offset) {
        return deliveries.get(offset);
    }

    /** Returns the open deliveries in offset order. */
    public Collection<PopDelivery> deliveries() {
        return deliveries.values();
    }

    @Nullable PopDelivery put(PopDelivery delivery) {
        return deliveries.put(delivery.receipt().offset(), delivery);
    }

    @Nullable PopDelivery remove(long offset) {
        return deliveries.remove(offset);
    }
}
