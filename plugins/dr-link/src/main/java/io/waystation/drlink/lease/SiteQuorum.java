package io.waystation.drlink.lease;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The voters that grant and revoke one primary's site lease. Thread-safe and non-blocking.
 *
 * @param mirrorNodes all nodes of the mirror site
 */
public record SiteQuorum(Member witness, List<Member> mirrorNodes) {
    /** A connection to a voter. */
    @FunctionalInterface
    public interface Member {
        /**
         * Sends a ballot. The future always completes normally, with {@code UNREACHABLE} if the
         * request fails.
         */
        CompletableFuture<Vote> requestVote(Ballot ballot);
    }

    /**
     * Requests a site lease from the witness and from the mirror site's nodes. The callback
     * receives two votes: the witness's, and the majority vote of the mirror site. The lease is
     * granted if either accepts.
     */
    void grant(Ballot ballot, Consumer<Vote> votes) {
        var unusedWitness = witness.requestVote(ballot).thenAccept(votes);
        var unusedMirror = majority(ballot).thenAccept(votes);
    }

    /**
     * Requests that the voters revoke a site epoch. The mirror may be promoted if the result is
     * {@code ACCEPTED}. A dry-run ballot is sent first, so that a failure of just the witness or
     * just the inter-site link revokes nothing.
     */
    public CompletableFuture<Vote> revoke(Ballot revoke) {
        return majority(revoke.as(Ballot.Motion.PROBE))
                .thenCompose(vote -> ifAccepted(vote, witness, revoke))
                .thenCompose(vote -> ifAccepted(vote, this::majority, revoke));
    }

    /** Returns whether the witness or the mirror site has seen a later epoch. Changes no state. */
    public CompletableFuture<Boolean> hasSeenEpochAfter(long logId, int epoch) {
        Ballot probe = new Ballot(Ballot.Motion.PROBE, logId, epoch, Ballot.ANY_LOSS);
        return witness.requestVote(probe)
                .thenCombine(
                        majority(probe),
                        (first, second) -> first == Vote.EPOCH_ENDED || second == Vote.EPOCH_ENDED);
    }

    private static CompletableFuture<Vote> ifAccepted(Vote vote, Member next, Ballot ballot) {
        return vote == Vote.ACCEPTED
                ? next.requestVote(ballot)
                : CompletableFuture.completedFuture(vote);
    }

    private CompletableFuture<Vote> majority(Ballot ballot) {
        CompletableFuture<Vote> result = new CompletableFuture<>();
        AtomicInteger accepted = new AtomicInteger();
        AtomicInteger refused = new AtomicInteger();
        int needed = mirrorNodes.size() / 2 + 1;
        for (Member node : mirrorNodes) {
            var _ =
                    node.requestVote(ballot)
                            .thenAccept(vote -> {
                                boolean decides =
                                        vote == Vote.ACCEPTED
                                                ? accepted.incrementAndGet() >= needed
                                                : refused.incrementAndGet()
                                                        > mirrorNodes.size() - needed;
                                if (decides) {
                                    result.complete(vote);
                                }
                            });
        }
        return result;
    }
}
