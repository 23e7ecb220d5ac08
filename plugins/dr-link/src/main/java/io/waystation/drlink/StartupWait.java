package io.waystation.drlink;

import io.waystation.drlink.lease.Ballot;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;

import java.util.List;

/**
 * Applies a primary's wait for the other site to the whole site instead of each node, as
 * docs/design/sites.md#a-primary-that-was-down describes. An operator fails over only from a site
 * that is down. A node therefore need not wait if its site has kept running, and must wait if its
 * site was down although the node was not. Not thread-safe.
 */
final class StartupWait {
    /** How long a site may be without a master before it counts as down. It covers an election. */
    private static final long MASTERLESS_NS_MAX = 2 * Ballot.LEASE_NS_MAX;

    private final LinkContext context;
    private long masterSeenNs = System.nanoTime();
    private long steppedNs = masterSeenNs;

    /** When this node started, or continued after a freeze. */
    private long runningSinceNs = masterSeenNs - MASTERLESS_NS_MAX;

    StartupWait(LinkContext context) {
        this.context = context;
    }

    void step(SiteStatus own) {
        long nowNs = System.nanoTime();
        if (nowNs - steppedNs > MASTERLESS_NS_MAX) {
            runningSinceNs = nowNs;
        }
        steppedNs = nowNs;
        List<ReplicaView> others =
                context.topology().replicas(context.options().site(), context.name()).stream()
                        .filter(replica -> replica.isRecent() && replica.isOpen())
                        .filter(replica -> !replica.node().node().equals(context.options().node()))
                        .toList();
        if (own.isMaster() || others.stream().anyMatch(replica -> replica.status().isMaster())) {
            masterSeenNs = nowNs;
        }
        if (context.peer().isPresent()) {
            return;
        }
        if (nowNs - masterSeenNs > MASTERLESS_NS_MAX + TakeoverPolicy.electionDelayNs(others)) {
            context.group().authority().awaitOtherSite();
        } else if (own.isAwaitingOtherSite()
                && (others.stream().anyMatch(replica -> serves(replica, own))
                        || isNewGroupOfRunningSite(own))) {
            // Epoch 0 ends the wait, and says nothing about the other site.
            context.group().authority().observe(0, "", "", "");
        }
    }

    /**
     * Returns false for a report from before a freeze, which says nothing about a failover since.
     */
    boolean isCurrent(ReplicaView report) {
        return report.requestedNs() - runningSinceNs >= 0;
    }

    private static boolean serves(ReplicaView replica, SiteStatus own) {
        return replica.isWritable() && replica.status().epoch().equals(own.epoch());
    }

    /** With a witness, {@link NewGroups#claimIfSurvivor} decides instead. */
    private boolean isNewGroupOfRunningSite(SiteStatus own) {
        LinkOptions options = context.options();
        if (options.witness() != null
                || own.role() != SiteRole.UNLINKED
                || own.committed().position() > 0
                || context.topology().unreachableNs(options.peerSite())
                        <= options.limits().leaseNs()
                || context.lastKnownPeer().isPresent()) {
            return false;
        }
        return context.topology().groups().stream()
                .flatMap(group -> context.topology().master(options.site(), group).stream())
                .anyMatch(master -> master.isPrimary() && master.isWritable());
    }
}
