package io.waystation.broker.group.state;

import io.waystation.internal.store.QueueIndex;

/** Counts the messages that a filtered read has passed. Stateless. */
public final class SkippedMessages {
    private SkippedMessages() {}

    /** Offset gaps, and what retention has deleted, do not count. May read from disk. */
    public static long count(QueueIndex queue, long from, QueueIndex.QueueRead read) {
        if (read.nextOffset() - from <= read.count()) {
            return 0;
        }
        long first = Math.max(from, queue.minOffset());
        long gaps = queue.holesFrom(first) - queue.holesFrom(read.nextOffset());
        return Math.max(0, read.nextOffset() - first - read.count() - gaps);
    }
}
