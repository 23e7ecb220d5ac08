package io.waystation.broker.group.pop;

import io.waystation.spi.store.QueueIndex;
import io.waystation.spi.store.StoreStatus;

/**
 * Decides whether a consumer group without an offset starts at a queue's first message even though
 * it asks for the last one. As in RocketMQ this holds while the queue is young, so that a consumer
 * that starts shortly after its producer misses nothing. Thread-safe; may read the queue index from
 * the disk.
 */
public final class YoungQueues {
    /** A queue is young until this much has been written to the log after its first message. */
    private static final long YOUNG_BYTES = 4L << 30;

    private YoungQueues() {}

    /** Returns whether the queue is young and still has its first message, or never had one. */
    public static boolean isYoung(QueueIndex queue, StoreStatus store) {
        long first = queue.minOffset();
        // A queue that is first written after an unclean election begins with an offset gap.
        boolean isComplete = first == 0 || new QueueIndex.Hole(0, first).equals(queue.holeFrom(0));
        return isComplete
                && queue.positionFrom(first)
                        > store.appliedPosition() - store.holeBytes() - YOUNG_BYTES;
    }
}
