package io.waystation.broker.group.readers;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.Subscription;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.OffsetWriter;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.GroupView;
import io.waystation.spi.GroupName;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Announces this broker group's readers, stores those of the other broker groups, and gives these
 * an offset at the first message of each queue here. From then on they are ordinary readers for
 * retention, lag and alarms, also after a failover. Confined to the group's executor, except where
 * noted. What reads all readers runs as a {@link BackgroundJob}.
 */
public final class ReaderSync implements GroupFeature {
    /** An announcement from before a deletion has expired after this time. */
    private static final long OUTDATED_MS =
            TimeUnit.NANOSECONDS.toMillis(AnnouncedReaders.VALID_NS) + 30_000;

    /** Each reader takes a batch of its own. The next tick continues. */
    private static final int READERS_PER_TICK_MAX = 100;

    private static final int EXAMINED_PER_TASK_MAX = 1_000;

    private final GroupName group;
    private final Parts parts;
    private final NodeClock clock;
    private final CommandDispatcher dispatcher;
    private final AwaitedGroups awaited;
    private volatile @Nullable Link link;
    private volatile boolean isRepetitionRequested;
    private @Nullable OwnReaders own;
    private @Nullable ReaderLog log;
    private int lastTopicAtStart;
    private @Nullable Progress adopted;
    private @Nullable Jobs jobs;

    /** The components of the group that the feature depends on. */
    public record Parts(
            GroupState state,
            GroupView view,
            OffsetWriter offsets,
            BatchPipeline pipeline,
            GroupAlarms alarms) {}

    private record Link(AnnouncedReaders announced, Peers peers) {}

    /** The jobs of one mastership. */
    private record Jobs(BackgroundJob announcement, BackgroundJob adoption) {}

    /**
     * The announcements and the topics for which nothing is left to do. A silent group repeats
     * nothing, so its readers are also examined again in each period.
     */
    private record Progress(long revision, long settingsVersion, long period) {}

    public ReaderSync(GroupName group, Parts parts, NodeClock clock, CommandDispatcher dispatcher) {
        this.group = group;
        this.parts = parts;
        this.clock = clock;
        this.dispatcher = dispatcher;
        awaited = new AwaitedGroups(parts.state, parts.alarms);
    }

    /** Connects this group to the others. Call it once. Thread-safe. */
    public void connect(AnnouncedReaders announced, Peers peers) {
        link = new Link(announced, peers);
    }

    /** Returns whether a topic waits for the readers of a silent broker group. Thread-safe. */
    boolean awaitsSilentGroup(TopicSettings topic) {
        return awaited.isSilent(topic);
    }

    /**
     * Announces all readers soon, for a node that has requested them or just connected.
     * Thread-safe.
     */
    public void repeat() {
        isRepetitionRequested = true;
    }

    @Override
    public void start() {
        own = new OwnReaders(parts.state, clock.monotonicNs());
        endJobs();
        lastTopicAtStart = parts.state.lastTopicNumber();
        adopted = null;
    }

    @Override
    public void stop(Refusal refusal) {
        own = null;
        awaited.clear();
        endJobs();
    }

    private void endJobs() {
        if (jobs != null) {
            jobs.announcement.cancel();
            jobs.adoption.cancel();
            jobs = null;
        }
        if (log != null) {
            log.close();
            log = null;
        }
    }

    @Override
    public void tick() {
        Link current = link;
        if (current == null || own == null) {
            return;
        }
        Jobs running = jobs == null ? new Jobs(newJob(current), newJob(current)) : jobs;
        jobs = running;
        long nowNs = clock.monotonicNs();
        if (!running.announcement.isRunning()) {
            announceIfDue(own, current.peers, running.announcement, nowNs);
        }
        adoptIfChanged(current, running.adoption, nowNs);
        dispatcher.run(() -> store(current), _ -> {});
        awaited.update(current.peers, nowNs);
    }

    private BackgroundJob newJob(Link current) {
        return new BackgroundJob(current.peers, dispatcher);
    }

    private void announceIfDue(OwnReaders readers, Peers peers, BackgroundJob job, long nowNs) {
        if (isRepetitionRequested) {
            isRepetitionRequested = false;
            readers.repeat();
        }
        if (readers.beginScan(nowNs)) {
            job.start(() -> announce(readers.scan(nowNs), peers, job), _ -> {});
        }
    }

    /** Runs in the background. The list of a deposed master may be outdated. */
    private static OwnReaders.Due announce(OwnReaders.Due due, Peers peers, BackgroundJob job) {
        if (!job.isCancelled() && (due.isComplete() || !due.readers().isEmpty())) {
            peers.announce(due.readers(), due.isComplete());
        }
        return due;
    }

    private void store(Link current) {
        Set<GroupName> others = new HashSet<>(current.peers.groups());
        if (others.remove(group)) {
            if (log == null) {
                log =
                        new ReaderLog(
                                parts.state,
                                parts.pipeline,
                                current.announced,
                                lastTopicAtStart,
                                () -> newJob(current));
            }
            log.update(others);
        }
    }

    private void adoptIfChanged(Link current, BackgroundJob job, long nowNs) {
        Progress now =
                new Progress(
                        current.announced.revision(),
                        parts.view.settingsVersion(),
                        nowNs / AnnouncedReaders.REPEAT_NS);
        if (parts.state.isAtOffsetLimit()) {
            // Retention keeps everything meanwhile, and runs after this feature once there is room.
            adopted = null;
        } else if (!now.equals(adopted) && !job.isRunning()) {
            job.start(() -> withoutOffset(current), readers -> adoptInSteps(job, readers, 0, now));
        }
    }

    /** Returns the known readers that lack an offset in a topic of this group. Thread-safe. */
    private Iterator<TopicReader> withoutOffset(Link current) {
        Map<Subscription, Boolean> settled = new LinkedHashMap<>();
        for (TopicReader each : current.announced.outside(group)) {
            if (lacksOffset(each.subscription())) {
                settled.merge(each.subscription(), each.isSettled(), Boolean::logicalOr);
            }
        }
        // A reader that is only in the log is settled.
        parts.state
                .readers()
                .all()
                .filter(this::lacksOffset)
                .forEach(each -> settled.putIfAbsent(each, true));
        return settled.entrySet().stream()
                .map(each -> new TopicReader(each.getKey(), each.getValue()))
                .iterator();
    }

    private boolean lacksOffset(Subscription reader) {
        TopicSettings topic = parts.state.topic(reader.topic());
        return topic != null
                && !parts.state
                        .consumerGroupsByTopic()
                        .getOrDefault(topic.number(), Set.of())
                        .contains(reader.consumerGroup())
                && Names.isLegalGroup(reader.consumerGroup());
    }

    private void adoptInSteps(
            BackgroundJob job, Iterator<TopicReader> readers, int addedBefore, Progress progress) {
        int added = adopt(readers, addedBefore);
        // At the offset limit, readers were refused.
        if (added < READERS_PER_TICK_MAX && !parts.state.isAtOffsetLimit()) {
            if (readers.hasNext()) {
                job.start(() -> readers, rest -> adoptInSteps(job, rest, added, progress));
            } else {
                adopted = progress;
            }
        }
    }

    /** Examines the next readers, and returns how many have got offsets since the tick. */
    private int adopt(Iterator<TopicReader> readers, int addedBefore) {
        if (!readers.hasNext()) {
            return addedBefore;
        }
        Set<String> deletedTopics = recentlyDeleted(Deletion.OfTopic.class);
        Set<String> deletedGroups = recentlyDeleted(Deletion.OfGroup.class);
        int added = addedBefore;
        for (int i = 0;
                i < EXAMINED_PER_TASK_MAX && added < READERS_PER_TICK_MAX && readers.hasNext();
                i++) {
            TopicReader next = readers.next();
            Subscription reader = next.subscription();
            TopicSettings topic = parts.state.topic(reader.topic());
            if (topic != null
                    && lacksOffset(reader)
                    && !deletedTopics.contains(reader.topic())
                    && !deletedGroups.contains(reader.consumerGroup())) {
                added += adopt(reader.consumerGroup(), topic, next.isSettled()) ? 1 : 0;
            }
        }
        return added;
    }

    /** Returns whether offsets were written. */
    private boolean adopt(String reader, TopicSettings topic, boolean isSettled) {
        return parts.offsets.startAsChosen(reader, topic)
                || ((isSettled || hasNoHistory(topic))
                        && parts.offsets.start(
                                reader, topic, id -> parts.view.queue(topic, id).minOffset()));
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
