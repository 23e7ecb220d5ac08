package io.waystation.transport.health;

import io.waystation.internal.health.ClientPortHealth;
import io.waystation.internal.health.DiskUser;
import io.waystation.internal.health.WatchedReplica;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.MasterFault;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides which roles a failing node gives up, and to whom
 * (docs/design/replication.md#failing-masters). A role moves only to a node that is measurably
 * better. Not thread-safe; never blocks.
 */
final class ReplacementPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacementPolicy.class);

    /** The delay before the second attempt. It exceeds the timeout of a hand-over. */
    private static final int RETRY_TICKS = 8;

    /**
     * What this node knows about the cluster's disks at one tick.
     *
     * @param peers the recent reports; nodes report only while some disk is suspect
     * @param responsive the peers that have just completed an fsync at this node's request
     */
    record Disks(DiskSpeed own, Map<NodeId, DiskSpeed> peers, Set<NodeId> responsive) {
        boolean isBetter(NodeId peer) {
            DiskSpeed speed = peers.get(peer);
            return speed != null && responsive.contains(peer) && speed.isBetterThan(own);
        }
    }

    private static final class Attempts {
        final BackOff backOff = new BackOff(RETRY_TICKS);
        int count;
    }

    private final NodeId self;
    private final Supplier<Optional<ClientPortHealth>> ports;
    private final Executor logThread;
    private final Map<GroupName, Attempts> handOvers = new HashMap<>();
    private final BackOff leadership = new BackOff(RETRY_TICKS);
    private Set<NodeId> slowPeers = Set.of();

    ReplacementPolicy(NodeId self, Supplier<Optional<ClientPortHealth>> ports, Executor logThread) {
        this.self = self;
        this.ports = ports;
        this.logThread = logThread;
    }

    void apply(long tick, List<DiskUser> users, List<WatchedReplica> replicas, Disks disks) {
        updateSlowPeers(disks);
        // A controller leader on a slow disk would delay the hand-overs and in-sync changes.
        for (DiskUser user : users) {
            if (leadership.hasElapsed(tick)
                    && isMajority(user.quorum(), disks::isBetter)
                    && user.resignLeadership()) {
                leadership.start(tick);
            }
        }
        handOvers.keySet().retainAll(replicas.stream().map(WatchedReplica::group).toList());
        for (WatchedReplica replica : replicas) {
            replica.setSlowPeers(slowPeers);
            GroupName group = replica.group();
            if (isUnreachable(group, self)) {
                replace(
                        tick,
                        replica,
                        MasterFault.PORT_UNREACHABLE,
                        peer -> isReachable(group, peer));
            } else if (!disks.own().isNormal()) {
                replace(
                        tick,
                        replica,
                        MasterFault.SLOW_DISK,
                        peer -> disks.isBetter(peer) && !isUnreachable(group, peer));
            }
        }
    }

    /** Returns whether a stalled node may withdraw, because other nodes can take over its roles. */
    static boolean canWithdraw(List<DiskUser> users, Set<NodeId> responsive) {
        return users.stream().anyMatch(user -> !Collections.disjoint(user.successors(), responsive))
                && users.stream()
                        .map(DiskUser::quorum)
                        .allMatch(quorum ->
                                quorum.isEmpty() || isMajority(quorum, responsive::contains));
    }

    private static boolean isMajority(Set<NodeId> quorum, Predicate<NodeId> counts) {
        return quorum.stream().filter(counts).count() > quorum.size() / 2;
    }

    /** A peer stays slow until it has recovered, or until this node's disk is slow too. */
    private void updateSlowPeers(Disks disks) {
        Set<NodeId> next = new HashSet<>();
        disks.peers()
                .forEach((peer, speed) -> {
                    boolean stays =
                            slowPeers.contains(peer) && !speed.isNormal() && disks.own().isNormal();
                    if (stays || disks.own().isBetterThan(speed)) {
                        next.add(peer);
                    }
                });
        slowPeers = Set.copyOf(next);
    }

    private void replace(
            long tick, WatchedReplica replica, MasterFault fault, Predicate<NodeId> isBetter) {
        GroupName group = replica.group();
        Attempts attempts = handOvers.computeIfAbsent(group, _ -> new Attempts());
        List<NodeId> candidates =
                new ArrayList<>(replica.successors().stream().filter(isBetter).sorted().toList());
        if (candidates.isEmpty() || !attempts.backOff.hasElapsed(tick)) {
            return;
        }
        attempts.backOff.start(tick);
        // Each attempt prefers another candidate, in case one cannot take over.
        Collections.rotate(candidates, attempts.count++);
        replica.resign(candidates, fault);
        logThread.execute(() ->
                LOG.warn(
                        "Group {}: this master is failing ({}), and requests a hand-over to"
                                + " one of {}",
                        group,
                        fault,
                        candidates));
    }

    private boolean isUnreachable(GroupName group, NodeId node) {
        return ports.get().filter(health -> health.isUnreachable(group, node)).isPresent();
    }

    private boolean isReachable(GroupName group, NodeId node) {
        return ports.get().filter(health -> health.isReachable(group, node)).isPresent();
    }
}
