package io.waystation.broker.group.retention;

import static io.waystation.broker.group.retention.RetentionLimits.NO_TRIM;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.JmsEntries;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.RetentionCheckpoint;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.health.DiskGuard;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.retention.TrimSummary.Cause;
import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.PendingState;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.store.GroupStore;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Applies the retention rules on the master: writes trims and {@linkplain RetentionCheckpoint
 * checkpoints}, and reports unread messages before and after they are deleted. Used on the group's
 * executor.
 */
public final class RetentionWriter implements GroupFeature {
    /**
     * Minimum delay before the log is trimmed again to free disk space. Segments are deleted
     * gradually, so the disk usage drops only later.
     */
    private static final long DISK_PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long EXPIRY_SCAN_NS = TimeUnit.MINUTES.toNanos(1);

    /**
     * Interval between retention checkpoints. A recent checkpoint shows that a group without new
     * messages was idle rather than down.
     */
    private static final long CHECKPOINT_MS = TimeUnit.MINUTES.toMillis(10);

    /**
     * Maximum number of bytes of scheduled and half messages that are copied to the state table
     * each time the log is trimmed. If there are more, the log is trimmed in several steps.
     */
    private static final long COPY_BYTES_MAX = 4 << 20;

    private static final int TICKS_PER_CHECK = 10;

    private final Parts parts;
    private final CommandDispatcher dispatcher;
    private final GroupStore store;
    private final BatchPipeline pipeline;
    private final NodeEnvironment environment;
    private final GroupSettings settings;
    private final UnconfirmedLimits unconfirmed;
    private final TrimHolds holds = new TrimHolds();
    private final UnreadScanner unread;
    private final ClockGuard clockGuard;
    private final TrimReporter report;
    private final RetentionAlarms alarms;
    private RetentionCheckpoint saved = new RetentionCheckpoint(0, 0, 0, 0);
    private volatile long unreadDeleted;
    private @Nullable String holder;
    private DiskUsage slaveDisk = DiskUsage.UNLIMITED;
    private long nextDiskTrimNs;
    private long nextExpiryScanNs;
    private int writesInFlight;
    private int ticks;

    /** Whether {@link #check} runs at the next tick instead of at its regular interval. */
    private boolean isUrgent;

    /** The components of the group that this writer depends on. */
    public record Parts(
            GroupState state,
            PendingState pending,
            GroupStore store,
            BatchPipeline pipeline,
            DiskGuard disk,
            RetentionListener listener) {}

    public RetentionWriter(
            Parts parts,
            GroupSetup setup,
            GroupSettings settings,
            GroupAlarms groupAlarms,
            NodeEnvironment environment,
            CommandDispatcher dispatcher) {
        this.parts = parts;
        this.dispatcher = dispatcher;
        this.store = parts.store;
        this.pipeline = parts.pipeline;
        this.environment = environment;
        this.settings = settings;
        this.unread = new UnreadScanner(parts.state, store, holds::isTracked);
        this.clockGuard = new ClockGuard(environment.clock(), this::hasMessages);
        this.report = new TrimReporter(parts.listener, store, environment.clock());
        this.alarms = new RetentionAlarms(setup.group(), groupAlarms, Names::isDeadLetter);
        this.unconfirmed =
                new UnconfirmedLimits(settings, store, unread, alarms, environment.clock());
    }

    public TrimHolds holds() {
        return holds;
    }

    public ClockGuard clockGuard() {
        return clockGuard;
    }

    /** Returns how many unread messages the group has deleted. Thread-safe. */
    long unreadDeleted() {
        return unreadDeleted;
    }

    /** Runs {@link #check} on the master at its regular interval, or sooner if it is urgent. */
    @Override
    public void tick() {
        ticks++;
        if (ticks % TICKS_PER_CHECK == 0 || isUrgent) {
            dispatcher.run(this::check, refusal -> {});
        }
    }

    void slaveDisk(DiskUsage usage) {
        slaveDisk = usage;
    }

    /** Loads the last checkpoint and resets the timers when this node becomes master. */
    @Override
    public void start() {
        slaveDisk = DiskUsage.UNLIMITED;
        long lastTimeMs = parts.state.lastTimeMs();
        long activeMs = lastTimeMs == 0 ? environment.clock().wallMs() : lastTimeMs;
        saved =
                Objects.requireNonNullElse(
                        RetentionCheckpoint.read(store.state()),
                        RetentionCheckpoint.readLocal(store.log().meta(), activeMs));
        unreadDeleted = saved.unreadDeleted();
        clockGuard.start(saved);
        isUrgent = clockGuard.isPaused();
        nextDiskTrimNs = nowNs();
        nextExpiryScanNs = nowNs();
    }

    /**
     * Updates the alarms. Also writes a retention checkpoint and trims the log, if either is due.
     */
    void check() {
        RetentionLimits limits = limits();
        isUrgent = false;
        report.reportIfDue();
        warn(limits);
        // Write no checkpoint or TRIM entry while an earlier write is uncommitted. The applied
        // state does not reflect an uncommitted TRIM entry, so the messages that it deletes would
        // be counted twice.
        if (writesInFlight == 0) {
            checkpointIfDue(limits.rules());
            enforce(limits);
        }
    }

    /** Runs {@link #check}, and completes when its writes are committed. */
    void trimExpired(Completion completion) {
        check();
        pipeline.completeAfterCommit(completion);
    }

    /**
     * Trims the log to the given position, as far as the {@linkplain TrimHold trim holds} allow.
     */
    void trim(long position, Completion completion) {
        boolean unused =
                write(Math.min(position, store.status().appliedPosition()), Cause.OPERATOR, false);
        pipeline.completeAfterCommit(completion);
    }

    /**
     * Deletes the oldest messages, read or not, to free disk space. Nothing at or after {@code
     * positionMax} is deleted.
     */
    void release(long positionMax, Completion completion) {
        long position = Math.min(positionMax, limits().diskWarning());
        holder = null;
        if (write(position, Cause.OPERATOR, true)) {
            nextDiskTrimNs = nowNs() + DISK_PAUSE_NS;
        } else if (holder != null) {
            completion.refused(
                    new Refusal(Refusal.Reason.INVALID, "the space is held by " + holder));
            return;
        }
        pipeline.completeAfterCommit(completion);
    }

    /** Ends a pause of age retention. */
    void resume(Completion completion) {
        long wallMs = clockGuard.poll();
        if (clockGuard.isPaused()) {
            write(new RetentionCheckpoint(wallMs, 0, 0, unreadDeleted));
            afterCommit(
                    () -> {
                        clockGuard.resume();
                        alarms.notPaused();
                    });
        }
        pipeline.completeAfterCommit(completion);
    }

    /** Lets limits that no operator has requested delete unread messages. */
    void confirm(Completion completion) {
        settings.confirm();
        isUrgent = true;
        pipeline.completeAfterCommit(completion);
    }

    RetentionStatus status() {
        RetentionLimits limits = limits();
        long position = Math.max(limits.diskWarning(), store.status().trimmedPosition());
        boolean isPaused = isPaused(limits);
        return new RetentionStatus(
                limits.disk().percent(),
                isPaused ? clockGuard.checkpoint(unreadDeleted).pauseLeftMs() : 0,
                unreadDeleted,
                position,
                store.finder().bytesBefore(position),
                unread.before(position),
                isPaused ? unread.before(limits.byAge()) : Unread.NONE,
                unconfirmed.preview(limits));
    }

    private RetentionLimits limits() {
        GroupSetup.Retention current = settings.retention();
        DiskUsage own = parts.disk.poll();
        // Consider the slaves' disks only if the disk limit deletes nothing but consumed messages.
        // A full slave disk must never cause unread messages to be deleted automatically.
        DiskUsage disk = current.deletesUnreadForSpace() ? own : own.fuller(slaveDisk);
        return new RetentionLimits(current, store.finder(), disk, clockGuard.poll());
    }

    private boolean isPaused(RetentionLimits limits) {
        return clockGuard.isPaused() && limits.rules().ageMsMax() > 0;
    }

    private void warn(RetentionLimits limits) {
        if (isPaused(limits)) {
            alarms.paused(clockGuard.checkpoint(unreadDeleted));
        } else {
            alarms.notPaused();
        }
        alarms.hidden(unread.hidden());
        long needed = limits.diskWarning();
        boolean isPressure = needed > store.status().trimmedPosition();
        alarms.diskPressure(
                unread.before(needed),
                isPressure ? holder : null,
                limits.rules().deletesUnreadForSpace());
        if (nowNs() - nextExpiryScanNs >= 0) {
            nextExpiryScanNs = nowNs() + EXPIRY_SCAN_NS;
            alarms.expiring(unread.before(limits.expiryWarning()));
        }
    }

    private void enforce(RetentionLimits limits) {
        long byAge = clockGuard.isPaused() ? NO_TRIM : limits.byAge();
        long bySize = limits.bySize();
        long byDisk = byDisk(limits);
        long to = Math.max(byAge, Math.max(bySize, byDisk));
        Cause forSpace = limits.rules().deletesUnreadForSpace() ? Cause.DISK : Cause.CONSUMED;
        Cause cause = to == byAge ? Cause.AGE : to == bySize ? Cause.SIZE : forSpace;
        boolean isDiskPressure = byDisk != NO_TRIM;
        if (nowNs() - nextDiskTrimNs >= 0) {
            holder = null;
        }
        if (write(Math.min(to, unconfirmed.positionMax(limits)), cause, isDiskPressure)
                && isDiskPressure) {
            nextDiskTrimNs = nowNs() + DISK_PAUSE_NS;
        }
    }

    private long byDisk(RetentionLimits limits) {
        boolean keepsUnread = !limits.rules().deletesUnreadForSpace();
        // Skip the pause between trims if the disk is full and only consumed messages are deleted.
        // Deleting more of them than necessary is better than refusing sends.
        boolean isDue = nowNs() - nextDiskTrimNs >= 0 || (keepsUnread && parts.disk.isFull());
        long target = isDue ? limits.byDisk() : NO_TRIM;
        if (target <= store.status().trimmedPosition()) {
            return NO_TRIM;
        }
        long position = keepsUnread ? unread.firstPosition(target) : target;
        return store.finder().bytesBefore(position) > 0 ? position : NO_TRIM;
    }

    /**
     * Appends a {@code TRIM} entry, which deletes the log before the given position, or as much of
     * that as allowed. Returns false if nothing can be deleted.
     */
    private boolean write(long target, Cause cause, boolean isDiskPressure) {
        long trimmed = store.status().trimmedPosition();
        long position = target > trimmed ? allowed(target, trimmed, isDiskPressure) : NO_TRIM;
        if (position <= trimmed) {
            return false;
        }
        Unread deleted = unread.before(position);
        long total = unreadDeleted + deleted.messages();
        Runnable reported = report.reportTask(trimmed, position, cause);
        BatchBuilder batch =
                pipeline.open(
                        Long.BYTES
                                + 2 * BatchRecord.ENTRY_HEADER_LENGTH
                                + RetentionCheckpoint.LENGTH);
        batch.beginEntry(EntryKind.TRIM, EntryCodec.VERSION, Long.BYTES).putLong(position);
        batch.endEntry();
        afterCommit(
                () -> {
                    unreadDeleted = total;
                    alarms.deleted(deleted, cause.toString());
                    reported.run();
                });
        if (deleted.messages() > 0) {
            write(clockGuard.checkpoint(total));
        }
        return true;
    }

    /**
     * Returns how far the log may be trimmed towards the target. The limits are the {@linkplain
     * TrimHold trim holds}, and the size of the scheduled and half messages that must first be
     * copied to the state table.
     */
    private long allowed(long target, long trimmed, boolean isDiskPressure) {
        TrimHolds.Limit limit = holds.limit(target, isDiskPressure);
        holder = limit.holder();
        if (limit.position() <= trimmed) {
            return NO_TRIM;
        }
        long copiedBytesMax = settings.rules().pending().copiedBytesMax();
        long position = parts.pending.trimLimit(limit.position(), COPY_BYTES_MAX, copiedBytesMax);
        isUrgent = position > trimmed && position < limit.position();
        if (position <= trimmed) {
            holder = "scheduled and half messages (broker.retention.pendingBytes)";
            parts.listener.onTrimHeld(parts.pending.copiedBytes());
        }
        return position;
    }

    private void checkpointIfDue(GroupSetup.Retention current) {
        RetentionCheckpoint now = clockGuard.checkpoint(unreadDeleted);
        boolean isDue =
                now.gapMs() != saved.gapMs()
                        || Math.abs(now.wallMs() - saved.wallMs()) >= CHECKPOINT_MS;
        // Keep renewing an existing checkpoint even without an age limit. An outdated checkpoint
        // would be mistaken for downtime at the next start.
        if (isDue && (current.ageMsMax() > 0 || RetentionCheckpoint.read(store.state()) != null)) {
            write(now);
        }
    }

    private void write(RetentionCheckpoint checkpoint) {
        if (environment.features().isEnabled(FeatureLevel.V2)) {
            BatchBuilder batch = pipeline.open(RetentionCheckpoint.LENGTH);
            checkpoint.encode(
                    batch.beginEntry(
                            EntryKind.RETENTION, EntryCodec.VERSION, RetentionCheckpoint.LENGTH));
            batch.endEntry();
            afterCommit(() -> saved = checkpoint);
        } else if (checkpoint.saveLocally(store.log().meta())) {
            saved = checkpoint;
        }
    }

    /**
     * Runs an action once everything written so far is committed. If the write fails, the action is
     * skipped and a later check repeats the write, on this or the next master.
     */
    private void afterCommit(Runnable action) {
        writesInFlight++;
        pipeline.completeAfterCommit(
                new Completion() {
                    @Override
                    public void committed() {
                        writesInFlight--;
                        action.run();
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        writesInFlight--;
                    }
                });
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

    private long nowNs() {
        return environment.clock().monotonicNs();
    }
}
