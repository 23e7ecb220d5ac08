package io.waystation.spi.store;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

/**
 * The source of a backup.
 *
 * @param strategy the group's replication strategy
 * @param timeMs the start time, in epoch ms
 */
public record BackupOrigin(NodeId node, GroupName group, String strategy, long timeMs) {}
