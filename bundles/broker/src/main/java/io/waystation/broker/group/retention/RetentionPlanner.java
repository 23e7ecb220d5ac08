package io.waystation.broker.group.retention;

import static io.waystation.broker.group.retention.RetentionLimits.NO_TRIM;

import io.waystation.broker.group.format.ReclaimEntry;
import io.waystation.broker.group.format.RemovalCause;
import io.waystation.broker.group.retention.Cutoffs.Cutoff;
import io.waystation.broker.group.retention.RetentionPlan.Causes;
import io.waystation.broker.group.retention.RetentionPlan.Obstacle;
import io.waystation.broker.group.retention.TrimHold.Step;
import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.broker.group.settings.PolicySettings;
import io.waystation.internal.store.GroupStore;

import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Decides how messages are deleted. A trim is preferred, because it copies nothing. Beyond the
 * first entry that must stay, queues get first offsets, and the replicas reclaim the space. Used on
 * the group's executor.
 */
final class RetentionPlanner {

    private final RetentionService.Parts parts;
    private final GroupStore store;
    private final GroupSettings settings;
    private final TrimHolds holds;
    private final Scanners scanners;
    private final Function<Cutoffs, Cuts> inTurns;

    RetentionPlanner(
            RetentionService.Parts parts,
            GroupSettings settings,
            TrimHolds holds,
            Scanners scanners) {
        this.parts = parts;
        this.store = parts.store();
        this.settings = settings;
        this.holds = holds;
        this.scanners = scanners;
        inTurns = scanners.queues().inTurns();
    }

    /**
     * Plans what the limits and the policies delete.
     *
     * @param groupPositionMax how far the group's limits may delete unread messages
     * @param forSpace what the disk needs; of a topic with a promised age, only its unread part
     */
    RetentionPlan enforce(RetentionLimits limits, long groupPositionMax, Cutoff forSpace) {
        RemovalCause ofGroup =
                limits.byAge() >= limits.bySize() ? RemovalCause.AGE : RemovalCause.SIZE;
        long expired = Math.min(limits.expired(), groupPositionMax);
        Cutoff forced =
                new Cutoff(Math.min(forSpace.readOrNot(), groupPositionMax), forSpace.consumed());
        PolicySettings policies = settings.policies();
        Predicate<String> hasDefaultAge =
                topic ->
                        limits.rules().defaultAgeMs() > 0
                                && policies.retentionOf(topic).followsGroupAge();
        return plan(
                expired,
                forced,
                forced.end() != NO_TRIM,
                held ->
                        new Causes(
                                scanners.cutoffs().of(limits, policies, Math.min(expired, held)),
                                ofGroup,
                                policies::decidingPattern,
                                hasDefaultAge,
                                forced,
                                RemovalCause.DISK,
                                ""));
    }

    /** Returns how far the holds let the group's age and size limits delete now. */
    long expiredPosition(RetentionLimits limits) {
        return limit(Step.EXPIRE, limits.expired(), false).position();
    }

    /** Plans the deletion of all messages before a position, at a user's request. */
    RetentionPlan deleteBefore(long position, boolean isDiskPressure, String user) {
        return plan(NO_TRIM, Cutoff.before(position), isDiskPressure, _ -> Causes.ofOperator(user));
    }

    private RetentionPlan plan(
            long expired, Cutoff forced, boolean isDiskPressure, LongFunction<Causes> causesUpTo) {
        long trimmed = store.trimmedPosition();
        long wanted = Math.max(expired, forced.end());
        TrimHolds.Limit held = limit(Step.EXPIRE, wanted, isDiskPressure);
        Causes causes = causesUpTo.apply(held.position());
        Cutoffs cutoffs = causes.byRules().atLeast(forced.atMost(held.position()));
        Cuts cuts =
                forced.end() == NO_TRIM
                        ? inTurns.apply(cutoffs)
                        : scanners.queues().cutOwn(cutoffs);

        long consumed =
                Math.min(scanners.unread().consumedPrefix(forced.consumed()), cuts.keptPosition);
        long unneeded =
                Math.max(
                        Math.min(expired, cuts.keptPosition),
                        Math.max(forced.readOrNot(), consumed));
        TrimHolds.Limit trim = trimLimit(limit(Step.TRIM, wanted, isDiskPressure), unneeded);
        long trimPosition = trim.position() > trimmed ? trim.position() : NO_TRIM;
        Obstacle obstacle =
                held.holder() != null
                        ? new Obstacle(held.holder(), false)
                        : trim.holder() != null ? new Obstacle(trim.holder(), true) : null;

        long start = Math.max(trimmed, trimPosition);
        if (forced.end() == NO_TRIM && cuts.lastPosition < trimPosition) {
            // The trim deletes all of them, so no queue needs a first offset.
            cuts = new Cuts();
        }
        if (held.position() > start) {
            cuts = scanners.queues().cutOthers(cutoffs, cuts);
        }
        long deleted = Math.max(cuts.lastPosition, ReclaimEntry.wantedPosition(store.state()));
        // A hold that yields to disk pressure does so only for the part that the disk needs.
        long reclaim =
                Math.max(
                        reclaimLimit(held.position(), start, isDiskPressure),
                        reclaimLimit(deleted, start, false));

        return new RetentionPlan(trimPosition, cuts, reclaim, causes, obstacle);
    }

    private TrimHolds.Limit limit(Step step, long wanted, boolean isDiskPressure) {
        return wanted > store.trimmedPosition()
                ? holds.limit(step, wanted, isDiskPressure)
                : new TrimHolds.Limit(wanted, null);
    }

    /** Returns how far the reclaim position may advance, or 0 if that would gain nothing. */
    private long reclaimLimit(long wanted, long logStart, boolean isDiskPressure) {
        long current = Math.max(logStart, store.reclaimStatus().position());
        long position =
                wanted > current ? holds.limit(Step.RECLAIM, wanted, isDiskPressure).position() : 0;
        return position > current ? position : 0;
    }

    /** Limits a trim by the scheduled and half messages, which stay in place. */
    private TrimHolds.Limit trimLimit(TrimHolds.Limit held, long unneeded) {
        long wanted = Math.min(held.position(), unneeded);
        long position =
                wanted > store.trimmedPosition() ? parts.pending().trimLimit(wanted) : wanted;
        return new TrimHolds.Limit(
                position, position < wanted ? "scheduled and half messages" : held.holder());
    }
}
