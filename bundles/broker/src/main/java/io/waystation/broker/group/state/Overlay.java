package io.waystation.broker.group.state;

import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.DeadLetterMarks;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.DueEntry;
import io.waystation.broker.group.format.OffsetRanges;
import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.internal.store.GroupStore;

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
 * The state against which the master validates commands: the applied state, overlaid with the
 * master's own entries that are not applied yet. The overlay is discarded when mastership ends, and
 * readers never see it. Confined to the group's executor.
 */
public final class Overlay {
    private final GroupState state;
    private final GroupStore store;
    private final UnappliedMap<String, TopicSettings> topics = new UnappliedMap<>();
    private final UnappliedMap<String, ConsumerGroupSettings> groups = new UnappliedMap<>();
    private final UnappliedMap<Long, Deletion> deletions = new UnappliedMap<>();
    private final UnappliedMap<QueueKey, Long> offsets = new UnappliedMap<>();
    private final UnappliedMap<QueueKey, String> locks = new UnappliedMap<>();
    private final UnappliedMap<QueueKey, Long> popNext = new UnappliedMap<>();
    private final UnappliedMap<DeliveryKey, PopDelivery> deliveries = new UnappliedMap<>();
    private final UnappliedMap<Long, OffsetRanges> deadLetterMarks = new UnappliedMap<>();

    /**
     * The new due time of each pending message, by its log position. A null value means that the
     * message is no longer pending.
     */
    private final UnappliedMap<Long, DueEntry> pending = new UnappliedMap<>();

    private final Map<Long, QueueCursor> cursors = new HashMap<>();
    private final Map<String, WritableTopic> openTopics = new HashMap<>();
    private final List<QueueCursor> touched = new ArrayList<>();
    private int lastTopicNumber;

    private record DeliveryKey(QueueKey queue, long offset) {
        static DeliveryKey of(PopReceipt receipt) {
            return new DeliveryKey(
                    new QueueKey(receipt.group(), receipt.queue()), receipt.offset());
        }
    }

    public Overlay(GroupState state, GroupStore store) {
        this.state = state;
        this.store = store;
    }

    public @Nullable TopicSettings topic(String name) {
        return topics.contains(name) ? topics.get(name) : state.topic(name);
    }

    public @Nullable ConsumerGroupSettings group(String name) {
        return groups.contains(name) ? groups.get(name) : state.group(name);
    }

    public @Nullable Deletion deletion(long id) {
        return deletions.contains(id) ? deletions.get(id) : state.deletions().all().get(id);
    }

    /** Returns a consumer group's offset in a queue, or null if it has none. */
    public @Nullable Long offset(QueueKey key) {
        return offsets.contains(key) ? offsets.get(key) : state.offset(key.group(), key.queue());
    }

    /**
     * Returns the consumer groups that have an offset in a queue of the topic. The result may
     * include other groups that have unapplied changes.
     */
    public Set<String> consumerGroups(TopicSettings topic) {
        Set<String> found =
                new TreeSet<>(state.consumerGroupsByTopic().getOrDefault(topic.number(), Set.of()));
        offsets.keys().forEach(key -> found.add(key.group()));
        popNext.keys().forEach(key -> found.add(key.group()));
        return found;
    }

    /** Returns the POP retry topics that belong exclusively to the given topic. */
    public List<TopicSettings> popRetryTopics(String topic) {
        String suffix = "+" + topic;
        return Stream.concat(
                        state.topics().stream().map(TopicSettings::name), topics.keys().stream())
                .filter(name -> name.endsWith(suffix))
                .distinct()
                .sorted()
                .flatMap(name -> Stream.ofNullable(topic(name)))
                .toList();
    }

    /**
     * Returns the offset of the first readable message of a queue, according to the applied state.
     */
    public long minOffset(long queue) {
        return store.queue(queue).minOffset();
    }

    /** Returns the end of a queue, including the messages that are not applied yet. */
    public long nextOffset(long queue) {
        QueueCursor cursor = cursors.get(queue);
        return Math.max(store.queue(queue).nextOffset(), cursor == null ? 0 : cursor.next());
    }

    /** Returns the queues in which a consumer group may have an offset. */
    public Set<Long> queuesWithOffset(String group) {
        Set<Long> queues = new HashSet<>(state.offsets(group).keySet());
        for (QueueKey key : offsets.keys()) {
            if (key.group().equals(group)) {
                queues.add(key.queue());
            }
        }
        return queues;
    }

    /** Returns the client that holds a queue's lock, or null if the queue is not locked. */
    public @Nullable String lockOwner(QueueKey key) {
        return locks.contains(key) ? locks.get(key) : state.lockOwner(key);
    }

    /**
     * Returns the first offset in a queue that POP has not delivered to a consumer group yet, or
     * null if no such offset is recorded.
     */
    public @Nullable Long popNext(QueueKey key) {
        if (hasUnappliedPop(key)) {
            return popNext.get(key);
        }
        PopQueue queue = state.pops().find(key);
        return queue == null ? null : queue.next();
    }

    /** Returns whether a queue has a POP delivery or reset that is not applied yet. */
    public boolean hasUnappliedPop(QueueKey key) {
        return popNext.contains(key);
    }

    /** Returns whether a delivery has a change that is not applied yet. */
    public boolean hasUnappliedDelivery(PopReceipt receipt) {
        return deliveries.contains(DeliveryKey.of(receipt));
    }

    /**
     * Returns the delivery for a receipt, or null if the delivery is settled or now has a newer
     * receipt.
     */
    public @Nullable PopDelivery delivery(PopReceipt receipt) {
        DeliveryKey key = DeliveryKey.of(receipt);
        PopDelivery found;
        if (deliveries.contains(key)) {
            found = deliveries.get(key);
        } else {
            PopQueue queue = state.pops().find(key.queue);
            found = queue == null ? null : queue.delivery(key.offset);
        }
        return found != null && found.receipt().equals(receipt) ? found : null;
    }

    /** Returns whether the pending message at a position has a change that is not applied yet. */
    public boolean hasUnappliedPending(long position) {
        return pending.contains(position);
    }

    /**
     * Returns whether an entry that is not applied yet resolves the scheduled or half message at a
     * position, so that it is no longer pending.
     */
    public boolean isEnded(long position) {
        return pending.contains(position) && pending.get(position) == null;
    }

    /**
     * Returns the due time of a pending message, including a rescheduling that is not applied yet.
     */
    public DueEntry due(DueEntry applied) {
        DueEntry unapplied = pending.get(applied.position());
        return unapplied == null ? applied : unapplied;
    }

    /** Returns the {@link DeadLetterMarks} of a queue, which the caller must not modify. */
    public OffsetRanges deadLetterMarks(long queue) {
        OffsetRanges unapplied = deadLetterMarks.get(queue);
        return unapplied == null ? DeadLetterMarks.read(store.state(), queue) : unapplied;
    }

    public int newTopicNumber() {
        lastTopicNumber = Math.max(lastTopicNumber, state.lastTopicNumber()) + 1;
        return lastTopicNumber;
    }

    public void putTopic(String name, @Nullable TopicSettings settings, long position) {
        topics.put(name, settings, position);
        openTopics.remove(name);
    }

    public void putGroup(String name, @Nullable ConsumerGroupSettings settings, long position) {
        groups.put(name, settings, position);
    }

    public void putDeletion(long id, @Nullable Deletion deletion, long position) {
        deletions.put(id, deletion, position);
    }

    public void putOffset(QueueKey key, long offset, long position) {
        offsets.put(key, offset < 0 ? null : offset, position);
        if (popNext(key) != null) {
            popNext.put(key, null, position);
        }
    }

    public void putDeadLetterMarks(long queue, OffsetRanges marks, long position) {
        deadLetterMarks.put(queue, marks, position);
    }

    public void putPopNext(QueueKey key, long next, long position) {
        popNext.put(key, next, position);
    }

    /**
     * Records a change to a delivery.
     *
     * @param next the new state of the delivery, or null if it is settled
     */
    public void putDelivery(PopReceipt receipt, @Nullable PopDelivery next, long position) {
        deliveries.put(DeliveryKey.of(receipt), next, position);
    }

    public void putLockOwner(QueueKey key, @Nullable String owner, long position) {
        locks.put(key, owner, position);
    }

    /**
     * Records a change to a pending message.
     *
     * @param due the new due time, or null if the message is no longer pending
     */
    public void putPending(long pendingPosition, @Nullable DueEntry due, long position) {
        pending.put(pendingPosition, due, position);
    }

    /**
     * Returns the named topic with the cached data that writing to it needs, or null if there is no
     * such topic.
     */
    public @Nullable WritableTopic open(String name) {
        WritableTopic open = openTopics.get(name);
        if (open == null) {
            TopicSettings settings = topic(name);
            if (settings == null) {
                return null;
            }
            open = new WritableTopic(settings);
            openTopics.put(settings.name(), open);
        }
        return open;
    }

    /**
     * Like {@link #open}, but falls back to the last deleted topic of the name that can be
     * undeleted.
     */
    public @Nullable WritableTopic openEvenIfDeleted(String name) {
        WritableTopic open = open(name);
        if (open != null) {
            return open;
        }
        return Stream.concat(deletions.keys().stream(), state.deletions().idsOfTopic(name).stream())
                .map(this::deletion)
                .flatMap(deletion ->
                        Stream.ofNullable(deletion == null ? null : deletion.deletedTopic()))
                .filter(topic -> topic.name().equals(name))
                .findFirst()
                .map(WritableTopic::new)
                .orElse(null);
    }

    /**
     * Returns the cursor that assigns a queue's offsets, and records that the given batch writes to
     * the queue.
     */
    public QueueCursor cursor(WritableTopic topic, int queueId, long batchNumber) {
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

    /** Finishes the open batch and returns the queues that it writes to. */
    public long[] finishBatch() {
        long[] queues = new long[touched.size()];
        for (int i = 0; i < queues.length; i++) {
            queues[i] = touched.get(i).queue();
        }
        touched.clear();
        return queues;
    }

    /** Rolls back the changes of the last batch, which starts at the given position. */
    public void undoBatch(long position, long[] queues) {
        for (long queue : queues) {
            QueueCursor cursor = cursors.get(queue);
            if (cursor != null) {
                cursor.undo();
            }
        }
        topics.undo(position);
        groups.undo(position);
        deletions.undo(position);
        offsets.undo(position);
        locks.undo(position);
        popNext.undo(position);
        deliveries.undo(position);
        deadLetterMarks.undo(position);
        pending.undo(position);
        openTopics.clear();
    }

    /** Drops the changes written before the given position, because they are now applied. */
    public void applied(long endPosition) {
        topics.applied(endPosition);
        groups.applied(endPosition);
        deletions.applied(endPosition);
        offsets.applied(endPosition);
        locks.applied(endPosition);
        popNext.applied(endPosition);
        deliveries.applied(endPosition);
        deadLetterMarks.applied(endPosition);
        pending.applied(endPosition);
    }

    /** Discards all unapplied changes and cached cursors. */
    public void clear() {
        topics.clear();
        groups.clear();
        deletions.clear();
        offsets.clear();
        locks.clear();
        popNext.clear();
        deliveries.clear();
        deadLetterMarks.clear();
        pending.clear();
        cursors.clear();
        openTopics.clear();
        touched.clear();
        lastTopicNumber = 0;
    }

    public boolean isSameOffset(QueueKey key, long offset) {
        Long current = offset(key);
        return offset < 0 ? current == null : Objects.equals(current, offset);
    }
}
