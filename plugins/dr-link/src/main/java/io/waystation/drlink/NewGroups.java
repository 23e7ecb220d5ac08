package io.waystation.drlink;

import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;

/**
 * Makes this site the primary of broker groups that are created while the other site is lost. Also
 * registers the existing groups with the witness. Thread-safe; methods block.
 */
final class NewGroups {
    private static final Logger LOG = LoggerFactory.getLogger(NewGroups.class);
    private static final int LEASES_PER_REGISTRATION = 3;

    private final LinkContext context;
    private final long proposedLogId = new SecureRandom().nextLong();
    private volatile long nextRegistrationNs = System.nanoTime();

    NewGroups(LinkContext context) {
        this.context = context;
    }

    /**
     * Makes this site the primary of a new, empty broker group while the other site is lost, by
     * starting the group's first site epoch. Does nothing if the other site is known to have the
     * group.
     */
    void claimIfSurvivor(SiteStatus own) {
        LinkOptions options = context.options();
        if (!own.isMaster()
                || own.committed().position() > 0
                || (own.role() == SiteRole.UNLINKED && options.witness() == null)
                || context.lastKnownPeer().isPresent()
                || context.topology().unreachableNs(options.peerSite())
                        <= options.limits().leaseNs()
                || !isPrimaryOfAllLinkedGroups()
                || (options.witness() == null && !isOtherSiteDeclaredLost())) {
            return;
        }
        Check.input(
                logId() == proposedLogId,
                "The witness knows another log of group %s. Start site %s, or if it is lost, run"
                        + " %s",
                context.name(),
                options.peerSite(),
                Advice.failover(options.site(), context.name()));
        Workers.await(
                context.group()
                        .authority()
                        .promote(new SiteAuthority.Promotion(0, proposedLogId, 1, 0)));
        LOG.info(
                "Site {} is the primary of the new group {}, because site {} is unreachable",
                options.site(),
                context.name(),
                options.peerSite());
    }

    /**
     * Returns whether this site is the primary of every group that is mirrored between the sites,
     * and at least one such group exists. A group counts as mirrored (linked) once its first site
     * epoch has started.
     */
    boolean isPrimaryOfAllLinkedGroups() {
        List<ReplicaView> linked = linkedGroupsAt(context.options().site());
        return !linked.isEmpty() && linked.stream().allMatch(ReplicaView::isPrimary);
    }

    /**
     * Returns whether every group that is mirrored between the sites has failed over to this site,
     * and the other site has not rejoined since. If no witness arbitrates between the sites, this
     * site may become the primary of a new group only in that case. It is not enough that the other
     * site is unreachable: it may still be running behind a network partition, and could create the
     * same group and become its primary too.
     */
    private boolean isOtherSiteDeclaredLost() {
        List<SiteEpoch> own = epochsAt(context.options().site());
        return own.stream().allMatch(epoch -> epoch.forkPosition() < epoch.position())
                && Collections.disjoint(own, epochsAt(context.options().peerSite()))
                && own.stream()
                        .noneMatch(
                                new FollowedEpochs(context.options(), context.topology())
                                        ::contains);
    }

    private List<SiteEpoch> epochsAt(String site) {
        return linkedGroupsAt(site).stream().map(replica -> replica.status().epoch()).toList();
    }

    private List<ReplicaView> linkedGroupsAt(String site) {
        Topology topology = context.topology();
        return topology.groups().stream()
                .flatMap(group -> topology.lastKnown(site, group).stream())
                .filter(replica -> replica.status().epoch().isLinked())
                .toList();
    }

    /**
     * Returns the log id for a group that has no site epoch yet: the id that the witness has
     * recorded for the group, or otherwise a new one.
     */
    long logId() {
        return context.topology()
                .witness()
                .map(witness -> witness.assignLog(context.name(), proposedLogId, false))
                .orElse(proposedLogId);
    }

    /**
     * Periodically sends the group's log id from the primary to the witness, whose disk may have
     * been replaced.
     */
    void register(SiteStatus own) {
        long nowNs = System.nanoTime();
        if (own.role() != SiteRole.PRIMARY
                || !own.isMaster()
                || nowNs - nextRegistrationNs < 0
                || context.topology().failure(LinkOptions.WITNESS).isPresent()) {
            return;
        }
        nextRegistrationNs = nowNs + LEASES_PER_REGISTRATION * context.options().limits().leaseNs();
        try {
            context.topology()
                    .witness()
                    .ifPresent(witness ->
                            witness.assignLog(context.name(), own.epoch().logId(), true));
        } catch (WaystationException e) {
            // The registration is repeated.
            LOG.debug("The witness did not record the log of group {}", context.name(), e);
        }
    }
}
