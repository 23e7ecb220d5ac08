package io.waystation.controller;

import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * A change of the topology. Each is idempotent: applied twice in a row, it has no further effect.
 */
public sealed interface TopologyChange {
    /**
     * Registers a node or updates its description.
     *
     * @param seeds the groups listed in the node's settings, in that order; those that the topology
     *     does not define yet are added to it
     */
    record RegisterNode(String clusterId, NodeInfo node, List<GroupDefinition> seeds)
            implements TopologyChange {}

    /** Restores the topology from a node's copy after the controller has lost its data. */
    record Restore(Topology copy) implements TopologyChange {}

    /**
     * Creates a broker group.
     *
     * @param options the group's initial values in the configuration document, by option name
     */
    record CreateGroup(GroupDefinition group, Map<String, String> options)
            implements TopologyChange {}

    /** Moves a group to another port on all of its nodes. */
    record MovePort(GroupName group, int portOffset) implements TopologyChange {}

    /** Makes a group refuse new messages, or accept them again. */
    record SetDraining(GroupName group, boolean isDraining) implements TopologyChange {}

    /**
     * Deletes a group that is draining, meaning that it refuses new messages. This change does not
     * check for messages that the group still stores, so the caller must do that first.
     */
    record DeleteGroup(GroupName group) implements TopologyChange {}

    /**
     * Starts decommissioning a node.
     *
     * @param replacements for each group that needs a replacement replica, the node that will host
     *     it
     * @param voter the node that replaces it as a voter, or null
     */
    record Decommission(NodeId node, Map<GroupName, NodeId> replacements, @Nullable NodeId voter)
            implements TopologyChange {}

    /**
     * Cancels the decommissioning of a node. Decommissioning steps that are already complete are
     * not undone.
     */
    record CancelDecommission(NodeId node) implements TopologyChange {}

    /**
     * Performs the decommissioning steps that have become safe. The controller leader proposes this
     * change.
     */
    record ContinueDecommission() implements TopologyChange {}
}
