package io.waystation.broker.replica.verify;

import io.waystation.broker.replica.verify.DigestMessage.Response;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Collects the peers' digests of one log frame on which the replicas disagree, and decides whether
 * the local frame is the wrong one. Not thread-safe.
 */
final class Dispute {
    private final FrameDigest own;
    private final Map<NodeId, Vote> votes = new HashMap<>();

    private record Vote(FrameDigest digest, long appliedPosition, boolean isMaster) {}

    Dispute(FrameDigest own) {
        this.own = own;
    }

    long index() {
        return own.index();
    }

    /**
     * Records a peer's digest of the disputed log frame as its vote, replacing its previous vote. A
     * peer that has diverged or lacks the frame has no vote.
     */
    void count(NodeId peer, Response response) {
        votes.remove(peer);
        for (FrameDigest digest : response.digests()) {
            if (!response.isDiverged() && digest.index() == own.index()) {
                votes.put(
                        peer,
                        new Vote(digest, response.appliedPosition(), response.isFromMaster()));
            }
        }
    }

    boolean isContradicted() {
        return opponents().findAny().isPresent();
    }

    /**
     * Returns whether the local log is the one that has diverged at the disputed frame. If only one
     * of two logs lacks the frame's record, that log has diverged, regardless of the votes and of
     * which replica is master. Otherwise the majority decides, and the master breaks a tie.
     */
    boolean isLost(long appliedPosition) {
        return opponents()
                .anyMatch(vote ->
                        isDroppedRecord(vote)
                                ? vote.appliedPosition > appliedPosition
                                : outvotes(vote));
    }

    /**
     * Returns whether the disputed frame has a record in only one of the two logs. This happens
     * when a log has missed an offset gap, because it then stores all later records as no-ops.
     * Always returns false in term generation 0, which has no gaps. In that generation, unrelated
     * logs can have the same terms, and the longer one must not win automatically.
     */
    private boolean isDroppedRecord(Vote vote) {
        return own.hasRecord() != vote.digest.hasRecord()
                && own.term().compareTo(Term.of(0, 1, 0)) >= 0;
    }

    private boolean outvotes(Vote vote) {
        long margin = holders(vote.digest) - holders(own) - 1;
        return margin > 0 || (margin == 0 && vote.isMaster);
    }

    private long holders(FrameDigest digest) {
        return votes.values().stream().filter(vote -> vote.digest.equals(digest)).count();
    }

    private Stream<Vote> opponents() {
        return votes.values().stream().filter(vote -> own.contradicts(vote.digest));
    }
}
