package io.waystation.broker.replica.verify;

import io.waystation.broker.replica.Rebuilds;
import io.waystation.broker.replica.verify.DigestMessage.Request;
import io.waystation.broker.replica.verify.DigestMessage.Response;
import io.waystation.broker.replica.verify.DigestMessage.State;
import io.waystation.spi.NodeId;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.replication.Quarantine;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Takes a diverged replica out of its group, quarantines its log from the first diverged frame on,
 * and rebuilds it from the master. Confined to the verifier's executor.
 */
final class DivergenceRepair {
    /**
     * The number of verification rounds to wait for the in-sync set to become stable. A diverged
     * peer that is stopping leaves the set within this time.
     */
    private static final int SETTLING_ROUNDS = 3;

    /**
     * The number of verification rounds after which a damaged replica rejoins its group if there is
     * no healthy replica to copy from.
     */
    private static final int SOURCELESS_ROUNDS_MAX = 20;

    /**
     * The sentinel that replaces the index of the first diverged frame if the replica's files are
     * damaged but its log has not diverged.
     */
    static final long NO_WRONG_FRAME = Long.MAX_VALUE;

    private final NodeId self;
    private final VerifiedReplica local;
    private final MessageLog log;
    private final Quarantine quarantine;
    private final Rebuilds rebuilds;
    private final PeerHealth health;
    private final Map<NodeId, Response> responses = new TreeMap<>();
    private long firstWrongIndex;

    /**
     * The index of the next log frame to compare in the backward search for the first diverged
     * frame; 0 when the search is complete.
     */
    private long searchIndex;

    private int rounds;
    private int sourcelessRounds;
    private int roundsWithoutThisReplica;
    private boolean isQuarantined;
    private volatile boolean isStopped;

    DivergenceRepair(
            VerifiedReplica local,
            MessageLog log,
            long wrongIndex,
            Quarantine quarantine,
            Rebuilds rebuilds,
            PeerHealth health) {
        this.health = health;
        this.self = local.setup().node();
        this.local = local;
        this.log = log;
        this.quarantine = quarantine;
        this.rebuilds = rebuilds;
        firstWrongIndex = wrongIndex;
        searchIndex = wrongIndex == NO_WRONG_FRAME ? 0 : wrongIndex - 1;
        isQuarantined = wrongIndex == NO_WRONG_FRAME;
    }

    Request request(long id) {
        return new Request(
                id,
                firstWrongIndex == NO_WRONG_FRAME ? State.DAMAGED : State.DIVERGED,
                0,
                searchIndex);
    }

    /**
     * Records a peer's response, and returns whether the search for the first diverged log frame
     * needs more digests from that peer.
     */
    boolean accept(NodeId peer, Response response) {
        responses.put(peer, response);
        if (!response.isFromMaster() || searchIndex == 0) {
            return false;
        }
        searchIndex = search(response.digests());
        return searchIndex > 0;
    }

    private long search(List<FrameDigest> digests) {
        for (FrameDigest theirs : digests) {
            FrameDigest own = FrameDigest.read(log, theirs.index());
            if (own == null || (own.hasRecord() && own.equals(theirs))) {
                return 0;
            }
            firstWrongIndex = Math.min(firstWrongIndex, own.index());
        }
        return digests.isEmpty() ? 0 : digests.getLast().index() - 1;
    }

    /**
     * Ends a verification round, and performs the next repair step if the peers' responses allow
     * it.
     */
    void endRound() {
        Map<NodeId, Response> peers = new TreeMap<>(responses);
        responses.clear();
        rounds++;
        NodeId master = find(peers, Response::isFromMaster);
        if (!isStopped) {
            local.control()
                    .withdraw(
                            find(peers, peer -> !peer.isDiverged()),
                            remaining(peers),
                            () -> isStopped = true);
        }
        if (firstWrongIndex == NO_WRONG_FRAME) {
            rebuildDamaged(peers);
        } else if (isStopped && master != null && searchIndex == 0) {
            if (!isQuarantined) {
                long from = Math.max(firstWrongIndex, log.bounds().firstIndex());
                quarantine.keep(local.view().status().term(), log.behind(from - 1));
                isQuarantined = true;
            }
            rebuilds.rebuildStopped(master);
        }
    }

    /**
     * Rebuilds from a healthy in-sync replica, preferably the master. If no healthy source remains,
     * this replica may have the only copy of some messages, and rejoins the group to serve them.
     */
    private void rebuildDamaged(Map<NodeId, Response> peers) {
        Set<NodeId> sources = new TreeSet<>();
        peers.values().forEach(response -> sources.addAll(response.inSync()));
        sources.removeIf(node -> !peers.containsKey(node) || !health.isHealthy(node));
        NodeId master = find(peers, Response::isFromMaster);
        sourcelessRounds = sources.isEmpty() ? sourcelessRounds + 1 : 0;
        // Count the consecutive rounds in which this replica is stopped and a healthy peer is in
        // sync. Several such rounds prove that the group has a quorum without this replica.
        roundsWithoutThisReplica =
                isStopped && !sources.isEmpty() ? roundsWithoutThisReplica + 1 : 0;
        if (sourcelessRounds == SOURCELESS_ROUNDS_MAX) {
            rebuilds.abandon();
        } else if (roundsWithoutThisReplica >= SETTLING_ROUNDS) {
            rebuilds.rebuildDamaged(
                    master != null && sources.contains(master)
                            ? master
                            : sources.iterator().next());
        }
    }

    /**
     * Returns the in-sync peers that will still count toward the quorum after this replica has
     * stopped. Diverged replicas stop in the order of their ids.
     */
    private Set<NodeId> remaining(Map<NodeId, Response> peers) {
        Set<NodeId> remaining = new TreeSet<>();
        peers.forEach((node, response) -> {
            boolean stopsLater = rounds > SETTLING_ROUNDS && node.compareTo(self) > 0;
            boolean isInSync =
                    peers.values().stream().anyMatch(peer -> peer.inSync().contains(node));
            if (isInSync && response.hasMaster() && (!response.isDiverged() || stopsLater)) {
                remaining.add(node);
            }
        });
        return remaining;
    }

    private static @Nullable NodeId find(
            Map<NodeId, Response> peers, Predicate<Response> condition) {
        return peers.entrySet().stream()
                .filter(peer -> condition.test(peer.getValue()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }
}
