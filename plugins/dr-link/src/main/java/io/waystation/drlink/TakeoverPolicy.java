package io.waystation.drlink;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.Vote;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a mirror's master attempts an automatic failover, and which loss it accepts. The
 * voters decide whether the attempt succeeds. Not thread-safe.
 */
final class TakeoverPolicy {
    /**
     * How long a primary site that still responds may refuse writes before the mirror takes over.
     * It covers an election within that site, however short the lease is. It also lets a returning
     * primary renew its lease: otherwise a lagging mirror would take over as soon as its lag fell
     * within the limit, and the records not yet fetched would be lost.
     */
    private static final long GRACE_NS = Ballot.LEASE_NS_MAX;

    private final LinkContext context;
    private boolean wasResponding;
    private long graceFromNs;

    TakeoverPolicy(LinkContext context) {
        this.context = context;
    }

    /**
     * Returns the revocation to request now, or empty if the primary does not seem to be lost. Call
     * it on every control step. Fails with {@code RETRY} if the last reports forbid a takeover.
     */
    Optional<Ballot> revocation(SiteStatus own) {
        LinkOptions options = context.options();
        List<ReplicaView> primaries =
                context.topology().known(options.peerSite(), context.name()).toList();
        if (isInGracePeriod(primaries)
                || !isEnabled()
                || !own.isMaster()
                || own.role() != SiteRole.MIRROR
                || context.lastKnownPeer()
                        .filter(peer ->
                                peer.isPrimary()
                                        && peer.node().hasWitness()
                                        && peer.status().epoch().equals(own.epoch()))
                        .isEmpty()) {
            return Optional.empty();
        }
        // A node without a witness writes without a lease, so an expired lease does not prove that
        // the site has stopped.
        for (ReplicaView replica : primaries) {
            if (!replica.node().hasWitness()) {
                throw needsOperator(
                        Text.of(
                                "FAILOVER_NO_WITNESS",
                                "node {0} had no dr.witness at the last contact",
                                replica.node().node()));
            }
        }
        LossEstimates estimates =
                new LossEstimates(options, context.topology(), context.name(), own.epoch());
        if (!estimates.isSyncExpected(own)) {
            if (!options.acceptsFailoverLoss()) {
                throw needsOperator(
                        Text.of(
                                "FAILOVER_LOSS_NOT_ACCEPTED",
                                "its link is asynchronous, so the mirror may lack acknowledged"
                                        + " messages"));
            }
            return Optional.of(
                    new Ballot(
                            Ballot.Motion.REVOKE,
                            own.epoch().logId(),
                            own.epoch().number(),
                            own.committed().bytes() + options.limits().lagBytesMax()));
        }
        if (estimates.isContradicted(own)) {
            throw needsOperator(Vote.MAY_LOSE_WRITES.explanation());
        }
        return Optional.of(Ballot.revokeWithoutLoss(own.epoch(), own.committed().position()));
    }

    /** Returns whether the current settings allow an automatic failover. */
    boolean isEnabled() {
        LinkOptions options = context.options();
        return options.witness() != null && !options.configuration().isTakeoverSuspended();
    }

    private boolean isInGracePeriod(List<ReplicaView> primaries) {
        long nowNs = System.nanoTime();
        boolean isResponding = primaries.stream().anyMatch(ReplicaView::isRecent);
        boolean isWriting =
                primaries.stream()
                        .anyMatch(replica ->
                                replica.isRecent()
                                        && replica.isWritable()
                                        && replica.status().isMaster());
        if (isWriting || (isResponding && !wasResponding)) {
            graceFromNs = nowNs;
        }
        wasResponding = isResponding;
        return isResponding && nowNs - graceFromNs < GRACE_NS + electionDelayNs(primaries);
    }

    /** Returns how much later than by default the primary site replaces a silent master. */
    static long electionDelayNs(List<ReplicaView> primaries) {
        int extensionMs =
                primaries.stream()
                        .mapToInt(replica ->
                                replica.group().failureDetectionMs()
                                        - NodeTransport.DEFAULT_FAILURE_DETECTION_MS)
                        .max()
                        .orElse(0);
        return TimeUnit.MILLISECONDS.toNanos(extensionMs);
    }

    /** Returns the error for an automatic failover that could lose acknowledged messages. */
    WaystationException needsOperator(Text reason) {
        return refused(
                Text.of(
                        "FAILOVER_NEEDS_OPERATOR",
                        "{0}. If site {1} is lost, accept the loss with {2}",
                        reason,
                        context.options().peerSite(),
                        Advice.failover(context.options().site(), context.name())));
    }

    /** Returns the error for a failover that is refused for the given reason. */
    WaystationException refused(Text reason) {
        return new WaystationException(
                Category.RETRY,
                Text.of(
                        "FAILOVER_REFUSED",
                        "Group {0} cannot fail over: {1}",
                        context.name(),
                        reason));
    }
}
