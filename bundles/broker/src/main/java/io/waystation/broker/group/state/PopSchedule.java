package io.waystation.broker.group.state;

import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Orders the master's open POP deliveries by expiry time. It uses the monotonic clock, so that a
 * wall clock jump cannot make a message visible too early. The wall clock is read only when
 * mastership begins or a delivery is renewed, to compute the remaining invisible times. Confined to
 * the group's executor.
 */
public final class PopSchedule {
    /** The time that a new master has to renew the deliveries that clients hold. */
    private static final long HELD_GRACE_MS = 10_000;

    private final TreeMap<Expiry, PopDelivery> byExpiry = new TreeMap<>();
    private final Map<PopReceipt, Expiry> byReceipt = new HashMap<>();
    private @Nullable NodeClock clock;
    private long lastNumber;

    private record Expiry(long timeNs, long number) implements Comparable<Expiry> {
        @Override
        public int compareTo(Expiry other) {
            int byTime = Long.signum(timeNs - other.timeNs);
            return byTime == 0 ? Long.compare(number, other.number) : byTime;
        }
    }

    /** Schedules the open deliveries of the given queues when this node becomes master. */
    public void start(NodeClock newClock, Iterable<PopQueue> queues) {
        clear();
        clock = newClock;
        for (PopQueue queue : queues) {
            for (PopDelivery delivery : queue.deliveries()) {
                addSincePopTime(delivery, delivery.holder() == null ? 0 : HELD_GRACE_MS);
            }
        }
    }

    /**
     * Schedules a delivery whose invisible time began at its POP time. Does nothing unless this
     * node is master.
     */
    void addSincePopTime(PopDelivery delivery) {
        addSincePopTime(delivery, 0);
    }

    private void addSincePopTime(PopDelivery delivery, long remainingMsMin) {
        if (clock != null) {
            long elapsedMs = clock.wallMs() - delivery.receipt().popTimeMs();
            long remainingMs =
                    Math.clamp(delivery.invisibleMs() - elapsedMs, 0, delivery.invisibleMs());
            put(
                    delivery,
                    clock.monotonicNs()
                            + TimeUnit.MILLISECONDS.toNanos(Math.max(remainingMs, remainingMsMin)));
        }
    }

    /** Clears and deactivates the schedule when mastership ends. */
    public void clear() {
        clock = null;
        byExpiry.clear();
        byReceipt.clear();
    }

    /**
     * Starts the invisible time of a delivery that has just been applied. Does nothing unless this
     * node is master.
     */
    void add(PopDelivery delivery) {
        if (clock != null) {
            put(
                    delivery,
                    clock.monotonicNs() + TimeUnit.MILLISECONDS.toNanos(delivery.invisibleMs()));
        }
    }

    /** Removes a delivery that was settled or replaced by one with a new receipt. */
    void remove(PopDelivery delivery) {
        Expiry expiry = byReceipt.remove(delivery.receipt());
        if (expiry != null) {
            byExpiry.remove(expiry);
        }
    }

    /** Returns whether a delivery's invisible time has expired. */
    public boolean isExpired(PopDelivery delivery) {
        Expiry expiry = byReceipt.get(delivery.receipt());
        return clock != null && expiry != null && expiry.timeNs - clock.monotonicNs() <= 0;
    }

    /** Returns the time until the next delivery expires, or -1 if none is scheduled. */
    public long nextExpiryDelayNs() {
        return clock == null || byExpiry.isEmpty()
                ? -1
                : Math.max(0, byExpiry.firstKey().timeNs - clock.monotonicNs());
    }

    /**
     * Removes and returns up to {@code countMax} expired deliveries, oldest first.
     *
     * @param repeatDelayNs the delay after which an unordered delivery is returned again unless it
     *     is settled; ordered deliveries instead wait for the next POP request
     */
    public List<PopDelivery> takeExpired(int countMax, long repeatDelayNs) {
        List<PopDelivery> expired = new ArrayList<>();
        while (expired.size() < countMax && nextExpiryDelayNs() == 0) {
            expired.add(byExpiry.pollFirstEntry().getValue());
        }
        long nowNs = clock == null ? 0 : clock.monotonicNs();
        for (PopDelivery delivery : expired) {
            if (!delivery.isOrdered()) {
                put(delivery, nowNs + repeatDelayNs);
            }
        }
        return expired;
    }

    private void put(PopDelivery delivery, long timeNs) {
        Expiry expiry = new Expiry(timeNs, ++lastNumber);
        byReceipt.put(delivery.receipt(), expiry);
        byExpiry.put(expiry, delivery);
    }
}
