package io.waystation.broker.replica.verify;

import io.waystation.broker.replica.verify.DigestMessage.Response;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides, once per verification round, whether a damaged replica keeps serving, hands over
 * mastership or leaves the group to be rebuilt. Unlike a replica whose log has diverged, a damaged
 * replica is still useful: it may have the only copy of data that is damaged elsewhere, and writes
 * may need it for their quorum. Not thread-safe.
 */
final class DamagePolicy {
    private static final int HAND_OVER_ROUNDS = 20;

    /**
     * The number of mastership handovers after which a damaged master hands over less often. This
     * limits repeated handovers when every replica has the same damage.
     */
    private static final int QUICK_HAND_OVERS_MAX = 6;

    private static final int SLOW_HAND_OVER_ROUNDS = 1_200;

    /**
     * The number of verification rounds that a damaged replica waits before it leaves the group.
     * This is long enough to detect that another damaged replica has just left.
     */
    private static final int LEAVE_ROUNDS = 3;

    private final NodeId self;
    private final PeerHealth health;
    private final Map<NodeId, Response> responses = new TreeMap<>();
    private long failedReadsSeen;
    private int handOvers;
    private int roundsUntilHandOver;
    private int roundsReadyToLeave;

    /** The action that a damaged replica takes after a verification round. */
    sealed interface Step {}

    /** The damaged replica stays in the group and keeps serving. */
    record Stay() implements Step {}

    /** The damaged master hands mastership over to another in-sync replica. */
    record HandOver(NodeId successor) implements Step {}

    /** The damaged replica leaves the group, so that its store can be rebuilt. */
    record Leave() implements Step {}

    DamagePolicy(NodeId self, PeerHealth health) {
        this.self = self;
        this.health = health;
    }

    void accept(NodeId peer, Response response) {
        responses.put(peer, response);
    }

    /**
     * Ends a verification round and returns the action that this damaged replica must take.
     *
     * @param ownInSync the in-sync set if this replica is master, otherwise empty
     * @param failedReads the store's count of reads that failed because of damage
     */
    Step endRound(Set<NodeId> ownInSync, int minInSync, long failedReads) {
        Set<NodeId> inSync = new TreeSet<>(ownInSync);
        responses.values().forEach(response -> inSync.addAll(response.inSync()));
        List<NodeId> staying =
                responses.entrySet().stream()
                        .filter(peer -> inSync.contains(peer.getKey()))
                        .filter(peer -> !peer.getValue().isDiverged())
                        .map(Map.Entry::getKey)
                        .toList();
        boolean mayLeave =
                ownInSync.isEmpty()
                        && staying.size() >= minInSync
                        && staying.stream().anyMatch(health::isHealthy)
                        && staying.stream().noneMatch(this::leavesFirst);
        responses.clear();
        roundsUntilHandOver = Math.max(0, roundsUntilHandOver - 1);
        roundsReadyToLeave = mayLeave ? roundsReadyToLeave + 1 : 0;
        if (ownInSync.isEmpty()) {
            failedReadsSeen = failedReads;
            return roundsReadyToLeave >= LEAVE_ROUNDS ? new Leave() : new Stay();
        }
        NodeId successor = roundsUntilHandOver > 0 ? null : successor(staying, failedReads);
        if (successor == null) {
            return new Stay();
        }
        failedReadsSeen = failedReads;
        roundsUntilHandOver =
                ++handOvers < QUICK_HAND_OVERS_MAX ? HAND_OVER_ROUNDS : SLOW_HAND_OVER_ROUNDS;
        return new HandOver(successor);
    }

    /**
     * Returns whether a peer must leave the group for its rebuild before this replica does. Damaged
     * slaves leave one at a time, in the order of their ids.
     */
    private boolean leavesFirst(NodeId peer) {
        Response response = responses.get(peer);
        return !health.isHealthy(peer)
                && peer.compareTo(self) < 0
                && response != null
                && !response.isFromMaster();
    }

    /**
     * Returns the peer to hand mastership to, or null. If local reads are failing, even a damaged
     * peer is chosen, because its damage is probably in other data.
     */
    private @Nullable NodeId successor(List<NodeId> staying, long failedReads) {
        NodeId healthy = staying.stream().filter(health::isHealthy).findFirst().orElse(null);
        if (healthy != null || staying.isEmpty() || failedReads == failedReadsSeen) {
            return healthy;
        }
        // Choose the next peer in id order, wrapping around, so that successive handovers try every
        // replica.
        return staying.stream()
                .filter(peer -> peer.compareTo(self) > 0)
                .findFirst()
                .orElse(staying.getFirst());
    }
}
