package io.waystation.broker.group;

/**
 * The next offset of a queue with all that the master has decided, committed or not. For the
 * executor.
 */
final class QueueCursor {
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
     * @return whether this is the first message of the batch for this queue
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

    long take() {
        return next++;
    }

    /** Gives back what the batch that was entered last has taken. */
    void undo() {
        next = nextBeforeBatch;
        batch = NO_BATCH;
    }
}
