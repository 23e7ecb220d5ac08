package io.waystation.controller.admin;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import java.util.Map;

/**
 * The status that a replica last reported.
 *
 * @param version the group version that the replica has applied
 * @param options the replica's effective group options by name. These are its node's settings,
 *     overridden by the last configuration document that the replica received
 * @param end the replica's log end. In a group that elects its own master, it is {@link
 *     LogEnd#EMPTY} as long as the group has a master
 */
public record ReplicaView(
        GroupName group, NodeId node, long version, Map<String, String> options, LogEnd end) {}
