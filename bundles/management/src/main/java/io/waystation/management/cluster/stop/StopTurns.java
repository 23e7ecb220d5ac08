package io.waystation.management.cluster.stop;

import io.waystation.management.ManagementException;

import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lets one node at a time stop, without the controller. A node claims the turn, and then checks
 * that no other has claimed it. If all nodes want to stop, the cluster is being shut down, and all
 * may. Thread-safe.
 */
final class StopTurns {
    /** Lets the nodes of a cluster that is being shut down notice each other. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(5);

    /** How long a wish or a claim outlasts the last request. By then a stop has begun. */
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(20);

    private final LongSupplier nowNs;
    private volatile Wish wish = new Wish(Intent.NONE, 0, 0, false);

    /** What a node is about to do. */
    enum Intent {
        NONE,
        WAITING,
        STOPPING,

        /** The node is connected, but has not responded. It is never sent. */
        UNKNOWN;

        /** Returns what to assume of a node whose call has failed. */
        static Intent after(ManagementException failure) {
            return switch (failure.text().code()) {
                case "NODE_CALL_IN_DOUBT", "NODE_CALLS_BUSY" -> UNKNOWN;
                default -> NONE;
            };
        }

        boolean wantsTurn() {
            return this == WAITING || this == STOPPING;
        }

        /** A paused node may have the turn, and look healthy again a moment later. */
        boolean mayHaveTurn() {
            return this == STOPPING || this == UNKNOWN;
        }
    }

    /** The result of a request for the turn. */
    enum Turn {
        GRANTED,
        SETTLING,
        NEEDED,
        TAKEN
    }

    private record Wish(Intent intent, long firstNs, long lastNs, boolean isShared) {
        Wish with(Intent next) {
            return new Wish(next, firstNs, lastNs, isShared);
        }
    }

    StopTurns(LongSupplier nowNs) {
        this.nowNs = nowNs;
    }

    Intent intent() {
        Wish last = wish;
        return nowNs.getAsLong() - last.lastNs < VALID_NS ? last.intent : Intent.NONE;
    }

    /**
     * Asks for the turn once. The caller repeats that every few seconds.
     *
     * @param others asks all other nodes; see {@link Intent#after} for one that does not respond
     * @param isNeeded tells whether the cluster would suffer without this node
     */
    synchronized Turn request(Supplier<Collection<Intent>> others, BooleanSupplier isNeeded) {
        long now = nowNs.getAsLong();
        Wish before = intent() == Intent.NONE ? new Wish(Intent.WAITING, now, now, false) : wish;
        wish = new Wish(Intent.WAITING, before.firstNs, now, before.isShared);
        boolean isShared = before.isShared || others.get().stream().allMatch(Intent::wantsTurn);
        wish = new Wish(Intent.WAITING, before.firstNs, now, isShared);
        if (now - before.firstNs < SETTLE_NS) {
            return Turn.SETTLING;
        }
        wish = wish.with(Intent.STOPPING);
        // In this order, a node that stops meanwhile is noticed by one of the two checks.
        Turn turn =
                isShared
                        ? Turn.GRANTED
                        : others.get().stream().anyMatch(Intent::mayHaveTurn)
                                ? Turn.TAKEN
                                : isNeeded.getAsBoolean() ? Turn.NEEDED : Turn.GRANTED;
        wish =
                new Wish(
                        turn == Turn.GRANTED ? Intent.STOPPING : Intent.WAITING,
                        before.firstNs,
                        nowNs.getAsLong(),
                        isShared);
        return turn;
    }
}
