package io.waystation.replication.masterslave;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks a master's acknowledgement mode. It also tracks the records that are acknowledged before
 * they are committed, which happens under {@code async}. If the mode changes while records are in
 * flight, the stricter of the two modes applies to them. Confined to the group's executor.
 */
final class AckTracker {
    /** The proposed records that may be acknowledged before they are committed. */
    private final Deque<Proposed> pending = new ArrayDeque<>();

    private AckMode mode;
    private AckMode nextMode;

    /**
     * The index of the last log frame that was written before the acknowledgement mode last
     * changed.
     */
    private long barrierIndex;

    private record Proposed(long index, long endPosition) {}

    AckTracker(AckMode mode) {
        this.mode = mode;
        this.nextMode = mode;
    }

    /** Returns the acknowledgement mode that is in effect. */
    AckMode mode() {
        return mode;
    }

    /**
     * Changes the acknowledgement mode. A change to {@code sync} takes effect immediately. A change
     * to {@code async} takes effect once the log is committed up to {@code lastIndex}.
     *
     * @param lastIndex the last index of the log
     */
    void changeMode(AckMode requested, long lastIndex) {
        if (requested == nextMode) {
            return;
        }
        nextMode = requested;
        barrierIndex = lastIndex;
        if (requested == AckMode.ALL_IN_SYNC) {
            mode = requested;
            pending.clear();
        }
    }

    void proposed(long index, long endPosition) {
        if (nextMode == AckMode.MASTER_ONLY) {
            pending.addLast(new Proposed(index, endPosition));
        }
    }

    void committed(long index) {
        if (index >= barrierIndex) {
            mode = nextMode;
        }
    }

    /** Returns whether any pending record can be acknowledged, given the master's durable index. */
    boolean hasDue(long durableIndex) {
        return mode == AckMode.MASTER_ONLY
                && !pending.isEmpty()
                && pending.getFirst().index() <= durableIndex;
    }

    /**
     * Removes the records that {@linkplain #hasDue can be acknowledged}.
     *
     * @return the end position of the last such record
     */
    long takeDue(long durableIndex) {
        long position = 0;
        while (!pending.isEmpty() && pending.getFirst().index() <= durableIndex) {
            position = pending.removeFirst().endPosition();
        }
        return position;
    }

    /** Discards the pending acknowledgements, because their producers are sent an error instead. */
    void clear() {
        pending.clear();
    }
}
