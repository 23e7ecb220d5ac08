package io.waystation.spi.store;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

/**
 * The source of a backup.
 *
 * @param strategy the group's replication strategy
 * @param timeMs the start time, in epoch ms
 * @param isConfirmed whether the replica had applied everything that its master had committed. If
 *     not, the backup also holds the frames of the log that the replica had not applied
 */
public record BackupOrigin(
        NodeId node, GroupName group, String strategy, long timeMs, boolean isConfirmed) {

    /** Creates the origin of a confirmed backup. */
    public BackupOrigin(NodeId node, GroupName group, String strategy, long timeMs) {
        this(node, group, strategy, timeMs, true);
    }
}
