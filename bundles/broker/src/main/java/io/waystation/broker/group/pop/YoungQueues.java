package io.waystation.broker.group.pop;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.StoredQueues;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.StoreStatus;

/**
 * Decides whether a queue is young, meaning that its first message is near the end of the log. As
 * in RocketMQ, a consumer group without an offset starts at the first message of a young queue,
 * even if it is configured to start at the end. A consumer that starts shortly after its producer
 * therefore misses nothing. A queue stays young for the first reader of its topic, because
 * retention has kept its messages for that reader. Thread-safe; may read the queue index from the
 * disk.
 */
public final class YoungQueues {
    /**
     * A queue counts as young until this many bytes have been written to the log after its first
     * message.
     */
    private static final long YOUNG_BYTES = 4L << 30;

    private YoungQueues() {}

    /**
     * Returns whether the queue is young and retention has deleted none of its messages. A queue
     * that has never had a message counts as young, and one that a purge has emptied begins anew.
     */
    public static boolean isYoung(
            String group,
            TopicSettings topic,
            QueueIndex queue,
            StoredQueues queues,
            StoreStatus store) {
        long first = queue.minOffset();
        // A queue that is first written after an unclean election begins with an offset gap.
        boolean isComplete =
                first == 0
                        || new QueueIndex.Hole(0, first).equals(queue.holeFrom(0))
                        || queues.beginsAfterPurge(topic, queue);
        return isComplete
                && (queue.positionFrom(first)
                                > store.appliedPosition() - store.holeBytes() - YOUNG_BYTES
                        || !queues.hasOtherReader(group, topic));
    }
}
