package io.waystation.broker.group;

import io.waystation.spi.store.GroupStore;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the master decides on: the applied state and, ahead of it, its own entries that are not
 * applied yet. Dropped when mastership ends; readers never see it. For the executor.
 */
final class Overlay {
    private final GroupState state;
    private final GroupStore store;
    private final AheadMap<String, TopicSettings> topics = new AheadMap<>();
    private final AheadMap<String, ConsumerGroupSettings> groups = new AheadMap<>();
    private final AheadMap<QueueKey, Long> offsets = new AheadMap<>();
    private final AheadMap<QueueKey, String> locks = new AheadMap<>();
    private final AheadMap<QueueKey, Long> popNext = new AheadMap<>();
    private final AheadMap<Delivered, PopDelivery> deliveries = new AheadMap<>();

    /** By position of what waits: when it is due from now on; null when it is ended. */
    private final AheadMap<Long, Due> pending = new AheadMap<>();

    private final Map<Long, QueueCursor> cursors = new HashMap<>();
    private final Map<String, OpenTopic> openTopics = new HashMap<>();
    private final List<QueueCursor> touched = new ArrayList<>();
    private int lastTopicNumber;

    private record Delivered(QueueKey queue, long offset) {
        static Delivered of(PopReceipt receipt) {
            return new Delivered(new QueueKey(receipt.group(), receipt.queue()), receipt.offset());
        }
    }

    Overlay(GroupState state, GroupStore store) {
        this.state = state;
        this.store = store;
    }

    @Nullable TopicSettings topic(String name) {
        return topics.contains(name) ? topics.get(name) : state.topic(name);
    }

    @Nullable ConsumerGroupSettings group(String name) {
        return groups.contains(name) ? groups.get(name) : state.group(name);
    }

    /** The offset that a consumer group has reached in a queue; null when it has none. */
    @Nullable Long offset(QueueKey key) {
        return offsets.contains(key) ? offsets.get(key) : state.offset(key.group(), key.queue());
    }

    /** Returns the consumer groups that may have an offset in a queue of the topic. */
    Set<String> consumerGroups(TopicSettings topic) {
        Set<String> found =
                new TreeSet<>(state.consumerGroupsByTopic().getOrDefault(topic.number(), Set.of()));
        offsets.keys().forEach(key -> found.add(key.group()));
        popNext.keys().forEach(key -> found.add(key.group()));
        return found;
    }

    /** Returns the POP retry topics that belong to a topic alone. */
    List<TopicSettings> popRetryTopics(String topic) {
        String suffix = "+" + topic;
        return Stream.concat(
                        state.topics().stream().map(TopicSettings::name), topics.keys().stream())
                .filter(name -> name.endsWith(suffix))
                .distinct()
                .sorted()
                .flatMap(name -> Stream.ofNullable(topic(name)))
                .toList();
    }

    /** Returns the offset of the first readable message of a queue, as applied. */
    long minOffset(long queue) {
        return store.queue(queue).minOffset();
    }

    /** Returns the end of a queue, including the messages that are not applied yet. */
    long nextOffset(long queue) {
        QueueCursor cursor = cursors.get(queue);
        return Math.max(store.queue(queue).nextOffset(), cursor == null ? 0 : cursor.next());
    }

    /** The queues in which a consumer group may have an offset. */
    Set<Long> queuesWithOffset(String group) {
        Set<Long> queues = new HashSet<>(state.offsets(group).keySet());
        for (QueueKey key : offsets.keys()) {
            if (key.group().equals(group)) {
                queues.add(key.queue());
            }
        }
        return queues;
    }

    /** The client that holds a queue's lock; null when none does. */
    @Nullable String lockOwner(QueueKey key) {
        return locks.contains(key) ? locks.get(key) : state.lockOwner(key);
    }

    /** The first offset that POP has not given out yet; null when it has begun nowhere. */
    @Nullable Long popNext(QueueKey key) {
        if (isPopAhead(key)) {
            return popNext.get(key);
        }
        PopQueue queue = state.pops().find(key);
        return queue == null ? null : queue.next();
    }

    /** Whether something that POP has given out of a queue is not applied yet. */
    boolean isPopAhead(QueueKey key) {
        return popNext.contains(key);
    }

    /** Whether what is decided on a delivery is not applied yet. */
    boolean isDeliveryAhead(PopReceipt receipt) {
        return deliveries.contains(Delivered.of(receipt));
    }

    /** The delivery that a receipt is for; null when it is settled or has got another time. */
    @Nullable PopDelivery delivery(PopReceipt receipt) {
        Delivered key = Delivered.of(receipt);
        PopDelivery found;
        if (deliveries.contains(key)) {
            found = deliveries.get(key);
        } else {
            PopQueue queue = state.pops().find(key.queue);
            found = queue == null ? null : queue.delivery(key.offset);
        }
        return found != null && found.receipt().equals(receipt) ? found : null;
    }

    /** Whether something is decided about what waits at a position that is not applied yet. */
    boolean isPendingAhead(long position) {
        return pending.contains(position);
    }

    /** Whether what waits at a position was ended, by an entry that is not applied yet. */
    boolean isEnded(long position) {
        return pending.contains(position) && pending.get(position) == null;
    }

    /** When what waits is due, with what is not applied yet. */
    Due due(Due applied) {
        Due ahead = pending.get(applied.position());
        return ahead == null ? applied : ahead;
    }

    int newTopicNumber() {
        lastTopicNumber = Math.max(lastTopicNumber, state.lastTopicNumber()) + 1;
        return lastTopicNumber;
    }

    void putTopic(String name, @Nullable TopicSettings settings, long position) {
        topics.put(name, settings, position);
        openTopics.remove(name);
    }

    void putGroup(String name, @Nullable ConsumerGroupSettings settings, long position) {
        groups.put(name, settings, position);
    }

    void putOffset(QueueKey key, long offset, long position) {
        offsets.put(key, offset < 0 ? null : offset, position);
        if (popNext(key) != null) {
            popNext.put(key, null, position);
        }
    }

    void putPopNext(QueueKey key, long next, long position) {
        popNext.put(key, next, position);
    }

    /** A delivery is settled; or, with another receipt, goes on. */
    void putDelivery(PopReceipt receipt, @Nullable PopDelivery next, long position) {
        deliveries.put(Delivered.of(receipt), next, position);
    }

    void putLockOwner(QueueKey key, @Nullable String owner, long position) {
        locks.put(key, owner, position);
    }

    /**
     * @param due from now on; null when it is ended
     */
    void putPending(long pendingPosition, @Nullable Due due, long position) {
        pending.put(pendingPosition, due, position);
    }

    /** The topic ready for writing; null when there is none of that name. */
    @Nullable OpenTopic open(String name) {
        OpenTopic open = openTopics.get(name);
        if (open == null) {
            TopicSettings settings = topic(name);
            if (settings == null) {
                return null;
            }
            open = new OpenTopic(settings);
            openTopics.put(settings.name(), open);
        }
        return open;
    }

    /** The cursor of a queue, entered into this batch. */
    QueueCursor cursor(OpenTopic topic, int queueId, long batchNumber) {
        QueueCursor cursor = topic.queue(queueId);
        if (cursor == null) {
            long queue = topic.settings().queue(queueId);
            cursor =
                    cursors.computeIfAbsent(
                            queue, q -> new QueueCursor(q, store.queue(q).nextOffset()));
            topic.queue(queueId, cursor);
        }
        if (cursor.enter(batchNumber)) {
            touched.add(cursor);
        }
        return cursor;
    }

    /** The open batch is complete: the queues it writes to. */
    long[] keepBatch() {
        long[] queues = new long[touched.size()];
        for (int i = 0; i < queues.length; i++) {
            queues[i] = touched.get(i).queue();
        }
        touched.clear();
        return queues;
    }

    /** Takes back what the last batch did, which starts at this position. */
    void undoBatch(long position, long[] queues) {
        for (long queue : queues) {
            QueueCursor cursor = cursors.get(queue);
            if (cursor != null) {
                cursor.undo();
            }
        }
        topics.undo(position);
        groups.undo(position);
        offsets.undo(position);
        locks.undo(position);
        popNext.undo(position);
        deliveries.undo(position);
        pending.undo(position);
        openTopics.clear();
    }

    /** Everything before this position is applied now. */
    void applied(long endPosition) {
        topics.applied(endPosition);
        groups.applied(endPosition);
        offsets.applied(endPosition);
        locks.applied(endPosition);
        popNext.applied(endPosition);
        deliveries.applied(endPosition);
        pending.applied(endPosition);
    }

    /** Forgets everything. */
    void drop() {
        topics.clear();
        groups.clear();
        offsets.clear();
        locks.clear();
        popNext.clear();
        deliveries.clear();
        pending.clear();
        cursors.clear();
        openTopics.clear();
        touched.clear();
        lastTopicNumber = 0;
    }

    boolean isSameOffset(QueueKey key, long offset) {
        Long known = offset(key);
        return offset < 0 ? known == null : Objects.equals(known, offset);
    }
}
