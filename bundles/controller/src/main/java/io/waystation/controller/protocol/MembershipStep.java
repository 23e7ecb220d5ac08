package io.waystation.controller.protocol;

import io.waystation.controller.VoterSet;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Computes the next change from the Raft group's current members towards the desired ones. Members
 * change one at a time, so that the group can commit at every step.
 *
 * @param self the leader, which is never removed while it leads
 * @param desired the desired voters
 * @param numbers the current member number of each node that has reported one
 * @param upToDate the nodes that have caught up with the recently committed entries, including
 *     {@code self}
 */
record MembershipStep(
        NodeId self, Set<NodeId> desired, Map<NodeId, Integer> numbers, Set<NodeId> upToDate) {

    /**
     * Returns the members after the next step, or null if no step is safe now. In order of
     * priority, a step removes an obsolete learner, promotes a learner that has caught up, adds a
     * missing node as a learner, or removes an obsolete voter.
     */
    @Nullable RaftMembers next(RaftMembers current) {
        Stream<RaftMembers> fewerLearners =
                current.learners().stream().filter(this::isObsolete).map(current::without);
        Stream<RaftMembers> moreVoters =
                current.learners().stream()
                        .filter(learner -> upToDate.contains(learner.node()))
                        .map(current::withVoter);
        Stream<RaftMembers> moreLearners =
                numbers.entrySet().stream()
                        .filter(each -> desired.contains(each.getKey()))
                        .filter(each -> !current.contains(each.getKey()))
                        .map(each -> new RaftMember(each.getKey(), each.getValue()))
                        .map(current::withLearner);
        Stream<RaftMembers> fewerVoters =
                current.voters().stream()
                        .filter(voter -> isObsolete(voter) && !voter.node().equals(self))
                        .map(current::without);
        return Stream.of(fewerLearners, moreVoters, moreLearners, fewerVoters)
                .flatMap(Function.identity())
                .filter(this::canCommit)
                .findFirst()
                .orElse(null);
    }

    private boolean isObsolete(RaftMember member) {
        return !desired.contains(member.node()) || !isCurrent(member);
    }

    private boolean isCurrent(RaftMember member) {
        return isCurrent(member, numbers);
    }

    /**
     * Returns whether a member is still current, which is the case unless its node has reported
     * another member number.
     */
    static boolean isCurrent(RaftMember member, Map<NodeId, Integer> numbers) {
        return numbers.getOrDefault(member.node(), member.number()) == member.number();
    }

    private boolean canCommit(RaftMembers next) {
        long available =
                next.voters().stream()
                        .filter(voter -> isCurrent(voter) && upToDate.contains(voter.node()))
                        .count();
        return available >= VoterSet.majority(next.voters().size());
    }
}
