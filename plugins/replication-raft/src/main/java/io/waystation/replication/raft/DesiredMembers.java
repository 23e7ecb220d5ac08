package io.waystation.replication.raft;

import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The desired membership of the Raft group, as the leader sees it. The controller supplies the list
 * of nodes. Each node announces its own member number, which distinguishes its current replica from
 * any earlier one on that node. Each membership change is derived from the current membership
 * alone, so a new leader can continue where the previous one stopped.
 */
final class DesiredMembers {
    /**
     * The number of consecutive identical membership updates that the Raft leader must receive
     * before it changes the membership. This filters out stale updates, which a deposed controller
     * leader can keep publishing for a second.
     */
    private static final int STABLE_UPDATES_MIN = 4;

    private final Map<NodeId, Integer> announcedNumbers = new HashMap<>();
    private List<NodeId> nodes = List.of();
    private Set<NodeId> drained = Set.of();
    private int stableUpdates;

    void update(List<NodeId> desiredNodes, Set<NodeId> drainedNow) {
        stableUpdates = desiredNodes.equals(nodes) ? stableUpdates + 1 : 1;
        nodes = desiredNodes;
        drained = drainedNow;
    }

    /**
     * Returns whether a node is drained, which means that it should lead only if no other node can.
     */
    boolean isDrained(NodeId node) {
        return drained.contains(node);
    }

    /** Returns the desired member nodes from the controller's latest update. */
    List<NodeId> nodes() {
        return nodes;
    }

    /**
     * Records the Raft member number that a node has announced. A node announces its number while
     * it has no leader.
     */
    void onAnnouncement(NodeId node, int number) {
        announcedNumbers.put(node, number);
    }

    /**
     * Discards the announced member numbers, which may be stale. A node that still has no leader
     * announces its number again.
     */
    void clearAnnouncements() {
        announcedNumbers.clear();
    }

    boolean isBeingRemoved(NodeId node) {
        return stableUpdates >= STABLE_UPDATES_MIN && !nodes.contains(node);
    }

    /**
     * Returns the next membership change: the removal of an obsolete member, the promotion of a
     * caught-up learner, or the addition of a missing node as a learner. A change is chosen only if
     * a majority of the resulting voters is caught up.
     *
     * @param self the leader, which is never removed while it leads
     * @param caughtUp the nodes that have all recently committed frames, including the leader
     * @return the new membership, or null if no change is possible now
     */
    @Nullable RaftMembers next(RaftMembers now, NodeId self, Set<NodeId> caughtUp) {
        if (stableUpdates < STABLE_UPDATES_MIN) {
            return null;
        }
        Stream<RaftMembers> fewerLearners =
                now.learners().stream().filter(this::isObsolete).map(now::without);
        Stream<RaftMembers> moreVoters =
                now.learners().stream()
                        .filter(learner -> caughtUp.contains(learner.node()))
                        .map(now::withVoter);
        Stream<RaftMembers> fewerVoters =
                now.voters().stream()
                        .filter(this::isObsolete)
                        .filter(voter -> !voter.node().equals(self))
                        .map(now::without);
        Stream<RaftMembers> moreLearners =
                announcedNumbers.entrySet().stream()
                        .filter(each -> nodes.contains(each.getKey()))
                        .filter(each -> !now.contains(each.getKey()))
                        .map(each -> new RaftMember(each.getKey(), each.getValue()))
                        .map(now::withLearner);
        return Stream.of(fewerLearners, moreVoters, fewerVoters, moreLearners)
                .flatMap(Function.identity())
                .filter(next -> canCommit(next, caughtUp))
                .findFirst()
                .orElse(null);
    }

    private boolean isObsolete(RaftMember member) {
        return !nodes.contains(member.node()) || !isCurrent(member);
    }

    /**
     * Returns whether the member is current, meaning that its node has not announced a different
     * member number.
     */
    private boolean isCurrent(RaftMember member) {
        return announcedNumbers.getOrDefault(member.node(), member.number()) == member.number();
    }

    private boolean canCommit(RaftMembers members, Set<NodeId> caughtUp) {
        long availableVoters =
                members.voters().stream()
                        .filter(voter -> isCurrent(voter) && caughtUp.contains(voter.node()))
                        .count();
        return availableVoters > members.voters().size() / 2;
    }
}
