package io.waystation.broker.remoting.resend;

import io.waystation.spi.env.NodeClock;

import java.util.Collection;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The keys of the sends that the key index cannot find yet. Thread-safe. */
final class Claims {
    /** A write that was rolled back leaves a position that an idle log never reaches. */
    private static final long UNWRITTEN_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Map<Long, Held> held = new ConcurrentHashMap<>();
    private final Queue<Ended> unapplied = new ConcurrentLinkedQueue<>();
    private final LongSupplier appliedPosition;
    private final LongSupplier endPosition;
    private final NodeClock clock;

    /** The result of an attempt to claim a key. */
    enum Claim {
        /** No other send has the key, so the index knows its newest message. */
        ONLY,
        /** The newest send with the key is still in flight, and has other content. */
        AFTER_ANOTHER,
        /** The newest send with the key is still in flight, and may be the same message. */
        REFUSED
    }

    private record Held(long newestContent, int sends) {}

    private record Ended(
            Collection<Long> keys, long position, boolean isAcknowledged, long timeNs) {}

    Claims(LongSupplier appliedPosition, LongSupplier endPosition, NodeClock clock) {
        this.endPosition = endPosition;
        this.appliedPosition = appliedPosition;
        this.clock = clock;
    }

    /**
     * Claims a key, which must be released unless the claim is refused.
     *
     * @param content a hash that all copies of the message share
     */
    Claim claim(long key, long content) {
        Held only = new Held(content, 1);
        while (true) {
            Held other = held.putIfAbsent(key, only);
            if (other == null) {
                return Claim.ONLY;
            }
            if (other.newestContent == content) {
                return Claim.REFUSED;
            }
            if (held.replace(key, other, new Held(content, other.sends + 1))) {
                return Claim.AFTER_ANOTHER;
            }
        }
    }

    /**
     * Releases the keys of a send that has ended, once the log is applied beyond its position.
     *
     * @param position 0 if nothing was written
     * @param isAcknowledged false if the write may have been rolled back
     */
    void release(Collection<Long> keys, long position, boolean isAcknowledged) {
        if (position == 0 || position < appliedPosition.getAsLong()) {
            keys.forEach(this::release);
        } else {
            unapplied.add(new Ended(keys, position, isAcknowledged, clock.monotonicNs()));
        }
    }

    void releaseApplied() {
        for (Ended next = unapplied.peek(); next != null && isOver(next); next = unapplied.peek()) {
            if (unapplied.remove(next)) {
                next.keys.forEach(this::release);
            }
        }
    }

    private void release(long key) {
        held.computeIfPresent(
                key,
                (_, old) -> old.sends == 1 ? null : new Held(old.newestContent, old.sends - 1));
    }

    /** Under async replication, an acknowledged send can reach even the local log much later. */
    private boolean isOver(Ended send) {
        return send.position < appliedPosition.getAsLong()
                || (!send.isAcknowledged
                        && clock.monotonicNs() - send.timeNs > UNWRITTEN_NS_MAX
                        && send.position >= endPosition.getAsLong());
    }
}
