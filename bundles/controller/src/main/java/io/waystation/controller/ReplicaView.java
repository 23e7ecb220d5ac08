package io.waystation.controller;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import java.util.Map;

/**
 * What a replica last said of itself.
 *
 * @param version of the decision that it knows
 * @param options of its group that it obeys, by name: its node's own, and over them those of the
 *     configuration document that it knows
 * @param end of its log; in a self-electing group, empty while the group has a master
 */
public record ReplicaView(
        GroupName group, NodeId node, long version, Map<String, String> options, LogEnd end) {}
