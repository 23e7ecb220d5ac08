package io.waystation.drlink;

import io.waystation.drlink.protocol.GroupReport;
import io.waystation.drlink.protocol.NodeReport;
import io.waystation.drlink.protocol.RemoteNode;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.Check;
import io.waystation.spi.cluster.FeatureLevel;

import java.util.Objects;

/**
 * The latest status report about one replica, as polled from its node.
 *
 * @param isReachable whether the node responded to the latest poll
 * @param requestedNs when the report was requested, on the monotonic clock
 */
record ReplicaView(
        RemoteNode remote,
        NodeReport node,
        GroupReport group,
        boolean isReachable,
        long requestedNs) {
    /**
     * Returns whether the report still describes the replica. A node behind a silent link counts as
     * reachable for much longer, until its poll times out.
     */
    boolean isRecent() {
        return isReachable && Topology.isRecent(requestedNs);
    }

    boolean isOpen() {
        return group.status() != null;
    }

    /** Returns the replica's disaster-recovery status. The replica must be open. */
    SiteStatus status() {
        return Objects.requireNonNull(group.status());
    }

    boolean isPrimary() {
        return isOpen() && status().role() == SiteRole.PRIMARY;
    }

    /** Returns whether the replica would accept writes as the master of its site. */
    boolean isWritable() {
        return isOpen() && status().obstacle().isEmpty();
    }

    /**
     * Returns whether the replica is a mirror in the given epoch and has not diverged, so that its
     * lag can be computed.
     */
    boolean hasPrefixOf(SiteEpoch epoch) {
        return mirrors(epoch) && !group.problem().toString().startsWith(MirrorFetcher.DIVERGED);
    }

    /** Returns whether the replica is a mirror in this epoch. */
    boolean mirrors(SiteEpoch epoch) {
        return isOpen() && status().role() == SiteRole.MIRROR && status().epoch().equals(epoch);
    }

    /** Refuses an open replica whose site has not been finalized with the last release. */
    void requireSupported() {
        Check.input(
                status().featureLevel() >= FeatureLevel.BASE.number(),
                "Site %s is still at feature level %s, and is not mirrored. %s",
                node().site(),
                status().featureLevel(),
                FeatureLevel.WAYS_FORWARD);
    }
}
