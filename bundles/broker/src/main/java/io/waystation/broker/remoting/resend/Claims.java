package io.waystation.broker.remoting.resend;

import io.waystation.spi.env.NodeClock;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The keys of the sends that the key index cannot find yet. Thread-safe. */
final class Claims {
    /** A write that was rolled back leaves a position that an idle log never reaches. */
    private static final long UNWRITTEN_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Set<Long> held = ConcurrentHashMap.newKeySet();
    private final Queue<Ended> unapplied = new ConcurrentLinkedQueue<>();
    private final LongSupplier appliedPosition;
    private final LongSupplier endPosition;
    private final NodeClock clock;

    private record Ended(Set<Long> keys, long position, long timeNs) {}

    Claims(LongSupplier appliedPosition, LongSupplier endPosition, NodeClock clock) {
        this.endPosition = endPosition;
        this.appliedPosition = appliedPosition;
        this.clock = clock;
    }

    /** Returns false if another send has the key. */
    boolean tryClaim(long key) {
        return held.add(key);
    }

    /**
     * Releases the keys of a send that has ended, once the log is applied beyond its position.
     *
     * @param position 0 if nothing was written
     */
    void release(Set<Long> keys, long position) {
        if (position == 0 || position < appliedPosition.getAsLong()) {
            keys.forEach(held::remove);
        } else {
            unapplied.add(new Ended(keys, position, clock.monotonicNs()));
        }
    }

    void releaseApplied() {
        for (Ended next = unapplied.peek(); next != null && isOver(next); next = unapplied.peek()) {
            if (unapplied.remove(next)) {
                next.keys.forEach(held::remove);
            }
        }
    }

    private boolean isOver(Ended send) {
        return send.position < appliedPosition.getAsLong()
                || (clock.monotonicNs() - send.timeNs > UNWRITTEN_NS_MAX
                        && send.position >= endPosition.getAsLong());
    }
}
