package io.waystation.broker.replica;

import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.PendingState;
import io.waystation.broker.group.state.StoredQueues;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.access.SystemGroups;
import io.waystation.internal.site.SiteGroup.Content;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Determines whether users have stored anything in a store, and have consumed it. Reads from disk.
 */
public final class LogContent {
    private static final int[] MESSAGE_KINDS = {
        EntryKind.MESSAGE, EntryKind.TIMER, EntryKind.HALF, EntryKind.JMS_PAYLOAD
    };

    private final GroupStore store;
    private final Collection<TopicSettings> topics;
    private final Collection<ConsumerGroupSettings> groups;

    /** Creates an instance for the store of a running replica. */
    public LogContent(GroupStore store, GroupView view) {
        this(store, view.topics(), view.groups());
    }

    private LogContent(
            GroupStore store,
            Collection<TopicSettings> topics,
            Collection<ConsumerGroupSettings> groups) {
        this.store = store;
        this.topics = topics;
        this.groups = groups;
    }

    /**
     * Returns whether a store that no replica uses has never held anything that a user made. Its
     * checksums must have been verified.
     */
    static boolean isUnused(GroupStore store) {
        List<TopicSettings> topics = new ArrayList<>();
        List<ConsumerGroupSettings> groups = new ArrayList<>();
        StateKeys.scan(
                store.state(),
                StateKeys.TOPIC,
                (_, value) -> topics.add(EntryCodec.topic(ByteBuffer.wrap(value))));
        StateKeys.scan(
                store.state(),
                StateKeys.GROUP,
                (_, value) -> groups.add(EntryCodec.group(ByteBuffer.wrap(value))));
        LogContent content = new LogContent(store, topics, groups);
        // After a crash, the state table may lack a topic that is in the log.
        return content.classify() == Content.NONE && !content.logMayHold(0, EntryKind.TOPIC);
    }

    /**
     * Returns whether every message of a store that no replica uses has been consumed by all known
     * readers of its topic, of which there must be one. Its checksums must have been verified.
     */
    public static boolean isConsumed(GroupStore store) {
        GroupState state = new GroupState(new PendingState(store));
        state.load(store.state());
        LogContent content = new LogContent(store, state.topics(), state.groups());
        return !content.logMayHold(store.appliedIndex() + 1, MESSAGE_KINDS)
                && !content.hasRows(
                        new byte[] {StateKeys.TIMER},
                        new byte[] {StateKeys.HALF},
                        Table.PAYLOAD.key(),
                        Table.PAYLOAD_LIST.key())
                && state.topicsWithUndeletable()
                        .noneMatch(topic -> content.hasUnread(state, topic));
    }

    private boolean hasUnread(GroupState state, TopicSettings topic) {
        // Traces and replies have no consumer group, and do not delay a deletion either.
        if (topic.name().equals(Names.TRACE_TOPIC)
                || topic.name().endsWith("_" + Names.REPLY_SUFFIX)) {
            return false;
        }
        StoredQueues queues = new StoredQueues(state, store);
        Set<String> readers =
                queues.mayHaveUnknownReader(topic) ? Set.of() : queues.knownReaders(topic);
        for (int id : queues.ids(topic)) {
            QueueIndex queue = store.queue(topic.queue(id));
            long firstUnread =
                    readers.stream()
                            .mapToLong(reader -> queues.firstUnread(reader, topic, id))
                            .min()
                            .orElse(queue.minOffset());
            if (queue.nextOffset() - firstUnread > queue.holesFrom(firstUnread)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the most valuable kind of data that the store holds or has held. */
    public Content classify() {
        if (logMayHold(0, MESSAGE_KINDS)) {
            return Content.MESSAGES;
        }
        boolean isTrimmed = store.log().bounds().startPosition() > 0;
        if (isTrimmed && stateShowsMessages()) {
            return Content.MESSAGES;
        }
        return isTrimmed || hasDefinitions() ? Content.DEFINITIONS : Content.NONE;
    }

    private boolean logMayHold(long fromIndex, int... kinds) {
        LogBounds bounds = store.log().bounds();
        for (long index = Math.max(fromIndex, bounds.firstIndex());
                index <= bounds.lastIndex();
                index++) {
            if (mayHold(store.log().read(index), kinds)) {
                return true;
            }
        }
        return false;
    }

    private static boolean mayHold(@Nullable LogFrame frame, int[] kinds) {
        if (frame == null || frame.kind() != FrameKind.RECORD) {
            return frame == null;
        }
        BatchRecord record = BatchRecord.of(frame.payload());
        return IntStream.of(kinds).anyMatch(record::contains);
    }

    private boolean stateShowsMessages() {
        return topics.stream().anyMatch(this::hasUsedQueue)
                || hasRows(
                        new byte[] {StateKeys.TIMER},
                        new byte[] {StateKeys.HALF},
                        new byte[] {StateKeys.DELETION},
                        Table.PAYLOAD.key(),
                        Table.PAYLOAD_LIST.key());
    }

    private boolean hasUsedQueue(TopicSettings topic) {
        return IntStream.range(0, store.queueIdLimit(topic.number()))
                .anyMatch(id -> store.queue(topic.queue(id)).nextOffset() > 0);
    }

    private boolean hasDefinitions() {
        return !topics.isEmpty()
                || groups.stream().anyMatch(group -> !SystemGroups.contains(group.name()))
                || hasRows(Table.DESTINATION.key(), Table.BRANCH.key());
    }

    private boolean hasRows(byte[]... prefixes) {
        AtomicBoolean isFound = new AtomicBoolean();
        Stream.of(prefixes)
                .forEach(prefix ->
                        store.state()
                                .scan(
                                        prefix,
                                        prefix,
                                        (_, _) -> {
                                            isFound.set(true);
                                            return false;
                                        }));
        return isFound.get();
    }
}
