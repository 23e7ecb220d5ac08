package io.waystation.replication.raft;

import io.waystation.raft.RaftLog;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.spi.NodeId;
import io.waystation.spi.env.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The leader's management of its Raft group: membership changes and leadership transfers. Confined
 * to the group's executor, except for {@link #members}.
 */
final class LeaderTasks {
    /**
     * The minimum interval between automatic hand-overs, because a failed one briefly blocks
     * writes.
     */
    private static final long HAND_OVER_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    private final NodeId self;
    private final NodeClock clock;
    private final DesiredMembers desired;
    private final Consumer<NodeId> transfer;
    private volatile Set<NodeId> members = Set.of();
    private long nextHandOverNs;

    /**
     * Creates the tasks.
     *
     * @param transfer starts the transfer of leadership to a node
     */
    LeaderTasks(NodeId self, NodeClock clock, DesiredMembers desired, Consumer<NodeId> transfer) {
        this.self = self;
        this.clock = clock;
        this.desired = desired;
        this.transfer = transfer;
        this.nextHandOverNs = clock.monotonicNs();
    }

    /**
     * Returns the nodes of the voters, or an empty set unless this replica is the leader.
     * Thread-safe.
     */
    Set<NodeId> members() {
        return members;
    }

    /** Clears the leader's state while this replica is not the leader. */
    void reset() {
        members = Set.of();
        desired.clearAnnouncements();
    }

    /**
     * Moves the group one step towards the desired membership.
     *
     * @param recentCommitIndex the commit index of the previous tick
     */
    void reconcile(RaftLog log, long recentCommitIndex) {
        RaftMembers now = log.members();
        if (now == null) {
            return;
        }
        members = now.voters().stream().map(RaftMember::node).collect(Collectors.toSet());
        handOverIfNeeded(log, recentCommitIndex);
        if (desired.isBeingRemoved(self)) {
            return;
        }
        RaftMembers next = desired.next(now, self, caughtUpNodes(log, recentCommitIndex));
        if (next != null) {
            log.changeMembers(next);
        }
    }

    /**
     * Transfers leadership if this node is being removed, or is drained while the successor is not.
     */
    private void handOverIfNeeded(RaftLog log, long recentCommitIndex) {
        NodeId successor = chooseSuccessor(log, recentCommitIndex);
        boolean shouldHandOver =
                successor != null
                        && (desired.isBeingRemoved(self)
                                || (desired.isDrained(self) && !desired.isDrained(successor)));
        if (shouldHandOver && clock.monotonicNs() - nextHandOverNs >= 0) {
            nextHandOverNs = clock.monotonicNs() + HAND_OVER_INTERVAL_NS;
            handOver(log, successor, recentCommitIndex);
        }
    }

    /**
     * Returns a caught-up voter to succeed this leader, preferring a node that is not drained, or
     * null if there is none.
     */
    private @Nullable NodeId chooseSuccessor(RaftLog log, long recentCommitIndex) {
        return log.replicatedTo(recentCommitIndex).stream()
                .filter(node -> !node.equals(self) && !desired.isBeingRemoved(node))
                .min(Comparator.comparing(desired::isDrained))
                .orElse(null);
    }

    /**
     * Returns the voters and learners, including this node, that have the log up to the given
     * index.
     */
    private Set<NodeId> caughtUpNodes(RaftLog log, long recentCommitIndex) {
        Set<NodeId> caughtUp = new TreeSet<>(Set.of(self));
        log.followers().entrySet().stream()
                .filter(follower -> follower.getValue() >= recentCommitIndex)
                .forEach(follower -> caughtUp.add(follower.getKey()));
        return caughtUp;
    }

    /**
     * Transfers Raft leadership to another voter.
     *
     * @param to the target node, or null for any caught-up voter. This method then selects the
     *     voter itself, because the Raft library might select a lagging one.
     */
    void handOver(RaftLog log, @Nullable NodeId to, long recentCommitIndex) {
        NodeId successor = to != null ? to : chooseSuccessor(log, recentCommitIndex);
        if (successor != null) {
            transfer.accept(successor);
        }
    }
}
