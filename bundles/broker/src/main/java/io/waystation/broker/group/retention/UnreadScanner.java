package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.StoredQueues;
import io.waystation.spi.WaystationException;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.QueueIndex;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Finds unread messages from the applied consumer offsets and the queue indexes, without reading
 * messages. A consumer group reads a topic if it has an offset in any of the topic's queues; a
 * topic without such a group is entirely unread. Used on the group's executor.
 */
final class UnreadScanner {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadScanner.class);

    /**
     * Placeholder for the consumer group of a topic that has none. No real group has an empty name.
     */
    private static final String NO_GROUP = "";

    private final GroupState state;
    private final GroupStore store;
    private final StoredQueues queues;
    private final Predicate<String> isTrackedByHold;

    /** A queue with the offsets of the consumer groups that have not reached its end. */
    private record LaggingQueue(String topic, QueueIndex index, Map<String, Long> offsets) {
        long firstUnread() {
            return Math.max(Collections.min(offsets.values()), index.minOffset());
        }

        long messagesBetween(long offset, long end) {
            long start = Math.max(offset, index.minOffset());
            return start >= end ? 0 : end - start - index.holesFrom(start) + index.holesFrom(end);
        }
    }

    private record Subscription(String consumerGroup, String topic) {}

    UnreadScanner(GroupState state, GroupStore store, Predicate<String> isTrackedByHold) {
        this.state = state;
        this.store = store;
        this.queues = new StoredQueues(state, store);
        this.isTrackedByHold = isTrackedByHold;
    }

    /** Returns whether any queue has a message, read or not. */
    boolean hasMessages() {
        return state.topics().stream()
                .flatMap(topic -> IntStream.of(queues.ids(topic)).mapToObj(topic::queue))
                .map(store::queue)
                .anyMatch(index -> index.minOffset() < index.nextOffset());
    }

    /**
     * Returns the log position of the oldest unread message, or {@code limit} if that is lower.
     * Returns 0 if a queue index is damaged.
     */
    long firstPosition(long limit) {
        long first = limit;
        for (LaggingQueue queue : laggingQueues()) {
            try {
                first = Math.min(first, queue.index.positionFrom(queue.firstUnread()));
            } catch (WaystationException e) {
                reportDamage(queue, e);
                return 0;
            }
        }
        return first;
    }

    /** Returns the unread messages that trimming the log to the position would delete. */
    Unread before(long position) {
        if (position <= store.status().trimmedPosition()) {
            return Unread.NONE;
        }
        return count(laggingQueues(), index -> index.offsetFrom(position));
    }

    /**
     * Returns the unread messages beyond the read queues, and in topics without read permission.
     */
    Unread hidden() {
        Map<TopicSettings, int[]> hidden = new LinkedHashMap<>();
        for (TopicSettings topic : state.topics()) {
            int readable = topic.isReadable() ? topic.readQueues() : 0;
            if (readable < store.queueIdLimit(topic.number())) {
                hidden.put(
                        topic,
                        IntStream.of(queues.ids(topic)).filter(id -> id >= readable).toArray());
            }
        }
        return hidden.isEmpty()
                ? Unread.NONE
                : count(laggingQueues(hidden.keySet(), hidden::get), QueueIndex::nextOffset);
    }

    private static Unread count(List<LaggingQueue> lagging, ToLongFunction<QueueIndex> endOffset) {
        long total = 0;
        Map<Subscription, Long> counts = new HashMap<>();
        for (LaggingQueue queue : lagging) {
            total += count(queue, endOffset, counts);
        }
        List<Unread.Backlog> backlogs = new ArrayList<>();
        counts.forEach(
                (of, count) -> backlogs.add(new Unread.Backlog(of.consumerGroup, of.topic, count)));
        return new Unread(total, backlogs);
    }

    private static long count(
            LaggingQueue queue,
            ToLongFunction<QueueIndex> endOffset,
            Map<Subscription, Long> counts) {
        try {
            long end = endOffset.applyAsLong(queue.index);
            queue.offsets.forEach(
                    (group, offset) -> {
                        long messages = queue.messagesBetween(offset, end);
                        if (messages > 0) {
                            counts.merge(new Subscription(group, queue.topic), messages, Long::sum);
                        }
                    });
            return queue.messagesBetween(queue.firstUnread(), end);
        } catch (WaystationException e) {
            reportDamage(queue, e);
            return 0;
        }
    }

    /**
     * Logs that a queue index is damaged, without failing. The damage must not prevent the age and
     * size limits from deleting the affected segment.
     */
    private static void reportDamage(LaggingQueue queue, WaystationException e) {
        if (e.category() != WaystationException.Category.ERROR) {
            throw e;
        }
        LOG.warn("Failed to find the unread messages of topic {}: {}", queue.topic, e.getMessage());
    }

    private List<LaggingQueue> laggingQueues() {
        return laggingQueues(state.topics(), queues::ids);
    }

    private List<LaggingQueue> laggingQueues(
            Collection<TopicSettings> topics, Function<TopicSettings, int[]> ids) {
        Map<Integer, Set<String>> readers = state.consumerGroupsByTopic();
        List<LaggingQueue> lagging = new ArrayList<>();
        for (TopicSettings topic : topics) {
            // The trace topic needs no consumer group, because its records are only queried by key.
            boolean needsNoGroup =
                    topic.name().equals(Names.TRACE_TOPIC) || isTrackedByHold.test(topic.name());
            Set<String> fallback = needsNoGroup ? Set.of() : Set.of(NO_GROUP);
            addLagging(
                    topic,
                    ids.apply(topic),
                    readers.getOrDefault(topic.number(), fallback),
                    lagging);
        }
        return lagging;
    }

    private void addLagging(
            TopicSettings topic, int[] ids, Set<String> groups, List<LaggingQueue> lagging) {
        for (int id : ids) {
            QueueIndex index = store.queue(topic.queue(id));
            Map<String, Long> offsets = new HashMap<>();
            for (String group : groups) {
                long offset = queues.unreadFrom(group, topic, id);
                if (offset < index.nextOffset()) {
                    offsets.put(group, offset);
                }
            }
            if (!offsets.isEmpty()) {
                lagging.add(new LaggingQueue(topic.name(), index, offsets));
            }
        }
    }
}
