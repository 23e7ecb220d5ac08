package io.waystation.drlink.protocol;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.site.MirrorSeed;
import io.waystation.spi.site.SiteStatus;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * What a node reports about one of its replicas.
 *
 * @param status null while the replica is closed
 * @param lagMs on a primary's master, the age of the oldest record that the mirror lacks; else -1
 * @param leaseLeftNs the remaining time of the site lease that this replica holds; else 0
 * @param problem what keeps the link from working; empty if nothing does
 */
public record GroupReport(
        GroupName name,
        List<NodeId> members,
        @Nullable SiteStatus status,
        MirrorSeed.Progress seed,
        long lagMs,
        long leaseLeftNs,
        String problem) {}
