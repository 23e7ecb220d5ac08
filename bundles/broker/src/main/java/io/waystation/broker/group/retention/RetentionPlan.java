package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.RemovalCause;
import io.waystation.broker.group.retention.Cutoffs.Cutoff;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One deletion, as {@link RetentionPlanner} has decided it.
 *
 * @param trimPosition the position before which the whole log is deleted, or {@link
 *     RetentionLimits#NO_TRIM}
 * @param cuts the messages that are deleted queue by queue
 * @param reclaimPosition the new reclaim position; 0 if it stays
 * @param obstacle what limits the deletion, if anything other than messages does
 */
record RetentionPlan(
        long trimPosition,
        Cuts cuts,
        long reclaimPosition,
        Causes causes,
        @Nullable Obstacle obstacle) {

    /**
     * A feature that needs a part of the log.
     *
     * @param holder completes the sentence "The space is held by ..."
     * @param isPassable whether space is reclaimed around what it needs
     */
    record Obstacle(String holder, boolean isPassable) {}

    /**
     * Why the messages are deleted.
     *
     * @param byRules what the group's limits and the topic policies delete
     * @param ofGroup the group's limit that reaches furthest
     * @param policies returns the pattern of the policy that decides a topic's retention
     * @param hasDefaultAge selects the topics to which the default age applies
     * @param forced what the disk or an operator deletes besides
     * @param ofForced the cause of the unread messages among those
     * @param user the operator; empty if there is none
     */
    record Causes(
            Cutoffs byRules,
            RemovalCause ofGroup,
            UnaryOperator<String> policies,
            Predicate<String> hasDefaultAge,
            Cutoff forced,
            RemovalCause ofForced,
            String user) {
        static Causes ofOperator(String user) {
            return new Causes(
                    Cutoffs.before(RetentionLimits.NO_TRIM),
                    RemovalCause.OPERATOR,
                    _ -> "",
                    _ -> false,
                    Cutoff.NONE,
                    RemovalCause.OPERATOR,
                    user);
        }
    }

    /** Returns the plan for an operator's command, which neither trims nor reclaims. */
    static RetentionPlan ofOperator(Cuts cuts, String user) {
        return new RetentionPlan(RetentionLimits.NO_TRIM, cuts, 0, Causes.ofOperator(user), null);
    }

    boolean deletes() {
        return trimPosition != RetentionLimits.NO_TRIM || !cuts.firstOffsets.isEmpty();
    }

    boolean isBlocked() {
        return obstacle != null && !obstacle.isPassable;
    }
}
