package io.waystation.broker.group.retention;

import static io.waystation.broker.group.retention.RetentionLimits.NO_TRIM;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.JmsEntries;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskGuard;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.PendingState;
import io.waystation.internal.call.RetentionReport;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.ReclaimStatus;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;

import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs retention on the master. Each check updates the alarms, has the {@link RetentionPlanner}
 * decide what goes, and passes that to the {@link RetentionWriter}. Used on the group's executor.
 */
public final class RetentionService implements GroupFeature {
    private static final long EXPIRY_SCAN_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int TICKS_PER_CHECK = 10;

    private final String group;
    private final Parts parts;
    private final CommandDispatcher dispatcher;
    private final GroupStore store;
    private final NodeClock clock;
    private final GroupSettings settings;
    private final TrimHolds holds = new TrimHolds();
    private final BroadcastTopics broadcast;
    private final Scanners scanners;
    private final UnreadScanner unread;
    private final ClockGuard clockGuard;
    private final TrimReporter report;
    private final RetentionAlarms alarms;
    private final UnconfirmedLimits unconfirmed;
    private final RetentionPlanner planner;
    private final RetentionWriter writer;
    private final Purges purges;
    private final PolicyCommands policies;
    private final KeptForUndelete keptForUndelete;
    private DiskRelief relief;
    private RetentionPlan.@Nullable Obstacle obstacle;
    private MessageAges ages;
    private long nextExpiryScanNs;
    private int ticks;

    /** The search for messages that will soon expire, while it is unfinished. */
    private UnreadScanner.@Nullable Survey expiring;

    /** Whether {@link #check} runs at the next tick instead of at its regular interval. */
    private boolean isUrgent;

    /**
     * The components of the group that retention depends on.
     *
     * @param quotaUse supplies the function that returns what counts against a topic's quota
     * @param broadcastTopics supplies the topics to which only broadcasting consumers are connected
     */
    public record Parts(
            GroupState state,
            GroupView view,
            PendingState pending,
            GroupStore store,
            BatchPipeline pipeline,
            RemovalLog removals,
            DiskGuard disk,
            Supplier<Function<TopicSettings, Long>> quotaUse,
            Supplier<Set<String>> broadcastTopics,
            RetentionListener listener,
            Purges.Undo undo) {}

    public RetentionService(
            Parts parts,
            GroupSetup setup,
            GroupSettings settings,
            GroupAlarms groupAlarms,
            NodeEnvironment environment,
            CommandDispatcher dispatcher) {
        this.parts = parts;
        this.dispatcher = dispatcher;
        this.settings = settings;
        group = setup.group().value();
        store = parts.store;
        clock = environment.clock();
        broadcast = new BroadcastTopics(parts.broadcastTopics, store, clock);
        scanners = Scanners.of(parts, holds, broadcast);
        unread = scanners.unread();
        clockGuard = new ClockGuard(clock, this::hasMessages);
        report = new TrimReporter(parts.listener, store, clock);
        alarms = new RetentionAlarms(setup.group(), groupAlarms, Names::isDeadLetter);
        unconfirmed = new UnconfirmedLimits(settings, store, scanners, alarms, clock);
        planner = new RetentionPlanner(parts, settings, holds, scanners);
        writer =
                new RetentionWriter(
                        parts, environment, clockGuard, scanners.removals(), alarms, report);
        purges = new Purges(parts, writer, () -> limits().isShortOfSpace());
        holds.put("purged messages", purges::firstNeeded, EnumSet.of(TrimHold.Step.TRIM));
        policies =
                new PolicyCommands(
                        parts, settings, scanners, planner, purges, this::limits, dispatcher);
        keptForUndelete = new KeptForUndelete(scanners.queues());
        ages = new MessageAges(parts.view);
        relief = new DiskRelief(parts, clock);
    }

    public TrimHolds holds() {
        return holds;
    }

    public Purges purges() {
        return purges;
    }

    public ClockGuard clockGuard() {
        return clockGuard;
    }

    /** Returns whether a topic's policy keeps consumed messages even on a full disk. */
    public boolean isPromised(String topic) {
        return settings.policies().retentionOf(topic).promisedAgeMs() > 0;
    }

    /** Returns the offset before which a queue's messages are kept only for an undelete. */
    public long firstWithinLimits(long queue) {
        return keptForUndelete.endOffset(queue);
    }

    /** Lets the replicas reclaim the space of pending messages that were discarded. */
    public void discarded(long lastPosition) {
        writer.requestReclaim(lastPosition);
    }

    /** Records the messages of a deleted topic. The caller then makes its deletion final. */
    public void recordRest(TopicSettings deleted) {
        writer.recordRest(deleted);
    }

    PolicyCommands policies() {
        return policies;
    }

    /** Returns how many unread messages the group has deleted. Thread-safe. */
    long unreadDeleted() {
        return writer.unreadDeleted();
    }

    void requireDisks(Map<NodeId, DiskUsage> slaves) {
        parts.disk.require(slaves);
    }

    @Override
    public void start() {
        ages = new MessageAges(parts.view);
        writer.start(parts.state.lastTimeMs());
        writer.reportLosses();
        relief = new DiskRelief(parts, clock);
        isUrgent = clockGuard.isPaused();
        nextExpiryScanNs = clock.monotonicNs();
    }

    @Override
    public void stop(Refusal refusal) {
        keptForUndelete.clear();
        broadcast.clear();
        expiring = null;
    }

    /** Runs {@link #check} on the master at its regular interval, or sooner if it is urgent. */
    @Override
    public void tick() {
        ticks++;
        relief.tick();
        alarms.reclaimProblem(store.reclaimStatus().problem());
        if (ticks % TICKS_PER_CHECK == 0 || isUrgent) {
            dispatcher.run(this::check, refusal -> {});
        } else if (relief.isUrgent()) {
            dispatcher.run(() -> enforce(limits()), refusal -> {});
        } else if (expiring != null) {
            dispatcher.run(this::continueSurvey, refusal -> {});
        }
    }

    /** Runs {@link #check}, and completes when its writes are committed. */
    void trimExpired(Completion completion) {
        check();
        parts.pipeline.completeAfterCommit(completion);
    }

    /** Deletes the messages before a position, as far as the {@linkplain TrimHold holds} allow. */
    void trim(long position, Completion completion) {
        writer.write(planner.deleteBefore(Math.min(position, store.appliedPosition()), false, ""));
        parts.pipeline.completeAfterCommit(completion);
    }

    /**
     * Deletes the oldest messages, read or not, to free disk space. Nothing at or after {@code
     * positionMax} is deleted.
     */
    void release(long positionMax, String user, Completion completion) {
        RetentionPlan plan =
                planner.deleteBefore(Math.min(positionMax, limits().diskWarning()), true, user);
        obstacle = plan.obstacle();
        if (plan.deletes() || plan.reclaimPosition() > 0) {
            writer.write(plan);
            relief.pause();
        } else if (obstacle != null) {
            completion.refused(
                    new Refusal(
                            Refusal.Reason.INVALID, "the space is held by " + obstacle.holder()));
            return;
        }
        parts.pipeline.completeAfterCommit(completion);
    }

    /** Ends a pause of age retention. */
    void resume(Completion completion) {
        ages.observe(clockGuard.poll(), !clockGuard.isPaused());
        writer.resume();
        parts.pipeline.completeAfterCommit(completion);
    }

    /** Lets limits and policies that no operator has requested delete unread messages. */
    void confirm(Completion completion) {
        settings.confirm();
        isUrgent = true;
        parts.pipeline.completeAfterCommit(completion);
    }

    RetentionReport status() {
        RetentionLimits limits = limits();
        long position = Math.max(limits.diskWarning(), store.trimmedPosition());
        Unread onRelease = unread.before(Cutoffs.before(position));
        Unread onResume = isPaused() ? unread.before(cutoffs(limits)) : Unread.NONE;
        Unread onConfirm = unconfirmed.preview(limits);
        GroupSetup.Retention rules = settings.rules().retention();
        ReclaimStatus reclaim = store.reclaimStatus();
        return new RetentionReport(
                group,
                limits.disk().percent(),
                isPaused() ? clockGuard.checkpoint(0).pauseLeftMs() : 0,
                unreadDeleted(),
                position,
                limits.bytesFreedAt(position),
                onRelease.messages(),
                onRelease.describe(),
                onResume.messages(),
                onResume.describe(),
                onConfirm.messages(),
                onConfirm.describe(),
                rules.defaultAgeMs() > 0 ? 0 : TimeUnit.MILLISECONDS.toHours(rules.ageMsMax()),
                TimeUnit.MILLISECONDS.toHours(rules.consumedAgeMs()),
                rules.bytesMax(),
                rules.diskPercentMax(),
                reclaim.pendingBytes(),
                reclaim.freedBytes());
    }

    Unread hiddenBy(TopicSettings topic) {
        return unread.hiddenBy(topic);
    }

    Unread deletedBy(Map<String, String> changes) {
        return unconfirmed.deletedBy(limits().with(settings.retentionWith(changes)));
    }

    private void check() {
        RetentionLimits limits = limits();
        isUrgent = false;
        ages.observe(limits.wallMs(), !clockGuard.isPaused());
        broadcast.observe();
        report.reportIfDue();
        writer.reportLosses();
        warn(limits);
        enforce(limits);
    }

    private RetentionLimits limits() {
        GroupSetup.Retention current = settings.retention();
        DiskUsage own = parts.disk.poll();
        // Consider the slaves' disks only if the disk limit deletes nothing but consumed messages.
        // A full slave disk must never cause unread messages to be deleted automatically.
        DiskUsage disk = current.deletesUnreadForSpace() ? own : parts.disk.fullest();
        return new RetentionLimits(
                current,
                store.finder(),
                ages::positionAt,
                disk,
                this::pinnedBytes,
                clockGuard.poll(),
                RetentionLimits.Mode.EXACT);
    }

    /**
     * Returns the space that scheduled, half and JMS messages keep before the oldest queued
     * message.
     */
    private long pinnedBytes() {
        ReclaimStatus reclaim = store.reclaimStatus();
        if (reclaim.position() <= store.trimmedPosition()) {
            return 0;
        }
        long end =
                Math.min(
                        reclaim.position(),
                        scanners.queues().cutAll(Cutoffs.before(NO_TRIM)).keptPosition);
        return Math.max(0, store.finder().bytesBefore(end) - reclaim.pendingBytes());
    }

    private void enforce(RetentionLimits exact) {
        // The applied state does not reflect an uncommitted deletion, which would be counted twice.
        if (!writer.isIdle()) {
            return;
        }
        writer.checkpointIfDue(hasAgeLimit());
        if (exact.isShortOfSpace() && purges.releaseSpace()) {
            return;
        }
        long positionMax = unconfirmed.positionMax(exact);
        RetentionLimits limits =
                clockGuard.isPaused() ? exact.in(RetentionLimits.Mode.PAUSED) : exact;
        boolean wasPaused = relief.isPaused();
        RetentionPlan plan =
                relief.plan(limits, forSpace -> planner.enforce(limits, positionMax, forSpace));
        if (!wasPaused || plan.obstacle() != null) {
            obstacle = plan.obstacle();
        }
        writer.write(plan);
        if (parts.view.deletions().all().isEmpty()) {
            keptForUndelete.clear();
        } else {
            keptForUndelete.update(
                    scanners.cutoffs().withoutUndelete(limits, settings.policies(), positionMax));
        }
    }

    private void warn(RetentionLimits limits) {
        if (isPaused()) {
            alarms.paused(clockGuard.checkpoint(0));
        } else {
            alarms.notPaused();
        }
        alarms.hidden(unread.hidden());
        alarms.policyCount(settings.rules().policies().all().size());
        long needed = isRelievedByConsumed(limits) ? NO_TRIM : limits.diskWarning();
        alarms.diskPressure(
                unread.before(Cutoffs.before(needed)),
                needed > store.trimmedPosition() ? holder() : null,
                limits.rules().deletesUnreadForSpace());
        if (expiring == null && clock.monotonicNs() - nextExpiryScanNs >= 0) {
            nextExpiryScanNs = clock.monotonicNs() + EXPIRY_SCAN_NS;
            expiring = unread.survey(cutoffs(limits.in(RetentionLimits.Mode.WARNING)));
            continueSurvey();
        }
    }

    private void continueSurvey() {
        Unread result = expiring == null ? null : expiring.step();
        if (result != null) {
            expiring = null;
            alarms.expiring(result);
        }
    }

    /**
     * Returns whether the disk needs no more than the consumed messages, so that unread ones do no
     * harm.
     */
    private boolean isRelievedByConsumed(RetentionLimits limits) {
        return limits.bytesOverWarning() > 0
                && limits.rules().diskPercentMax() == GroupSetup.Retention.CONSUMED_ONLY
                && (obstacle == null || obstacle.isPassable())
                && limits.bytesOverWarning()
                        <= store.reclaimStatus().pendingBytes() + freeableBytes(limits);
    }

    /** Returns the size of the consumed messages that no policy has promised to keep. */
    private long freeableBytes(RetentionLimits limits) {
        long newestSegment = store.finder().positionKeeping(0);
        return scanners.queues()
                .cutAll(
                        scanners.cutoffs()
                                .consumedBefore(newestSegment, limits, settings.policies()))
                .bytes;
    }

    private @Nullable String holder() {
        return obstacle == null || (obstacle.isPassable() && !relief.isExhausted())
                ? null
                : obstacle.holder();
    }

    private Cutoffs cutoffs(RetentionLimits limits) {
        return scanners.cutoffs().of(limits, settings.policies(), Long.MAX_VALUE);
    }

    private boolean isPaused() {
        return clockGuard.isPaused() && hasAgeLimit();
    }

    private boolean hasAgeLimit() {
        return settings.retention().consumedAgeMs() > 0 || settings.policies().hasOwnAges();
    }

    private boolean hasMessages() {
        try {
            return StateKeys.exists(store.state(), StateKeys.HALF)
                    || StateKeys.exists(store.state(), JmsEntries.KEY_PREFIX)
                    || StateKeys.exists(store.state(), StateKeys.DELETION)
                    || unread.hasMessages();
        } catch (WaystationException damaged) {
            return true;
        }
    }
}
