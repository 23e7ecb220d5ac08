package io.waystation.broker.group.retention;

import static io.waystation.broker.group.retention.RetentionLimits.NO_TRIM;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.retention.Cutoffs.Cutoff;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreStatus;
import io.waystation.spi.env.NodeClock;

import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Decides when disk pressure deletes messages, and how far into the log it looks for consumed ones.
 * An instance serves one mastership, on the group's executor.
 */
final class DiskRelief {
    /** Segments are rewritten and deleted gradually, so the disk usage drops only later. */
    private static final long PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The disk is about to fill up if the writes of this many ticks would take it to {@link
     * #FULL_PERCENT}.
     */
    private static final int FORECAST_TICKS = 10;

    private static final int FULL_PERCENT = 95;

    private final RetentionService.Parts parts;
    private final GroupStore store;
    private final NodeClock clock;
    private StoreStatus last;
    private long recentBytes;
    private boolean isGrowing;
    private boolean isExhausted;
    private long pausedUntilNs;

    /** How far consumed messages have been deleted around those that stay. */
    private long cursor;

    /** The size of the last step if that freed too little, or else 0. */
    private long strideBytes;

    DiskRelief(RetentionService.Parts parts, NodeClock clock) {
        this.parts = parts;
        this.store = parts.store();
        this.clock = clock;
        last = store.status();
        pausedUntilNs = clock.monotonicNs();
    }

    /** Measures the write rate. */
    void tick() {
        StoreStatus now = store.status();
        // The positions that an unclean election skips are not written.
        boolean mayHaveGap =
                now.holeBytes() != last.holeBytes()
                        || now.trimmedPosition() > last.appliedPosition();
        long written = mayHaveGap ? 0 : now.appliedPosition() - last.appliedPosition();
        recentBytes += written - recentBytes / FORECAST_TICKS;
        isGrowing = written > 0;
        last = now;
    }

    /** Returns whether the next step cannot wait for the regular check. */
    boolean isUrgent() {
        return strideBytes > 0
                || (isGrowing && shortfall() > 0 && !(isExhausted && isAtNewestSegment()));
    }

    boolean isPaused() {
        return clock.monotonicNs() - pausedUntilNs < 0;
    }

    void pause() {
        pausedUntilNs = clock.monotonicNs() + PAUSE_NS;
    }

    /**
     * Plans the next deletion.
     *
     * @param planner returns the plan that deletes at least a cutoff in every topic
     */
    RetentionPlan plan(RetentionLimits limits, Function<Cutoff, RetentionPlan> planner) {
        long needed = bytesNeeded(limits);
        long stride = Math.max(needed, 2 * strideBytes);
        strideBytes = 0;
        Cutoff oldest =
                new Cutoff(
                        limits.rules().deletesUnreadForSpace() && !isPaused()
                                ? limits.byDisk()
                                : NO_TRIM,
                        needed > 0 ? store.finder().positionFreeing(needed) : NO_TRIM);
        if (oldest.end() <= store.trimmedPosition()) {
            return planner.apply(Cutoff.NONE);
        }
        RetentionPlan plan = planner.apply(oldest);
        if (plan.trimPosition() < oldest.consumed() && !plan.isBlocked()) {
            return advance(needed, stride, planner);
        }
        cursor = 0;
        if (plan.deletes() || plan.reclaimPosition() > 0) {
            pause();
        }
        return plan;
    }

    /**
     * Returns how many bytes of consumed messages to delete now. The pause does not apply if the
     * disk is about to fill up, because deleting too many of them is better than refusing sends.
     */
    private long bytesNeeded(RetentionLimits limits) {
        long shortfall = shortfall();
        long excess = limits.disk().bytesOver(limits.rules().diskPercent());
        long needed = shortfall > 0 ? Math.max(excess, shortfall) : isPaused() ? 0 : excess;
        return limits.rules().diskPercentMax() == GroupSetup.Retention.CONSUMED_ONLY ? needed : 0;
    }

    /**
     * Plans the deletion of consumed messages in the next part of the log. How much of a part must
     * stay is not known in advance, so each step that frees too little doubles the next one.
     */
    private RetentionPlan advance(
            long bytesNeeded, long stride, Function<Cutoff, RetentionPlan> planner) {
        long next = store.finder().positionFreeing(store.finder().bytesBefore(cursor) + stride);
        RetentionPlan plan = planner.apply(new Cutoff(NO_TRIM, next));
        // A message takes more space on disk than its own size.
        boolean isEnough =
                2 * plan.cuts().bytes + store.reclaimStatus().pendingBytes() >= bytesNeeded;
        if (!plan.isBlocked()) {
            cursor = next;
        }
        isExhausted = !isEnough && isAtNewestSegment();
        strideBytes = isEnough || plan.isBlocked() || isExhausted ? 0 : stride;
        if (isEnough) {
            pause();
        }
        return plan;
    }

    /** Returns whether the last search has reached the newest segment without freeing enough. */
    boolean isExhausted() {
        return isExhausted;
    }

    private boolean isAtNewestSegment() {
        return cursor >= store.finder().positionKeeping(0);
    }

    private long shortfall() {
        parts.disk().poll();
        return parts.disk().fullest().bytesOver(FULL_PERCENT) + recentBytes;
    }
}
