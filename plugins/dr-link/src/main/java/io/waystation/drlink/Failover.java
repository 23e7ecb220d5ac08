package io.waystation.drlink;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.SiteQuorum;
import io.waystation.drlink.lease.Vote;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.text.Text;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Promotes this site to primary without the other site's cooperation. Runs on this site's master.
 * Thread-safe.
 */
final class Failover {
    /** The timeout of a manual failover, which is longer than a site lease. */
    private static final long TIMEOUT_MS = 20_000;

    private final LinkContext context;
    private final PrimaryMonitor primary;
    private final Seeding seeding;
    private final NewGroups newGroups;
    private final TakeoverPolicy policy;

    /**
     * The site epoch number chosen for the current failover. Retries reuse it, because an earlier
     * attempt may already have sent it to the voters.
     */
    private volatile int chosenEpoch;

    Failover(LinkContext context, PrimaryMonitor primary, Seeding seeding, NewGroups newGroups) {
        this.context = context;
        this.primary = primary;
        this.seeding = seeding;
        this.newGroups = newGroups;
        this.policy = new TakeoverPolicy(context);
    }

    /**
     * Promotes this site at an operator's request, regardless of data loss. Returns once the site
     * accepts writes.
     */
    DisasterRecovery.Transition run() {
        context.topology().refresh();
        SiteStatus own = context.status();
        if (!own.obstacle().isEmpty()) {
            requirePromotable(own);
        }
        chosenEpoch = 0;
        SiteEpoch epoch = context.workers().retry(TIMEOUT_MS, () -> advance(own.epoch()));
        return new DisasterRecovery.Transition(
                context.name(),
                context.options().site(),
                epoch.number(),
                !epoch.equals(own.epoch()),
                epoch.forkPosition(),
                Map.of());
    }

    private void requirePromotable(SiteStatus own) {
        long end = own.committed().position();
        // A mirror that has not yet received its first snapshot also counts as empty. Its log holds
        // only one record, which marks the log as stale (to be replaced by a snapshot).
        boolean isEmpty =
                end == 0
                        || (own.role() == SiteRole.STALE
                                && context.group().source().pointAtOrBefore(end - 1).isEmpty());
        Check.input(
                !isEmpty
                        || (end == 0
                                && context.peer().isEmpty()
                                && (own.role() == SiteRole.UNLINKED
                                        || newGroups.isPrimaryOfAllLinkedGroups())),
                "Site %s has no usable copy of group %s: its log is empty. Start site %s, or"
                        + " restore a backup",
                context.options().site(),
                context.name(),
                context.options().peerSite());
        Check.input(
                context.peer().filter(peer -> outranks(peer, own)).isEmpty(),
                Text.of(
                        "FAILOVER_PRIMARY_RUNNING",
                        "The primary of group {0} is running at site {1}. Use 'waystation dr"
                                + " switchover', which loses nothing, or stop that site first",
                        context.name(),
                        context.options().peerSite()));
    }

    private static boolean outranks(ReplicaView peer, SiteStatus own) {
        return own.epoch().isLinked()
                ? peer.isPrimary() && peer.status().epoch().logId() == own.epoch().logId()
                : peer.isPrimary() || peer.isWritable();
    }

    /**
     * Performs one attempt of the failover. Fails with {@code RETRY} until this site accepts
     * writes.
     */
    private synchronized SiteEpoch advance(SiteEpoch initial) {
        SiteStatus own = context.status();
        if (own.role() == SiteRole.PRIMARY && context.options().witness() != null) {
            // A restarted primary normally waits for a status report from the other site before it
            // accepts writes. Skip that wait, because the site lease already guarantees that at
            // most one site accepts writes.
            context.group().authority().observe(own.epoch().number(), "", "", "");
        }
        if (own.role() == SiteRole.STALE) {
            seeding.preempt(() -> takeOver(context.status()));
        } else if (needsNewEpoch(own, initial)) {
            takeOver(own);
        }
        own = context.status();
        if (!own.isMaster() || !own.obstacle().isEmpty()) {
            throw new WaystationException(
                    Category.RETRY,
                    "Group %s does not accept writes at site %s: %s"
                            .formatted(
                                    context.name(),
                                    context.options().site(),
                                    own.isMaster() ? own.obstacle() : "its master has changed"));
        }
        Workers.await(context.group().authority().awaitWritable());
        return own.epoch();
    }

    private boolean needsNewEpoch(SiteStatus own, SiteEpoch initial) {
        if (own.obstacle().isEmpty()) {
            return false;
        }
        if (own.role() != SiteRole.PRIMARY) {
            return true;
        }
        return context.options().witness() != null
                ? primary.hasEnded(own.epoch())
                : own.epoch().equals(initial) && context.peer().isEmpty();
    }

    private void takeOver(SiteStatus own) {
        long logId =
                own.epoch().isLinked()
                        ? own.epoch().logId()
                        : context.lastKnownPeer()
                                .map(peer -> peer.status().epoch())
                                .filter(SiteEpoch::isLinked)
                                .map(SiteEpoch::logId)
                                .orElseGet(newGroups::logId);
        int next = nextEpoch(own, logId);
        Vote vote =
                revoke(new Ballot(Ballot.Motion.REVOKE, logId, next - 1, Ballot.ANY_LOSS))
                        .orElse(Vote.ACCEPTED);
        if (vote != Vote.ACCEPTED) {
            throw policy.refused(vote.explanation());
        }
        promote(own, logId, next);
    }

    /**
     * Returns the site epoch number for this failover. If this site is the mirror in the latest
     * known epoch, the result is the next number, because only the mirror can start that epoch.
     *
     * <p>Otherwise the other site may have been promoted without this site's knowledge, so at least
     * one number is skipped. In that case one site picks only odd numbers and the other only even
     * numbers, so they never start the same epoch.
     */
    private int nextEpoch(SiteStatus own, long logId) {
        int latest =
                Math.max(
                        own.epoch().number(),
                        peerStatus(logId).map(peer -> peer.epoch().number()).orElse(0));
        SiteQuorum quorum = context.topology().quorum(context.options().site()).orElse(null);
        while (quorum != null && Workers.await(quorum.hasSeenEpochAfter(logId, latest))) {
            latest++;
        }
        if (own.role() == SiteRole.MIRROR && latest == own.epoch().number()) {
            return latest + 1;
        }
        if (chosenEpoch <= latest) {
            int parity =
                    context.options().site().compareTo(context.options().peerSite()) < 0 ? 1 : 0;
            chosenEpoch = latest + 2 + (latest + parity) % 2;
        }
        return chosenEpoch;
    }

    private Optional<SiteStatus> peerStatus(long logId) {
        return context.lastKnownPeer()
                .map(ReplicaView::status)
                .filter(peer -> peer.epoch().logId() == logId);
    }

    /**
     * Promotes this site automatically if the voters confirm that the primary's lease has expired
     * and that the possible data loss is within the limit. A synchronous group must lose nothing.
     */
    synchronized void promoteIfPrimaryIsLost() {
        SiteStatus own = context.status();
        Vote vote = policy.revocation(own).flatMap(this::revoke).orElse(Vote.LEASED);
        if (vote == Vote.ACCEPTED) {
            if (policy.isEnabled()) {
                promote(own, own.epoch().logId(), own.epoch().number() + 1);
            }
        } else if (vote == Vote.LOSS_UNBOUNDED || vote == Vote.MAY_LOSE_WRITES) {
            throw policy.needsOperator(vote.explanation());
        } else if (vote != Vote.LEASED) {
            throw policy.refused(vote.explanation());
        }
    }

    /** Returns the voters' decision, or empty if there is no witness. */
    private Optional<Vote> revoke(Ballot ballot) {
        return context.topology()
                .quorum(context.options().site())
                .map(quorum -> Workers.await(quorum.revoke(ballot)));
    }

    private void promote(SiteStatus own, long logId, int nextEpoch) {
        long knownPosition = peerStatus(logId).map(peer -> peer.committed().position()).orElse(0L);
        Workers.await(
                context.group()
                        .authority()
                        .promote(
                                new SiteAuthority.Promotion(
                                        own.epoch().number(), logId, nextEpoch, knownPosition)));
        SiteEpoch epoch = context.status().epoch();
        String message =
                "Site %s took over group %s in epoch %s. It keeps its log up to position %s. What only site %s has is quarantined there when it returns."
                        .formatted(
                                epoch.primary(),
                                context.name(),
                                epoch.number(),
                                epoch.forkPosition(),
                                context.options().peerSite());
        context.group()
                .alarms()
                .raise(
                        new ReplicaAlarm("DR_FAILOVER", epoch.primary(), epoch.number(), message),
                        TimeUnit.HOURS.toMillis(1));
    }
}
