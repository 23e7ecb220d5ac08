package io.waystation.controller.election;

import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.VoterSet;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides the controller leader's next step in a group's election. The leader first polls whether
 * the voters' lease promises have expired, which is not binding. If a majority reports expiry, it
 * requests their binding agreement to an election. Once a majority has agreed, it elects a master.
 * Immutable.
 */
public final class ElectionPlanner {
    private final int majority;

    /** The leader's next action for a group. */
    public sealed interface Step {}

    /** No action is due. */
    public record Wait() implements Step {}

    /** The leader should request the voters' agreement to an election at this group version. */
    public record RequestAgreement(long version) implements Step {}

    /** The leader should propose this command. */
    public record Submit(GroupCommand command) implements Step {}

    /**
     * The leader should propose this election command only after a delay, because a better
     * candidate for master is currently unreachable and may return.
     */
    public record SubmitLater(GroupCommand command) implements Step {}

    /**
     * The votes and log ends that the leader has received for a group's current version.
     *
     * @param expired the voters whose lease promise has expired
     * @param agreed the voters that have agreed to an election
     * @param ends the log ends of the reachable replicas, in their registered incarnations
     */
    public record Observation(Set<NodeId> expired, Set<NodeId> agreed, Map<NodeId, LogEnd> ends) {}

    /** Creates a planner for the given number of voters. */
    public ElectionPlanner(int voters) {
        this.majority = VoterSet.majority(voters);
    }

    int majority() {
        return majority;
    }

    public Step next(GroupRecord group, Observation observation) {
        // Every election but the first needs the voters' agreement, even if the group has no
        // recorded master. A delayed registration from an earlier start of the master's replica
        // clears the recorded master, although the running replica may still hold a lease.
        boolean mayElect = group.isBeforeFirstElection() || observation.agreed().size() >= majority;
        if (mayElect) {
            NodeId candidate = candidate(group, observation.ends());
            if (candidate == null) {
                return new Wait();
            }
            GroupCommand elect = elect(group, candidate, observation);
            boolean isFallback = group.hasAllCommitted(candidate) && !group.isElectable(candidate);
            return isFallback ? new SubmitLater(elect) : new Submit(elect);
        }
        if (observation.expired().size() >= majority) {
            return new RequestAgreement(group.version());
        }
        // If a voter has agreed to an election but the master is back, a new group version is
        // needed so that the voter confirms the master's heartbeats again.
        return observation.agreed().isEmpty()
                ? new Wait()
                : new Submit(new GroupCommand.Reaffirm(group.group(), group.version()));
    }

    private static GroupCommand elect(
            GroupRecord group, NodeId candidate, Observation observation) {
        return new GroupCommand.Elect(
                group.group(),
                group.version(),
                candidate,
                observation.ends(),
                group.uncleanCandidate() != null);
    }

    /**
     * Returns the electable replica with the longest log, or null if there is none. Ties are broken
     * by the order of the group's members.
     *
     * <p>If the group's phase is not {@code SETTLED}, the in-sync replica with the longest log is
     * chosen once the whole in-sync set has registered again and is reachable. A candidate that an
     * operator has permitted for an unclean election is chosen only as a last resort.
     */
    public static @Nullable NodeId candidate(GroupRecord group, Map<NodeId, LogEnd> ends) {
        NodeId cleanCandidate =
                longest(group, ends, node -> group.isElectable(node, ends.keySet()));
        if (cleanCandidate != null) {
            return cleanCandidate;
        }
        boolean longestWins =
                group.phase() != GroupRecord.Phase.SETTLED
                        && group.haveAllReturned()
                        && ends.keySet().containsAll(group.inSync());
        if (longestWins) {
            return longest(group, ends, group.inSync()::contains);
        }
        NodeId permitted = group.uncleanCandidate();
        return permitted != null && ends.containsKey(permitted) ? permitted : null;
    }

    private static @Nullable NodeId longest(
            GroupRecord group, Map<NodeId, LogEnd> ends, Predicate<NodeId> isEligible) {
        NodeId best = null;
        LogEnd bestEnd = null;
        for (NodeId node : group.members()) {
            LogEnd end = ends.get(node);
            boolean isBetter =
                    end != null
                            && isEligible.test(node)
                            && (bestEnd == null || end.compareTo(bestEnd) > 0);
            if (isBetter) {
                best = node;
                bestEnd = end;
            }
        }
        return best;
    }
}
