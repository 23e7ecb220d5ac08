package io.waystation.broker.node;

import io.waystation.broker.remoting.GroupTopology;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Determines which broker groups exist, and the port and initial replication strategy of each. It
 * combines the {@code broker.groups} setting with the controller's topology. Thread-safe.
 */
final class GroupLayout {
    private static final int PORT_MAX = 65_535;

    private final BrokerSettings settings;
    private final ClusterTopology topology;
    private final ClusterFeatures features;

    /**
     * The members of each group in the node's settings, in the configured order. A standalone group
     * has no members.
     */
    private final Map<GroupName, List<NodeId>> configured = new LinkedHashMap<>();

    GroupLayout(BrokerSettings settings, ClusterTopology topology, ClusterFeatures features) {
        this.settings = settings;
        this.topology = topology;
        this.features = features;
        for (String entry : settings.broker_groups()) {
            int at = entry.indexOf('@');
            Check.input(at > 0, "broker.groups: '%s' does not name nodes", entry);
            configured.put(
                    new GroupName(entry.substring(0, at)),
                    Stream.of(entry.substring(at + 1).split("\\+", -1)).map(NodeId::new).toList());
        }
        if (configured.isEmpty()) {
            configured.put(new GroupName(settings.broker_group()), List.of());
        }
    }

    /** Returns all broker groups. Those listed in this node's settings come first. */
    List<GroupName> groups() {
        Topology current = topology.current();
        return Stream.concat(configured.keySet().stream(), current.groups().keySet().stream())
                .distinct()
                .filter(group -> !current.deletedGroups().contains(group))
                .toList();
    }

    Set<GroupName> deletedGroups() {
        return topology.current().deletedGroups();
    }

    Optional<List<NodeId>> configuredMembers(GroupName group) {
        return Optional.ofNullable(configured.get(group));
    }

    /**
     * Returns the nodes that host a replica of a group according to the cluster topology. The list
     * is empty if the topology does not define the group.
     */
    List<NodeId> members(GroupName group) {
        return definition(group).map(GroupDefinition::members).orElse(List.of());
    }

    /** Returns whether the topology says that a group has no replica on this node. */
    boolean excludesThisNode(GroupName group) {
        return deletedGroups().contains(group)
                || definition(group)
                        .filter(each -> !each.members().contains(topology.self().id()))
                        .isPresent();
    }

    /**
     * Returns whether a group's port is assigned by the controller rather than by this node's
     * settings.
     */
    boolean hasAssignedPort(GroupName group) {
        return assigned(group).isPresent();
    }

    /** Returns the listening port of an existing group, or 0 if any free port may be used. */
    int port(GroupName group) {
        int port = topology.self().brokerPort(portOffset(group));
        Check.input(
                port >= 0 && port <= PORT_MAX,
                "broker.port %s leaves no port for group %s",
                settings.broker_port(),
                group);
        return port;
    }

    private int portOffset(GroupName group) {
        int index = List.copyOf(configured.keySet()).indexOf(group);
        return assigned(group)
                .map(GroupDefinition::portOffset)
                .orElseGet(() -> topology.self().portOffsetAt(index));
    }

    String initialStrategy(GroupName group) {
        return definition(group)
                .filter(each ->
                        each.origin() == GroupDefinition.Origin.CREATED
                                || !configured.containsKey(group))
                .map(GroupDefinition::initialStrategy)
                .orElse(settings.broker_strategy());
    }

    private Optional<GroupDefinition> assigned(GroupName group) {
        return definition(group)
                .filter(each ->
                        each.origin() != GroupDefinition.Origin.SETTINGS
                                || !configured.containsKey(group));
    }

    private Optional<GroupDefinition> definition(GroupName group) {
        return Optional.ofNullable(topology.current().groups().get(group));
    }

    GroupTopology viewOf(GroupName group) {
        return new View(group);
    }

    private final class View implements GroupTopology {
        private final GroupName group;

        View(GroupName group) {
            this.group = group;
        }

        @Override
        public List<GroupName> clusterGroups() {
            // No JMS home group is recorded without a controller.
            if (!hasController()) {
                return groups();
            }
            Topology current = topology.current();
            GroupName home = current.jmsHome();
            return home == null
                    ? List.of()
                    : Stream.concat(Stream.of(home), current.groups().keySet().stream())
                            .distinct()
                            .toList();
        }

        @Override
        public List<NodeId> members() {
            return GroupLayout.this.members(group);
        }

        @Override
        public List<GroupName> replicatedGroups() {
            return topology.current().groups().values().stream()
                    .filter(each -> each.members().size() > 1 && !each.isDraining())
                    .map(GroupDefinition::name)
                    .toList();
        }

        @Override
        public boolean isDraining() {
            return topology.current().isDraining(group);
        }

        @Override
        public int advertisedPort(int listeningPort) {
            return mapped(settings.broker_advertisedPort(), listeningPort);
        }

        @Override
        public Optional<InetSocketAddress> externalAddress(int listeningPort) {
            int port = mapped(settings.external_brokerPort(), listeningPort);
            // Without a valid port the group still serves internal clients. The name servers raise
            // an alarm.
            return settings.external_address().isEmpty() || port < 1 || port > PORT_MAX
                    ? Optional.empty()
                    : Optional.of(
                            InetSocketAddress.createUnresolved(settings.external_address(), port));
        }

        private int mapped(int advertised, int listeningPort) {
            int base = settings.broker_port();
            return advertised == 0 || base == 0 ? listeningPort : advertised + listeningPort - base;
        }

        @Override
        public boolean servesVipChannel() {
            // Until this node has joined, the ports of other nodes on this host are unknown.
            if (features.isJoining()) {
                return false;
            }
            // An installation upgraded from the first release did not reserve the VIP port. Another
            // node on the same host may use that port, and may start later.
            return settings.broker_vipChannel().equals("auto")
                    ? !features.isUpgradedFromFirstRelease() && haveAllNodesRegistered()
                    : Boolean.parseBoolean(settings.broker_vipChannel());
        }

        private boolean haveAllNodesRegistered() {
            Topology current = topology.current();
            return !hasController()
                    || Stream.of(settings.cluster_nodes())
                            .map(entry -> new NodeId(entry.split("@", 2)[0]))
                            .allMatch(node ->
                                    current.nodes().containsKey(node)
                                            || current.removedNodes().contains(node));
        }

        private boolean hasController() {
            return settings.cluster_nodes().length > 0 && settings.broker_groups().length > 0;
        }

        @Override
        public boolean isReserved(int port) {
            NodeInfo self = topology.self();
            return Stream.concat(Stream.of(self), topology.current().nodes().values().stream())
                    .filter(node -> node.endpoints().host().equals(self.endpoints().host()))
                    .anyMatch(node -> uses(node, port));
        }

        private boolean uses(NodeInfo node, int port) {
            return node.ports().containsValue(port)
                    || groups().stream()
                            .anyMatch(each -> node.brokerPort(portOffset(each)) == port);
        }
    }
}
