package io.waystation.management.lifecycle.topology;

import io.waystation.controller.ControllerState;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The cluster's topology as displayed to operators. Immutable.
 *
 * @param nameServers the addresses with which to configure clients
 */
public record TopologyReport(
        long revision,
        List<String> nameServers,
        List<NodeEntry> nodes,
        List<GroupEntry> groups,
        List<String> removedNodes) {
    /** The report of a standalone node. */
    public static final TopologyReport NONE =
            new TopologyReport(0, List.of(), List.of(), List.of(), List.of());

    /** A node of the topology. {@code leaving} is true while it is being decommissioned. */
    public record NodeEntry(
            String id,
            String zone,
            String host,
            List<String> roles,
            String version,
            boolean reachable,
            boolean leaving) {}

    /**
     * A broker group of the topology.
     *
     * @param ports the distinct listening ports of its members
     * @param draining whether the group is being deleted
     */
    public record GroupEntry(
            String name,
            List<String> members,
            String strategy,
            List<Integer> ports,
            boolean jmsHome,
            boolean draining) {}

    /** Returns the node with the given id. */
    public Optional<NodeEntry> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** Returns the broker group with the given name. */
    public Optional<GroupEntry> group(String name) {
        return groups.stream().filter(group -> group.name().equals(name)).findFirst();
    }

    static TopologyReport of(ControllerState state, Predicate<NodeId> isReachable) {
        Topology topology = state.topology();
        return new TopologyReport(
                topology.revision(),
                topology.nameServers(List.of()),
                topology.nodes().values().stream()
                        .map(node -> node(topology, node, isReachable.test(node.id())))
                        .toList(),
                topology.groups().values().stream().map(group -> group(state, group)).toList(),
                topology.removedNodes().stream().map(NodeId::value).toList());
    }

    private static NodeEntry node(Topology topology, NodeInfo node, boolean isReachable) {
        return new NodeEntry(
                node.id().value(),
                node.zone(),
                node.endpoints().host(),
                node.roles(),
                node.version(),
                isReachable,
                topology.leavingNodes().contains(node.id()));
    }

    private static GroupEntry group(ControllerState state, GroupDefinition group) {
        GroupName name = group.name();
        return new GroupEntry(
                name.value(),
                group.members().stream().map(NodeId::value).toList(),
                state.configuration()
                        .groupOptions(name)
                        .getOrDefault(GroupOptions.STRATEGY, group.initialStrategy()),
                group.members().stream()
                        .map(node -> state.topology().port(node, name))
                        .distinct()
                        .toList(),
                name.equals(state.topology().jmsHome()),
                group.isDraining());
    }
}
