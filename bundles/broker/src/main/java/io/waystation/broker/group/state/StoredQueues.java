package io.waystation.broker.group.state;

import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.format.RemovalCause;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The queues of each topic, including <em>removed</em> queues: those that a reduction of the queue
 * count has left behind with messages. Whatever counts or protects messages must include them
 * (docs/design/clients.md#topics-and-queues). Thread-safe; may read from disk.
 */
public final class StoredQueues {
    /** These causes remove scheduled messages, which are in no queue. */
    private static final Set<RemovalCause> OF_SCHEDULED =
            Set.of(RemovalCause.DISCARDED, RemovalCause.RECALLED);

    private final GroupState state;
    private final GroupStore store;

    public StoredQueues(GroupState state, GroupStore store) {
        this.state = state;
        this.store = store;
    }

    /** Returns the ids of a topic's current and removed queues, in ascending order. */
    public int[] ids(TopicSettings topic) {
        return IntStream.range(0, Math.max(topic.queues(), store.queueIdLimit(topic.number())))
                .filter(id -> contains(topic, id))
                .toArray();
    }

    /** Returns the size of a topic's queues; see {@link QueueIndex#bytesFrom}. */
    public long bytes(TopicSettings topic) {
        return IntStream.of(ids(topic))
                .mapToLong(id -> store.queue(topic.queue(id)).bytesFrom(0))
                .sum();
    }

    /** Returns the size of the messages that a topic's purges hide. */
    public long purgedBytes(TopicSettings topic) {
        return IntStream.range(0, store.queueIdLimit(topic.number()))
                .mapToLong(id ->
                        store.queue(topic.queue(id)) instanceof PurgedQueue queue
                                ? queue.stored().bytesFrom(0) - queue.bytesFrom(0)
                                : 0)
                .sum();
    }

    /** Returns whether an id belongs to a current or removed queue of a topic. */
    public boolean contains(TopicSettings topic, int id) {
        if (id < topic.queues()) {
            return id >= 0;
        }
        if (id >= store.queueIdLimit(topic.number())) {
            return false;
        }
        QueueIndex queue = store.queue(topic.queue(id));
        return queue.minOffset() < queue.nextOffset();
    }

    /**
     * Returns whether a queue holds exactly what was sent to it since an operator has emptied it.
     * That is known as long as the topic's {@link Removal} records are kept.
     */
    public boolean beginsAfterPurge(TopicSettings topic, QueueIndex queue) {
        List<Removal> removals = new ArrayList<>();
        Removal.scanTopic(store.state(), topic.name(), removals::add);
        return removals.stream()
                .filter(each -> !OF_SCHEDULED.contains(each.key().cause()))
                .max(Comparator.comparingLong(Removal::lastMs))
                .filter(latest -> latest.key().cause() == RemovalCause.OPERATOR)
                .filter(purge -> queue.offsetAt(purge.lastMs()) == queue.minOffset())
                .isPresent();
    }

    /** Returns whether a consumer group has an offset in any queue of a topic. */
    public boolean isReader(String group, TopicSettings topic) {
        Map<Long, Long> offsets = state.offsets(group);
        return !offsets.isEmpty() && topic.anyQueue(offsets::containsKey);
    }

    /** Returns a new set of the consumer groups that read a topic in any broker group. */
    public Set<String> knownReaders(TopicSettings topic) {
        Set<String> groups = state.readers().ofTopic(topic.name());
        groups.addAll(state.consumerGroupsByTopic().getOrDefault(topic.number(), Set.of()));
        return groups;
    }

    /** Returns whether {@link #knownReaders} may be incomplete, so that no message is consumed. */
    public boolean mayHaveUnknownReader(TopicSettings topic) {
        return state.isAtOffsetLimit() || !state.readers().awaitedBy(topic).isEmpty();
    }

    /** Returns whether a topic has a reader besides this one. It looks at every consumer group. */
    public boolean hasOtherReader(String group, TopicSettings topic) {
        return state.groupsWithOffsets().stream()
                .anyMatch(other -> !other.equals(group) && isReader(other, topic));
    }

    /** Returns {@link #unreadFrom}, or the queue's first offset if that is later. */
    public long firstUnread(String group, TopicSettings topic, int id) {
        return Math.max(unreadFrom(group, topic, id), store.queue(topic.queue(id)).minOffset());
    }

    /**
     * Returns the offset at which a consumer group's unread messages start. Without an offset, that
     * is the beginning of the queue, for consumers, lag and retention alike. The groups of a topic
     * get an offset in a queue when it is removed, so a group that lacks one came later and has no
     * backlog there.
     */
    public long unreadFrom(String group, TopicSettings topic, int id) {
        long queue = topic.queue(id);
        Long offset = state.offset(group, queue);
        if (offset != null) {
            return offset;
        }
        boolean cameLater =
                id >= topic.queues()
                        && !state.pops().hasPosition(new QueueKey(group, queue))
                        && state
                                .consumerGroupsByTopic()
                                .getOrDefault(topic.number(), Set.of())
                                .stream()
                                .anyMatch(other -> state.offset(other, queue) != null);
        return cameLater ? store.queue(queue).nextOffset() : 0;
    }
}
