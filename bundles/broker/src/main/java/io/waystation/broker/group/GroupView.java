package io.waystation.broker.group;

import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.MessageFinder;
import io.waystation.spi.store.QueueIndex;
import io.waystation.spi.store.StoreStatus;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.function.Predicate;

/** What of a group is committed and applied: all that readers may see. Thread-safe. */
public final class GroupView {
    private final GroupState state;
    private final GroupStore store;
    private final long startPosition;

    GroupView(GroupState state, GroupStore store) {
        this.state = state;
        this.store = store;
        startPosition = store.status().appliedPosition();
    }

    public @Nullable TopicSettings topic(String name) {
        return state.topic(name);
    }

    /** The topic that has a queue; null when it is gone. */
    public @Nullable TopicSettings topicOf(long queue) {
        return state.topic((int) (queue >>> Integer.SIZE));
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
     * Grows with each change of a topic or a consumer group. Who asks for it before them misses no
     * change.
     */
    public long settingsVersion() {
        return Math.max(startPosition, state.settingsPosition());
    }

    /** Where a consumer group is in a queue; -1 when it has not said. */
    public long offset(String group, long queue) {
        Long offset = state.offset(group, queue);
        return offset == null ? -1 : offset;
    }

    /** Where a consumer group is: queue to offset. */
    public Map<Long, Long> offsets(String group) {
        return state.offsets(group);
    }

    /** Consumer groups that have said where they are, in any queue. */
    public Collection<String> groupsWithOffsets() {
        return state.groupsWithOffsets();
    }

    /** How a consumer group asks for the messages of a topic; null when nobody has said. */
    public @Nullable RequestMode requestMode(String group, String topic) {
        return state.pops().mode(group, topic);
    }

    /** The client that holds a queue's lock; null when none does. */
    public @Nullable String lockOwner(String group, long queue) {
        return state.lockOwner(new QueueKey(group, queue));
    }

    /**
     * @param queueId of the topic: 0 to its queues - 1, which the caller has checked
     */
    public QueueIndex queue(TopicSettings topic, int queueId) {
        return store.queue(topic.queue(queueId));
    }

    /**
     * @param queue as {@link TopicSettings#queue} names it
     */
    public QueueIndex queue(long queue) {
        return store.queue(queue);
    }

    public MessageFinder finder() {
        return store.finder();
    }

    /** Store time of the newest record, in ms since 1970; 0 without one. */
    public long lastTimeMs() {
        return state.lastTimeMs();
    }

    /**
     * How many messages wait for their time, or for the end of their transaction, to come to a
     * topic; reads them, perhaps from the disk. -1 when too many wait in all.
     */
    public long waiting(String topic) {
        return WaitingMessages.count(store, topic);
    }

    /** Returns an open transaction's message that matches, or null. Reads all of them. */
    public @Nullable ByteBuffer findHalf(Predicate<ByteBuffer> matches) {
        return WaitingMessages.findHalf(store, matches);
    }

    public StoreStatus storeStatus() {
        return store.status();
    }

    /** Reads all of the state, perhaps from the disk; null when it has changed meanwhile. */
    public @Nullable StateDigest stateDigest() {
        return StateDigest.of(store);
    }
}
