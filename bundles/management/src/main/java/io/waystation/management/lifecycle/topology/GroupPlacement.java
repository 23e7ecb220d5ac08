package io.waystation.management.lifecycle.topology;

import io.waystation.controller.ControllerErrors;
import io.waystation.controller.ControllerState;
import io.waystation.controller.PortAllocator;
import io.waystation.controller.TopologyChange;
import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.internal.settings.catalog.StrategyName;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.rollout.ClusterPlugins;
import io.waystation.management.lifecycle.topology.TopologyPlan.Kind;
import io.waystation.management.lifecycle.topology.TopologyPlan.Step;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the nodes and the port of a broker group, based on one snapshot of the controller's
 * state.
 */
record GroupPlacement(TopologyAccess access, ControllerState state) {
    private static final int DEFAULT_REPLICAS = 3;
    private static final int PORT_ATTEMPTS_MAX = 20;

    /** Proposes a name that no group has or has had, and that is not among {@code planned}. */
    static String freeName(ControllerState state, Set<String> planned) {
        return IntStream.iterate(state.topology().groups().size() + 1, number -> number + 1)
                .mapToObj(number -> new GroupName("g" + number))
                .filter(name ->
                        state.group(name) == null
                                && !state.topology().deletedGroups().contains(name))
                .map(GroupName::value)
                .filter(name -> !planned.contains(name))
                .findFirst()
                .orElseThrow();
    }

    PlannedChange create(String name, List<String> nodes, String strategyName, int port) {
        return create(name, nodes, strategyName, port, Map.of());
    }

    PlannedChange create(
            String name,
            List<String> nodes,
            String strategyName,
            int port,
            Map<String, String> initialOptions) {
        GroupName group = TopologyAccess.validated(() -> new GroupName(name));
        if (state.group(group) != null) {
            throw new ManagementException(Reason.CONFLICT, ControllerErrors.groupExists(name));
        }
        String strategy = strategy(strategyName);
        Optional<InstalledStrategy> plugin = ofPlugin(strategy);
        int membersMax = plugin.map(InstalledStrategy::membersMax).orElse(Integer.MAX_VALUE);
        // A plugin's strategy may be on some nodes only. The probe reports one that is on none.
        Predicate<NodeId> isCandidate =
                node ->
                        plugin.map(each -> each.nodes().contains(node.value()))
                                .orElseGet(() -> access.isReachable(node));
        List<NodeId> members =
                nodes.isEmpty()
                        ? new NodeSelector(state, isCandidate)
                                .members(Math.min(DEFAULT_REPLICAS, membersMax))
                        : nodes.stream()
                                .map(node -> TopologyAccess.node(state, node.strip()).id())
                                .toList();
        GroupDefinition definition =
                new GroupDefinition(
                        group,
                        members,
                        strategy,
                        offset(group, members, port),
                        GroupDefinition.Origin.CREATED,
                        false);
        // Set minInSync explicitly for the new group. Otherwise it would inherit the node setting,
        // which is auto in a cluster that started with a single node.
        Map<String, String> options = new TreeMap<>(initialOptions);
        String minInSync =
                options.computeIfAbsent(
                        GroupOptions.MIN_IN_SYNC,
                        _ ->
                                ConfigurationCatalogue.initialMinInSync(
                                        members.size(), access.features()));
        List<Step> steps = new ArrayList<>(List.of(Kind.CREATE_GROUP.with(name, strategy)));
        if (strategy.equals("sync")) {
            steps.add(Kind.MIN_IN_SYNC.with(minInSync));
        }
        steps.addAll(listeners(definition));
        List<Text> obstacles = probe(definition, strategy);
        if (plugin.isPresent()) {
            // A rollback would take the strategy from the new group.
            obstacles.addAll(ClusterPlugins.busy(state.keyValues()));
        }
        if (members.size() > membersMax) {
            obstacles.add(
                    Text.of(
                            "STRATEGY_MEMBERS_LIMIT",
                            "Strategy {0} allows at most {1} members. Choose fewer nodes",
                            strategy,
                            membersMax));
        }
        return PlannedChange.of(
                state, new TopologyChange.CreateGroup(definition, options), steps, obstacles);
    }

    /** Returns the strategy if it is not shipped, and some node has it. */
    private Optional<InstalledStrategy> ofPlugin(String strategy) {
        return StrategyName.SHIPPED.contains(strategy)
                ? Optional.empty()
                : InstalledStrategy.list(access, state).stream()
                        .filter(each -> each.name().equals(strategy))
                        .findFirst();
    }

    PlannedChange move(String name, int port) {
        GroupDefinition current = TopologyAccess.group(state, name);
        GroupDefinition moved =
                current.withPortOffset(offset(current.name(), current.members(), port));
        List<Step> steps = new ArrayList<>(listeners(moved));
        steps.add(Kind.REOPEN.with(name));
        List<Text> obstacles =
                moved.portOffset() == current.portOffset()
                        ? List.of(
                                Text.of(
                                                "PORT_UNCHANGED",
                                                "Broker group {0} already has this port",
                                                name)
                                        .at("port"))
                        : probe(moved, "");
        return PlannedChange.of(
                state,
                new TopologyChange.MovePort(moved.name(), moved.portOffset()),
                steps,
                obstacles);
    }

    /**
     * Normalizes the name of a built-in replication strategy. The names of strategies from other
     * plugins are case-sensitive.
     */
    private static String strategy(String name) {
        if (name.isBlank()) {
            throw Reason.INVALID
                    .because("STRATEGY_EMPTY", "strategy must not be empty")
                    .at("strategy");
        }
        return Stream.of("sync", "async", "raft")
                .filter(name.strip()::equalsIgnoreCase)
                .findFirst()
                .orElse(name.strip());
    }

    private int offset(GroupName group, List<NodeId> members, int port) {
        return port == 0 || members.isEmpty()
                ? TopologyAccess.validated(() -> freeOffset(group, members))
                : port - info(members.getFirst()).brokerPort(0);
    }

    /**
     * Chooses a port offset for the group such that its ports are free on all member nodes. The
     * nodes are probed, because the topology does not list ports that other programs use, such as
     * another site on the same host.
     */
    private int freeOffset(GroupName group, List<NodeId> members) {
        int first = PortAllocator.allocate(state.topology(), group);
        if (!access.unreachable(members).isEmpty()) {
            return first;
        }
        GroupDefinition current = state.topology().groups().get(group);
        int offset = first;
        for (int i = 0; i < PORT_ATTEMPTS_MAX; i++) {
            if ((current != null && current.portOffset() == offset) || canListen(members, offset)) {
                return offset;
            }
            offset = PortAllocator.allocateAbove(state.topology(), group, offset);
        }
        return first;
    }

    private boolean canListen(List<NodeId> members, int offset) {
        for (NodeId node : members) {
            if (info(node).brokerPort(0) == 0) {
                continue;
            }
            int port = info(node).brokerPort(offset);
            for (int needed : List.of(port, port - PortAllocator.VIP_DISTANCE)) {
                NodeAgent.Probe probe = new NodeAgent.Probe(needed, "");
                if (!access.calls()
                        .call(node.value(), NodeAgent.PROBE, probe)
                        .problems()
                        .isEmpty()) {
                    return false;
                }
            }
        }
        return true;
    }

    private List<Step> listeners(GroupDefinition group) {
        return group.members().stream()
                .map(this::info)
                .map(node ->
                        Kind.LISTEN.with(
                                node.id(), node.zone(), node.brokerPort(group.portOffset())))
                .toList();
    }

    private List<Text> probe(GroupDefinition group, String strategy) {
        List<Text> obstacles = new ArrayList<>(access.unreachable(group.members()));
        if (obstacles.isEmpty()) {
            for (NodeId node : group.members()) {
                NodeAgent.Probe probe =
                        new NodeAgent.Probe(info(node).brokerPort(group.portOffset()), strategy);
                access.calls()
                        .call(node.value(), NodeAgent.PROBE, probe)
                        .problems()
                        .forEach(problem ->
                                obstacles.add(
                                        Text.of("ON_NODE", "On node {0}, {1}", node, problem)));
            }
        }
        return obstacles;
    }

    private NodeInfo info(NodeId node) {
        return TopologyAccess.node(state, node.value());
    }
}
