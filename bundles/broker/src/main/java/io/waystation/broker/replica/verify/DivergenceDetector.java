package io.waystation.broker.replica.verify;

import io.waystation.broker.replica.verify.DigestMessage.Request;
import io.waystation.broker.replica.verify.DigestMessage.Response;
import io.waystation.broker.replica.verify.DigestMessage.State;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Compares newly applied log frames with those of each peer. If they differ, it decides whether the
 * local log is the one that has diverged. Not thread-safe.
 */
final class DivergenceDetector {
    /**
     * The number of verification rounds for which the peers' votes on a differing log frame are
     * collected. It gives every peer at least one full round to vote.
     */
    private static final int DISPUTE_ROUNDS = 2;

    private final GroupStore store;
    private final Map<NodeId, Long> comparedIndexes = new HashMap<>();
    private @Nullable Dispute dispute;
    private int disputeRounds;

    DivergenceDetector(GroupStore store) {
        this.store = store;
    }

    Request request(long id, NodeId peer) {
        if (dispute == null) {
            return new Request(
                    id,
                    State.CONSISTENT,
                    comparedIndexes.getOrDefault(peer, 0L),
                    store.appliedIndex());
        }
        State state = dispute.isContradicted() ? State.DISPUTED : State.CONSISTENT;
        return new Request(id, state, dispute.index() - 1, dispute.index());
    }

    /**
     * Returns whether the last applied frame was compared with the peer's, and none is disputed.
     */
    boolean hasComparedAll(NodeId peer) {
        return dispute == null && comparedIndexes.getOrDefault(peer, -1L) == store.appliedIndex();
    }

    void accept(NodeId peer, Response response) {
        if (dispute == null && !response.isDiverged()) {
            compare(peer, response.digests());
        }
        if (dispute != null) {
            dispute.count(peer, response);
        }
    }

    private void compare(NodeId peer, List<FrameDigest> digests) {
        for (FrameDigest theirs : digests.reversed()) {
            FrameDigest own = FrameDigest.read(store.log(), theirs.index());
            if (own != null && own.contradicts(theirs)) {
                dispute(own.index());
                return;
            }
            comparedIndexes.put(peer, theirs.index());
        }
    }

    /**
     * Starts comparing one log frame with all peers, unless such a comparison is already in
     * progress.
     */
    void dispute(long index) {
        if (dispute == null && index <= store.appliedIndex()) {
            FrameDigest own = FrameDigest.read(store.log(), index);
            dispute = own == null ? null : new Dispute(own);
            disputeRounds = 0;
        }
    }

    /**
     * Ends a verification round. Returns the index of a local log frame if the comparison with the
     * peers has shown it to be wrong, and otherwise an empty value.
     */
    OptionalLong endRound() {
        Dispute ended = dispute;
        if (ended == null || ++disputeRounds < DISPUTE_ROUNDS) {
            return OptionalLong.empty();
        }
        dispute = null;
        return ended.isLost(store.appliedPosition())
                ? OptionalLong.of(ended.index())
                : OptionalLong.empty();
    }
}
