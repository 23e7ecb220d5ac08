package io.waystation.broker.group.state;

import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.PendingMessage;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.RequestMode;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.StoreStatus;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A read-only view of a group's committed and applied state, which is all that readers may see.
 * Thread-safe.
 */
public final class GroupView {
    private final GroupState state;
    private final GroupStore store;
    private final long startPosition;

    public GroupView(GroupState state, GroupStore store) {
        this.state = state;
        this.store = store;
        startPosition = store.appliedPosition();
    }

    public @Nullable TopicSettings topic(String name) {
        return state.topic(name);
    }

    /** Returns the topic that a queue belongs to, or null if the topic was deleted. */
    public @Nullable TopicSettings topicOf(long queue) {
        return state.topic((int) (queue >>> Integer.SIZE));
    }

    /** Returns whether the topic of a queue exists or can be undeleted. */
    public boolean isLiveOrUndeletable(long queue) {
        return topicOf(queue) != null || deletions().hasQueue(queue);
    }

    public Collection<TopicSettings> topics() {
        return state.topics();
    }

    public @Nullable ConsumerGroupSettings group(String name) {
        return state.group(name);
    }

    public Collection<ConsumerGroupSettings> groups() {
        return state.groups();
    }

    /**
     * Returns a version number that increases with each change to a topic or consumer group. To
     * detect every change, read the version before reading the settings.
     */
    public long settingsVersion() {
        return Math.max(startPosition, state.settingsPosition());
    }

    /** Returns a consumer group's committed offset in a queue, or -1 if it has none. */
    public long offset(String group, long queue) {
        Long offset = state.offset(group, queue);
        return offset == null ? -1 : offset;
    }

    /** Returns a consumer group's committed offsets by queue identifier. */
    public Map<Long, Long> offsets(String group) {
        return state.offsets(group);
    }

    /** Returns the consumer groups that have a committed offset in any queue. */
    public Collection<String> groupsWithOffsets() {
        return state.groupsWithOffsets();
    }

    /**
     * Returns whether a consumer group consumes a topic by pull or by POP, or null if no mode is
     * set.
     */
    public @Nullable RequestMode requestMode(String group, String topic) {
        return state.pops().mode(group, topic);
    }

    public FilterState filters() {
        return state.filters();
    }

    /** Returns the request modes of a consumer group, by topic. */
    public List<RequestMode> requestModes(String group) {
        return state.pops().modes(group);
    }

    /** Returns the deleted topics and consumer groups that can be undeleted. */
    public DeletionState deletions() {
        return state.deletions();
    }

    /** Returns whether a consumer group has popped from a queue since its last offset commit. */
    public boolean hasPopPosition(String group, long queue) {
        return state.pops().hasPosition(new QueueKey(group, queue));
    }

    /** Returns the client that holds a queue's lock, or null if the queue is not locked. */
    public @Nullable String lockOwner(String group, long queue) {
        return state.lockOwner(new QueueKey(group, queue));
    }

    /**
     * Returns the index of one of a topic's queues.
     *
     * @param queueId the zero-based queue id, whose range the caller must have checked
     */
    public QueueIndex queue(TopicSettings topic, int queueId) {
        return store.queue(topic.queue(queueId));
    }

    /**
     * Returns the index of a queue.
     *
     * @param queue the queue identifier, as returned by {@link TopicSettings#queue}
     */
    public QueueIndex queue(long queue) {
        return store.queue(queue);
    }

    /** Returns the index of a queue, including the messages of purges that can be undone. */
    public QueueIndex queueWithPurged(long queue) {
        QueueIndex index = store.queue(queue);
        return index instanceof PurgedQueue purged ? purged.stored() : index;
    }

    public StoredQueues queues() {
        return new StoredQueues(state, store);
    }

    public MessageFinder finder() {
        return store.finder();
    }

    /**
     * Returns the store time of the newest record in milliseconds since 1970, or 0 if there is no
     * record.
     */
    public long lastTimeMs() {
        return state.lastTimeMs();
    }

    /**
     * Returns the number of scheduled and half messages for a topic, or -1 if the group has too
     * many to count. Reads the messages, possibly from disk.
     */
    public long pendingCount(String topic) {
        return PendingMessageScanner.count(store, topic);
    }

    /**
     * Returns the half message of an open transaction that matches the predicate, or null. Scans
     * the half messages, possibly from disk.
     */
    public @Nullable ByteBuffer findHalf(Predicate<ByteBuffer> matches) {
        return PendingMessageScanner.findHalf(store, matches);
    }

    /** Returns the log positions of the next scheduled and half messages. May read from disk. */
    public List<Long> pendingPositions(long from, int countMax) {
        return PendingMessageScanner.positions(store, from, countMax);
    }

    /** Returns the scheduled message that waits at a log position, or null. May read from disk. */
    public @Nullable PendingMessage scheduledAt(long position) {
        return PendingMessageScanner.scheduledAt(store, position);
    }

    public StoreStatus storeStatus() {
        return store.status();
    }

    /**
     * Computes a digest of the entire state, which may read from disk. Returns null if the state
     * changed during the scan.
     */
    public @Nullable StateDigest stateDigest() {
        return StateDigest.of(store);
    }

    /** Returns the end of the log that the indexes reflect. */
    public long appliedPosition() {
        return store.appliedPosition();
    }

    /** Returns the end of the log, including the records that are not committed yet. */
    public long endPosition() {
        return store.log().bounds().endPosition();
    }
}
