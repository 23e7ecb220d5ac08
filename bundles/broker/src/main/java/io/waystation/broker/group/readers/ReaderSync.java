package io.waystation.broker.group.readers;

import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.OffsetWriter;
import io.waystation.broker.group.metadata.StateLimits;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.GroupView;
import io.waystation.spi.GroupName;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Announces this broker group's readers, and gives the readers of other broker groups an offset at
 * the first message of each queue here. From then on they are ordinary readers for retention, lag
 * and alarms, also after a failover. Confined to the group's executor, except where noted.
 */
public final class ReaderSync implements GroupFeature {
    /** An announcement from before a deletion has expired after this time. */
    private static final long OUTDATED_MS =
            TimeUnit.NANOSECONDS.toMillis(AnnouncedReaders.VALID_NS) + 30_000;

    /** Each reader takes a batch of its own. The next tick continues. */
    private static final int READERS_PER_TICK_MAX = 100;

    private final GroupName group;
    private final Parts parts;
    private final NodeClock clock;
    private final CommandDispatcher dispatcher;
    private volatile @Nullable Link link;
    private volatile boolean isRepetitionRequested;
    private @Nullable OwnReaders own;
    private @Nullable Progress adopted;

    /**
     * The components of the group that the feature depends on.
     *
     * @param recordsDeletions returns whether deletions are recorded, without which an outdated
     *     announcement could not be recognized
     */
    public record Parts(
            GroupState state,
            GroupView view,
            OffsetWriter offsets,
            BooleanSupplier recordsDeletions) {}

    private record Link(AnnouncedReaders announced, Consumer<List<TopicReader>> announcer) {}

    /** The announcements and the topics for which nothing is left to do. */
    private record Progress(long revision, long settingsVersion) {}

    public ReaderSync(GroupName group, Parts parts, NodeClock clock, CommandDispatcher dispatcher) {
        this.group = group;
        this.parts = parts;
        this.clock = clock;
        this.dispatcher = dispatcher;
    }

    /**
     * Connects this group to the others. Thread-safe.
     *
     * @param announcer passes readers to every node's announcements; it must not block
     */
    public void connect(AnnouncedReaders announced, Consumer<List<TopicReader>> announcer) {
        link = new Link(announced, announcer);
    }

    /** Announces all readers at the next tick, for a node that has just connected. Thread-safe. */
    public void repeat() {
        isRepetitionRequested = true;
    }

    @Override
    public void start() {
        own = new OwnReaders(parts.state, clock.monotonicNs());
        adopted = null;
    }

    @Override
    public void stop(Refusal refusal) {
        own = null;
    }

    @Override
    public void tick() {
        Link current = link;
        if (current == null || own == null || !parts.recordsDeletions.getAsBoolean()) {
            return;
        }
        if (isRepetitionRequested) {
            isRepetitionRequested = false;
            own.repeat();
        }
        List<TopicReader> due = own.poll(clock.monotonicNs());
        if (!due.isEmpty()) {
            current.announcer.accept(due);
        }
        Progress now = new Progress(current.announced.revision(), parts.view.settingsVersion());
        if (StateLimits.isAtOffsetLimit(parts.state)) {
            // Retention keeps everything meanwhile, and runs after this feature once there is room.
            adopted = null;
        } else if (!now.equals(adopted)) {
            dispatcher.run(
                    () -> adopted = adopt(current.announced.outside(group)) ? now : null, _ -> {});
        }
    }

    /** Returns whether all readers were examined. */
    private boolean adopt(List<TopicReader> readers) {
        if (readers.isEmpty()) {
            return true;
        }
        Map<Integer, Set<String>> known = parts.state.consumerGroupsByTopic();
        Set<String> deletedTopics = recentlyDeleted(Deletion.OfTopic.class);
        Set<String> deletedGroups = recentlyDeleted(Deletion.OfGroup.class);
        int added = 0;
        for (TopicReader reader : readers) {
            TopicSettings topic = parts.state.topic(reader.topic());
            if (topic != null
                    && !known.getOrDefault(topic.number(), Set.of())
                            .contains(reader.consumerGroup())
                    && !deletedTopics.contains(reader.topic())
                    && !deletedGroups.contains(reader.consumerGroup())
                    && Names.isLegalGroup(reader.consumerGroup())
                    && (reader.isSettled() || hasNoHistory(topic))) {
                added += parts.offsets.startAtFirst(reader.consumerGroup(), topic) ? 1 : 0;
            }
            if (added >= READERS_PER_TICK_MAX) {
                return false;
            }
        }
        return true;
    }

    private Set<String> recentlyDeleted(Class<? extends Deletion.Subject> kind) {
        long nowMs = clock.wallMs();
        Set<String> names = new HashSet<>();
        for (Deletion deletion : parts.view.deletions().all().values()) {
            if (kind.isInstance(deletion.subject())
                    && Math.abs(nowMs - deletion.timeMs()) < OUTDATED_MS) {
                names.add(deletion.subject().name());
            }
        }
        return names;
    }

    /**
     * Returns whether the topic has only recent messages here. Otherwise a consumer that is just
     * starting at the end would get all older ones, if it found an offset before it had chosen one.
     */
    private boolean hasNoHistory(TopicSettings topic) {
        long recentMs = clock.wallMs() - TimeUnit.NANOSECONDS.toMillis(OwnReaders.SETTLING_NS);
        return IntStream.range(0, topic.queues())
                .mapToObj(id -> parts.view.queue(topic, id))
                .allMatch(queue -> queue.offsetAt(recentMs) <= queue.minOffset());
    }
}
