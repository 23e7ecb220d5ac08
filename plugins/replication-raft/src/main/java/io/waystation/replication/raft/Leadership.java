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
import java.util.stream.Collectors;

/** What a leader does about its Raft group. For the group's executor, but for {@link #members}. */
final class Leadership {
    /** A hand-over that comes to nothing stops the group for a moment. */
    private static final long HAND_OVER_AGAIN_NS = TimeUnit.SECONDS.toNanos(5);

    private final NodeId self;
    private final NodeClock clock;
    private final WantedMembers wanted;
    private volatile Set<NodeId> members = Set.of();
    private long handOverFromNs;

    Leadership(NodeId self, NodeClock clock, WantedMembers wanted) {
        this.self = self;
        this.clock = clock;
        this.wanted = wanted;
        this.handOverFromNs = clock.monotonicNs();
    }

    /** Nodes with a vote; nobody while this one does not lead. */
    Set<NodeId> members() {
        return members;
    }

    /** It is another's, or nobody's. */
    void rest() {
        members = Set.of();
        wanted.forget();
    }

    /**
     * Brings the group a step nearer to what is wanted.
     *
     * @param lately index up to which all was committed a moment ago
     */
    void act(RaftLog log, long lately) {
        RaftMembers now = log.members();
        if (now == null) {
            return;
        }
        members = now.voters().stream().map(RaftMember::node).collect(Collectors.toSet());
        makeWay(log, lately);
        if (wanted.isUnwanted(self)) {
            return;
        }
        RaftMembers next = wanted.next(now, self, close(log, lately));
        if (next != null) {
            log.changeMembers(next);
        }
    }

    /** Has another one lead where this one shall not, and that one may. */
    private void makeWay(RaftLog log, long lately) {
        NodeId heir = heir(log, lately);
        boolean isWanted =
                heir != null
                        && (wanted.isUnwanted(self)
                                || (wanted.isDrained(self) && !wanted.isDrained(heir)));
        if (isWanted && clock.monotonicNs() - handOverFromNs >= 0) {
            handOverFromNs = clock.monotonicNs() + HAND_OVER_AGAIN_NS;
            handOver(log, heir, lately);
        }
    }

    /** Who follows closely, on a drained node only where there is nobody else. */
    private @Nullable NodeId heir(RaftLog log, long lately) {
        return log.replicatedTo(lately).stream()
                .filter(node -> !node.equals(self) && !wanted.isUnwanted(node))
                .min(Comparator.comparing(wanted::isDrained))
                .orElse(null);
    }

    /** Whoever has what was committed a moment ago, with a vote or without. */
    private Set<NodeId> close(RaftLog log, long lately) {
        Set<NodeId> close = new TreeSet<>(Set.of(self));
        log.followers().entrySet().stream()
                .filter(follower -> follower.getValue() >= lately)
                .forEach(follower -> close.add(follower.getKey()));
        return close;
    }

    /**
     * Has another one lead.
     *
     * @param to null for any that follows closely: the Raft group itself would take others, too
     */
    void handOver(RaftLog log, @Nullable NodeId to, long lately) {
        NodeId heir = to != null ? to : heir(log, lately);
        if (heir != null) {
            boolean unused = log.handOver(heir);
        }
    }
}
