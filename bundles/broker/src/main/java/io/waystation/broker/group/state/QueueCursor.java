package io.waystation.broker.group.state;

/**
 * Assigns the offsets of one queue on the master, counting both committed and uncommitted messages.
 * Confined to the group's executor.
 */
public final class QueueCursor {
    private static final long NO_BATCH = -1;

    private final long queue;
    private long next;
    private long batch = NO_BATCH;
    private long nextBeforeBatch;

    QueueCursor(long queue, long next) {
        this.queue = queue;
        this.next = next;
    }

    long queue() {
        return queue;
    }

    /**
     * Records that the given batch writes to this queue, saving the next offset for {@link #undo}.
     *
     * @return true for the batch's first message in this queue
     */
    boolean enter(long batchNumber) {
        if (batch == batchNumber) {
            return false;
        }
        batch = batchNumber;
        nextBeforeBatch = next;
        return true;
    }

    long next() {
        return next;
    }

    public long assignOffset() {
        return next++;
    }

    /**
     * Rolls back the offsets assigned to the most recent batch, so that they are assigned again.
     */
    void undo() {
        next = nextBeforeBatch;
        batch = NO_BATCH;
    }
}
