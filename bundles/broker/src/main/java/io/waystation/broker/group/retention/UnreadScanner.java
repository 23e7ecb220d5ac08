package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupState;
import io.waystation.spi.WaystationException;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.QueueIndex;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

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
        this.isTrackedByHold = isTrackedByHold;
    }

    /** Returns whether any queue has a message, read or not. */
    boolean hasMessages() {
        List<LaggingQueue> written = new ArrayList<>();
        state.topics().forEach(topic -> addLagging(topic, Set.of(NO_GROUP), written));
        return written.stream().anyMatch(queue -> queue.firstUnread() < queue.index.nextOffset());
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
        long total = 0;
        Map<Subscription, Long> counts = new HashMap<>();
        for (LaggingQueue queue : laggingQueues()) {
            total += count(queue, position, counts);
        }
        List<Unread.Backlog> backlogs = new ArrayList<>();
        counts.forEach(
                (of, count) -> backlogs.add(new Unread.Backlog(of.consumerGroup, of.topic, count)));
        return new Unread(total, backlogs);
    }

    private static long count(LaggingQueue queue, long position, Map<Subscription, Long> counts) {
        try {
            long end = queue.index.offsetFrom(position);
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
        Map<Integer, Set<String>> readers = state.consumerGroupsByTopic();
        List<LaggingQueue> lagging = new ArrayList<>();
        for (TopicSettings topic : state.topics()) {
            // The trace topic needs no consumer group, because its records are only queried by key.
            boolean needsNoGroup =
                    topic.name().equals(Names.TRACE_TOPIC) || isTrackedByHold.test(topic.name());
            Set<String> fallback = needsNoGroup ? Set.of() : Set.of(NO_GROUP);
            addLagging(topic, readers.getOrDefault(topic.number(), fallback), lagging);
        }
        return lagging;
    }

    private void addLagging(TopicSettings topic, Set<String> groups, List<LaggingQueue> lagging) {
        for (int id = 0; id < Math.max(topic.readQueues(), topic.writeQueues()); id++) {
            QueueIndex index = store.queue(topic.queue(id));
            Map<String, Long> offsets = new HashMap<>();
            for (String group : groups) {
                long offset = Objects.requireNonNullElse(state.offset(group, topic.queue(id)), 0L);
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
