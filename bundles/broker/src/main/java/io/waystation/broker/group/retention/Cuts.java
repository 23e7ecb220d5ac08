package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.internal.store.QueueIndex;

import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The messages that {@link QueueCutter} has selected for deletion. Not thread-safe. */
final class Cuts {
    /** The new first offsets, by queue identifier. */
    final NavigableMap<Long, Long> firstOffsets = new TreeMap<>();

    /** The numbers of the topics whose consumed messages were not examined. */
    final BitSet postponed = new BitSet();

    long messages;
    long bytes;

    /** The log position of the newest selected message. */
    long lastPosition;

    /** The log position of the oldest message that stays in the examined topics. */
    long keptPosition = Long.MAX_VALUE;

    /** Selects a queue's messages before an offset. */
    void add(long queue, QueueIndex index, long offset) {
        long from = index.minOffset();
        if (offset > from) {
            lastPosition = Math.max(lastPosition, index.positionFrom(index.before(offset)));
            messages += offset - from - index.holesFrom(from) + index.holesFrom(offset);
            bytes += index.bytesFrom(from) - index.bytesFrom(offset);
            firstOffsets.put(queue, offset);
        }
        keep(index.positionFrom(offset));
    }

    void keep(long position) {
        keptPosition = Math.min(keptPosition, position);
    }

    /** Returns the new first offsets of one topic's queues. */
    Map<Long, Long> of(TopicSettings topic) {
        return firstOffsets.subMap(topic.queue(0), topic.queue(0) + (1L << Integer.SIZE));
    }
}
