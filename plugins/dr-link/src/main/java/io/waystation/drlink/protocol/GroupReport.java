package io.waystation.drlink.protocol;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.site.MirrorSeed;
import io.waystation.spi.site.SiteStatus;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A node's report about one of its replicas.
 *
 * @param status the replica's status, or null while it is closed
 * @param lagMs on a primary's master, the age of the oldest record that the mirror lacks; otherwise
 *     -1
 * @param leaseLeftNs the remaining time of the site lease that this replica holds, or 0
 * @param problem the reason why the link is not working, or empty
 */
public record GroupReport(
        GroupName name,
        List<NodeId> members,
        @Nullable SiteStatus status,
        MirrorSeed.Progress seed,
        long lagMs,
        long leaseLeftNs,
        String problem) {}
