package io.waystation.migration.remote;

import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicOffset;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * How far the consumer groups have read a topic on one side. A missing offset counts as the start
 * of its queue.
 *
 * @param offsets the offsets by group; for a broadcasting group, those of its slowest members
 * @param unknown the groups whose progress cannot be known, which are not in {@code offsets}
 */
public record Backlog(
        Map<MessageQueue, TopicOffset> queues,
        Map<String, Map<MessageQueue, Long>> offsets,
        Set<String> unknown) {

    /** Returns the unconsumed messages of the groups that lag. */
    public Map<String, Long> byGroup() {
        Map<String, Long> lags = new TreeMap<>();
        offsets.forEach((group, committed) -> lags.put(group, lag(committed)));
        lags.values().removeIf(lag -> lag == 0);
        return lags;
    }

    private long lag(Map<MessageQueue, Long> committed) {
        long lag = 0;
        for (Map.Entry<MessageQueue, TopicOffset> queue : queues.entrySet()) {
            long next =
                    Math.max(
                            queue.getValue().minOffset(),
                            committed.getOrDefault(queue.getKey(), 0L));
            lag += Math.max(0, queue.getValue().maxOffset() - next);
        }
        return lag;
    }

    public long total() {
        return byGroup().values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns whether every group is known to have read everything. */
    public boolean isDrained() {
        return unknown.isEmpty() && total() == 0;
    }

    /** Returns the sum of the queues' next offsets, which grows with every message. */
    public long end() {
        return queues.values().stream().mapToLong(TopicOffset::maxOffset).sum();
    }

    /** Returns the number of stored messages if no group is known to read them, and else 0. */
    public long unclaimed() {
        return offsets.isEmpty() && unknown.isEmpty()
                ? queues.values().stream().mapToLong(TopicOffset::messageCount).sum()
                : 0;
    }

    /** Returns the offset before which all groups are known to have read a queue, or 0. */
    public long readByAll(MessageQueue queue) {
        return unknown.isEmpty()
                ? offsets.values().stream()
                        .mapToLong(committed -> committed.getOrDefault(queue, 0L))
                        .min()
                        .orElse(0)
                : 0;
    }

    /** Returns whether a group's offset lies beyond the end of a queue that has messages. */
    boolean isBeyondEnd(Map<MessageQueue, Long> committed) {
        return queues.entrySet().stream()
                .anyMatch(queue ->
                        queue.getValue().messageCount() > 0
                                && committed.getOrDefault(queue.getKey(), 0L)
                                        > queue.getValue().maxOffset());
    }
}
