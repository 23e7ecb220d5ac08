package io.waystation.internal.store;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

/**
 * Describes which replica a backup was taken from, and when.
 *
 * @param strategy the group's replication strategy
 * @param timeMs the time at which the backup started, in epoch ms
 * @param isConfirmed whether the replica had applied everything that its master had committed. If
 *     not, the backup also holds the log frames that the replica had not applied
 */
public record BackupOrigin(
        NodeId node, GroupName group, String strategy, long timeMs, boolean isConfirmed) {}
