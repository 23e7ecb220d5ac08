package io.waystation.drlink;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.Vote;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.site.DisasterRecovery;
import io.waystation.spi.site.SiteEpoch;
import io.waystation.spi.site.SiteRole;
import io.waystation.spi.site.SiteStatus;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Promotes a mirror without the primary's consent; runs on the mirror's master. */
record Failover(LinkContext context) {

    /** Longer than a lease. */
    private static final long TIMEOUT_MS = 20_000;

    /** Promotes on an operator's order, whatever is lost. */
    DisasterRecovery.Transition run() {
        context.topology().refresh();
        SiteStatus own = context.status();
        String site = context.options().site();
        Check.input(
                (own.role() == SiteRole.MIRROR || own.role() == SiteRole.PRIMARY)
                        && own.epoch().isLinked(),
                "Site %s has no usable copy of group %s; see 'waystation dr status'",
                site,
                context.name());
        Check.input(
                context.peer()
                        .filter(
                                peer ->
                                        peer.isPrimary()
                                                && peer.status().epoch().logId()
                                                        == own.epoch().logId())
                        .isEmpty(),
                "The primary of group %s is running at site %s. Use 'waystation dr switchover',"
                        + " which loses nothing, or stop that site first",
                context.name(),
                context.options().peerSite());
        SiteEpoch epoch = context.workers().retry(TIMEOUT_MS, this::advance);
        return new DisasterRecovery.Transition(
                context.name(), site, epoch.number(), true, epoch.forkPosition(), Map.of());
    }

    /** Fails with {@code RETRY} until this site accepts writes. */
    private synchronized SiteEpoch advance() {
        SiteStatus own = context.status();
        if (own.role() != SiteRole.PRIMARY) {
            Vote vote = revoke(own.epoch(), Ballot.ANY_LOSS);
            if (vote != Vote.ACCEPTED) {
                throw refused(vote);
            }
            promote(own);
            own = context.status();
        }
        if (!own.obstacle().isEmpty()) {
            throw new WaystationException(
                    Category.RETRY,
                    "Group " + context.name() + " is promoted, but " + own.obstacle());
        }
        return own.epoch();
    }

    /**
     * Promotes if the voters confirm that the lease has expired and the loss is within the limit.
     */
    synchronized void promoteIfPrimaryIsLost() {
        SiteStatus own = context.status();
        if (context.options().witness() == null
                || !own.isMaster()
                || own.role() != SiteRole.MIRROR) {
            return;
        }
        // An expired lease proves nothing about a primary that writes without one.
        boolean isLeased =
                context.lastKnownPeer()
                        .filter(
                                peer ->
                                        peer.isPrimary()
                                                && peer.node().hasWitness()
                                                && peer.status().epoch().equals(own.epoch()))
                        .isPresent();
        if (!isLeased
                || context.peer().filter(peer -> peer.status().obstacle().isEmpty()).isPresent()) {
            return;
        }
        Vote vote =
                revoke(
                        own.epoch(),
                        own.committed().bytes() + context.options().limits().lagBytesMax());
        if (vote == Vote.ACCEPTED) {
            promote(own);
        } else if (vote != Vote.LEASED) {
            throw refused(vote);
        }
    }

    private Vote revoke(SiteEpoch epoch, long bytes) {
        return context.topology()
                .quorum(context.options().site())
                .map(quorum -> Workers.await(quorum.revoke(epoch.logId(), epoch.number(), bytes)))
                .orElse(Vote.ACCEPTED);
    }

    private void promote(SiteStatus own) {
        Workers.await(context.group().authority().promote(own.epoch().number()));
        SiteEpoch epoch = context.status().epoch();
        String message =
                "Site %s took over group %s in epoch %s. What site %s wrote after position %s is quarantined there when it returns."
                        .formatted(
                                epoch.primary(),
                                context.name(),
                                epoch.number(),
                                own.epoch().primary(),
                                epoch.forkPosition());
        context.group()
                .alarms()
                .raise(
                        new ReplicaAlarm("DR_FAILOVER", epoch.primary(), epoch.number(), message),
                        TimeUnit.HOURS.toMillis(1));
    }

    private WaystationException refused(Vote vote) {
        return new WaystationException(
                Category.RETRY,
                "Group " + context.name() + " cannot fail over: " + vote.explanation());
    }
}
