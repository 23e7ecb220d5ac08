package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.Subscription;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.StoredQueues;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds unread messages from the applied consumer offsets and the queue indexes, without reading
 * messages. A consumer group reads a topic if it has an offset in any of the topic's queues, here
 * or in another broker group; a topic without such a group is entirely unread. So is a topic that
 * may have an unknown reader, because it waits for another broker group or new offsets are refused.
 * Used on the group's executor.
 */
final class UnreadScanner {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadScanner.class);

    /**
     * Placeholder for the consumer group of a topic that has none. No real group has an empty name.
     */
    private static final String NO_GROUP = "";

    /** The number of consumer offsets after which a periodic task begins no further topic. */
    private static final int STEP_OFFSETS_MAX = 20_000;

    private final GroupState state;
    private final GroupStore store;
    private final StoredQueues queues;
    private final Predicate<String> isTrackedByHold;

    /** A queue with the offsets of the consumer groups that have not reached its end. */
    private record LaggingQueue(
            TopicSettings topic, int id, QueueIndex index, Map<String, Long> offsets) {
        long firstUnread() {
            return Math.max(Collections.min(offsets.values()), index.minOffset());
        }

        long endOf(Cutoffs cutoffs) {
            return index.offsetFrom(cutoffs.of(topic.number()).readOrNot());
        }

        long messagesBetween(long offset, long end) {
            long start = Math.max(offset, index.minOffset());
            return start >= end ? 0 : end - start - index.holesFrom(start) + index.holesFrom(end);
        }
    }

    /**
     * The consumer groups of each topic, which are collected on first use. Valid during one task.
     */
    final class Readers {
        private final Map<Integer, Set<String>> groupsByTopic = new HashMap<>();
        private long offsets;

        /** Returns whether the topics so far have as many offsets as a periodic task may read. */
        boolean isStepFull() {
            return offsets >= STEP_OFFSETS_MAX;
        }

        /** Returns the offset before which all readers have consumed a queue. */
        long firstUnread(TopicSettings topic, int id) {
            return of(topic).stream()
                    .mapToLong(group -> queues.unreadFrom(group, topic, id))
                    .min()
                    .orElse(Long.MAX_VALUE);
        }

        /** Returns the offset from which each reader has not consumed a queue. */
        Map<String, Long> offsets(TopicSettings topic, int id) {
            Map<String, Long> offsets = new HashMap<>();
            of(topic).forEach(group -> offsets.put(group, queues.unreadFrom(group, topic, id)));
            return offsets;
        }

        private Set<String> of(TopicSettings topic) {
            return groupsByTopic.computeIfAbsent(topic.number(), _ -> collect(topic));
        }

        private Set<String> collect(TopicSettings topic) {

            // The trace topic needs no consumer group, because its records are only queried by key.
            boolean needsNoGroup =
                    topic.name().equals(Names.TRACE_TOPIC) || isTrackedByHold.test(topic.name());
            Set<String> groups = queues.knownReaders(topic);
            if ((groups.isEmpty() && !needsNoGroup) || queues.mayHaveUnknownReader(topic)) {
                groups.add(NO_GROUP);
            }
            offsets += (long) groups.size() * topic.queues();
            return groups;
        }
    }

    /** Counts the unread messages that cutoffs would delete, a few topics at a time. */
    final class Survey {
        private final Cutoffs cutoffs;
        private final Iterator<TopicSettings> topics;
        private final Map<Subscription, Long> counts = new HashMap<>();
        private long total;

        private Survey(Cutoffs cutoffs) {
            this.cutoffs = cutoffs;
            topics = topicsCutBy(cutoffs).iterator();
        }

        /** Returns the result, or null if it needs another step. */
        @Nullable Unread step() {
            Readers readers = readers();
            List<LaggingQueue> lagging = new ArrayList<>();
            while (topics.hasNext() && !readers.isStepFull()) {
                TopicSettings topic = state.topic(topics.next().number());
                if (topic != null) {
                    addLagging(topic, queues.ids(topic), readers.of(topic), lagging);
                }
            }
            for (LaggingQueue queue : lagging) {
                total += count(queue, each -> each.endOf(cutoffs), counts);
            }
            return topics.hasNext() ? null : unread(total, counts);
        }
    }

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
     * Returns the topics whose messages are used without being consumed: the trace topic, and those
     * with broadcasting consumers that are known to have no reader.
     */
    Set<String> neverConsumed(Set<String> broadcastTopics) {
        Set<String> names = new HashSet<>(Set.of(Names.TRACE_TOPIC));
        for (String name : broadcastTopics) {
            TopicSettings topic = state.topic(name);
            if (topic != null
                    && !Names.isRetry(name)
                    && !Names.isDeadLetter(name)
                    && !name.equals(Names.DISCARDED_HALF_TOPIC)
                    && queues.knownReaders(topic).isEmpty()
                    && !queues.mayHaveUnknownReader(topic)) {
                names.add(name);
            }
        }
        return names;
    }

    Readers readers() {
        return new Readers();
    }

    /**
     * Returns how far towards a position the log has only consumed messages, or {@link
     * RetentionLimits#NO_TRIM} if trimming them would free no space.
     */
    long consumedPrefix(long positionMax) {
        long position = Math.min(positionMax, firstPosition(Cutoffs.before(positionMax)));
        return store.finder().bytesBefore(position) > 0 ? position : RetentionLimits.NO_TRIM;
    }

    /**
     * Returns the log position of the oldest unread message that cutoffs would delete: {@code
     * Long.MAX_VALUE} if there is none, and 0 if a queue index is damaged.
     */
    long firstPosition(Cutoffs cutoffs) {
        long first = Long.MAX_VALUE;
        for (LaggingQueue queue : laggingQueues(cutoffs)) {
            try {
                long position = queue.index.positionFrom(queue.firstUnread());
                if (position < cutoffs.of(queue.topic.number()).readOrNot()) {
                    first = Math.min(first, position);
                }
            } catch (WaystationException e) {
                reportDamage(queue.topic.name(), e);
                return 0;
            }
        }
        return first;
    }

    /** Returns the unread messages that cutoffs would delete. */
    Unread before(Cutoffs cutoffs) {
        return count(laggingQueues(cutoffs), queue -> queue.endOf(cutoffs));
    }

    /** Begins to count what {@link #before} returns. */
    Survey survey(Cutoffs cutoffs) {
        return new Survey(cutoffs);
    }

    /**
     * Returns the unread messages beyond the read queues, and in topics without read permission.
     */
    Unread hidden() {
        Map<TopicSettings, int[]> hidden = new LinkedHashMap<>();
        for (TopicSettings topic : state.topics()) {
            int readable = topic.readableQueues();
            if (readable < store.queueIdLimit(topic.number())) {
                hidden.put(
                        topic,
                        IntStream.of(queues.ids(topic)).filter(id -> id >= readable).toArray());
            }
        }
        return hidden.isEmpty()
                ? Unread.NONE
                : count(
                        laggingQueues(hidden.keySet(), hidden::get),
                        queue -> queue.index.nextOffset());
    }

    /** Returns the unread messages that consumers can reach now, but not with other settings. */
    Unread hiddenBy(TopicSettings next) {
        TopicSettings topic = state.topic(next.name());
        if (topic == null) {
            return Unread.NONE;
        }
        Map<TopicSettings, int[]> hidden = new HashMap<>();
        hidden.put(topic, IntStream.range(next.readableQueues(), topic.readableQueues()).toArray());
        if (next.readableQueues() == 0 && topic.readableQueues() > 0) {
            // POP retries are read through their topic.
            queues.knownReaders(topic).stream()
                    .flatMap(group ->
                            Stream.of(
                                    Names.popRetryTopic(group, topic.name()),
                                    Names.popRetryTopicV2(group, topic.name())))
                    .map(state::topic)
                    .filter(Objects::nonNull)
                    .forEach(retries -> hidden.put(retries, queues.ids(retries)));
        }
        return count(
                laggingQueues(hidden.keySet(), hidden::get), queue -> queue.index.nextOffset());
    }

    private static Unread count(
            List<LaggingQueue> lagging, ToLongFunction<LaggingQueue> endOffset) {
        long total = 0;
        Map<Subscription, Long> counts = new HashMap<>();
        for (LaggingQueue queue : lagging) {
            total += count(queue, endOffset, counts);
        }
        return unread(total, counts);
    }

    private static Unread unread(long total, Map<Subscription, Long> counts) {
        List<Unread.Backlog> backlogs = new ArrayList<>();
        counts.forEach((of, count) ->
                backlogs.add(new Unread.Backlog(of.consumerGroup(), of.topic(), count)));
        return new Unread(total, backlogs);
    }

    private static long count(
            LaggingQueue queue,
            ToLongFunction<LaggingQueue> endOffset,
            Map<Subscription, Long> counts) {
        try {
            long end = endOffset.applyAsLong(queue);
            queue.offsets.forEach((group, offset) -> {
                long messages = queue.messagesBetween(offset, end);
                if (messages > 0) {
                    counts.merge(new Subscription(queue.topic.name(), group), messages, Long::sum);
                }
            });
            return queue.messagesBetween(queue.firstUnread(), end);
        } catch (WaystationException e) {
            reportDamage(queue.topic.name(), e);
            return 0;
        }
    }

    /**
     * Logs that a queue index is damaged, without failing. The damage must not prevent the age and
     * size limits from deleting the affected segment.
     */
    static void reportDamage(String topic, WaystationException e) {
        if (e.category() != WaystationException.Category.ERROR) {
            throw e;
        }
        LOG.warn("Failed to read the index of topic {} for retention: {}", topic, e.getMessage());
    }

    private List<LaggingQueue> laggingQueues(Cutoffs cutoffs) {
        return laggingQueues(topicsCutBy(cutoffs), queues::ids);
    }

    private List<TopicSettings> topicsCutBy(Cutoffs cutoffs) {
        long trimmed = store.trimmedPosition();
        return state.topics().stream()
                .filter(topic -> cutoffs.of(topic.number()).readOrNot() > trimmed)
                .toList();
    }

    private List<LaggingQueue> laggingQueues(
            Collection<TopicSettings> topics, Function<TopicSettings, int[]> ids) {
        Readers readers = readers();
        List<LaggingQueue> lagging = new ArrayList<>();
        for (TopicSettings topic : topics) {
            addLagging(topic, ids.apply(topic), readers.of(topic), lagging);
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
                lagging.add(new LaggingQueue(topic, id, index, offsets));
            }
        }
    }
}
