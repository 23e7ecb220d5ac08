package io.waystation.drlink.protocol;

import io.waystation.internal.site.MirrorSeed;
import io.waystation.internal.site.SeedingProgress;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A node's status report for one of its replicas.
 *
 * @param status the replica's status, or null while the replica is closed
 * @param lagMs the age of the oldest record that the mirror lacks, or -1 unless this replica is the
 *     primary site's master
 * @param leaseLeftNs the remaining time of the site lease that this replica holds, or 0
 * @param problem a description of the link's current failure, or empty if there is none
 * @param seeding the progress of the replica's current or last snapshot download
 * @param mode the mode of the link, if this replica is the primary site's master
 * @param failureDetectionMs the {@code cluster.failureDetectionMs} of the replica's site
 * @param externalAddress the replica's {@code host:port} for external clients, or empty
 */
public record GroupReport(
        GroupName name,
        List<NodeId> members,
        @Nullable SiteStatus status,
        MirrorSeed.Progress seed,
        long lagMs,
        long leaseLeftNs,
        Text problem,
        SeedingProgress seeding,
        ModeReport mode,
        int failureDetectionMs,
        String externalAddress) {}
