package io.waystation.controller.admin;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import java.util.Map;

/**
 * The status that a replica last reported.
 *
 * @param version the group version that the replica has applied
 * @param options the replica's effective group options by name: its node's settings, overridden by
 *     the configuration document as the replica last received it
 * @param end the replica's log end; in a self-electing group, empty while the group has a master
 */
public record ReplicaView(
        GroupName group, NodeId node, long version, Map<String, String> options, LogEnd end) {}
