package io.waystation.management.lifecycle.resilience;

import io.waystation.client.Settings;
import io.waystation.client.WaystationException;
import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.PortAllocator;
import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.replication.ZonePolicy;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.management.ManagementException;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.cluster.MasterBalance;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.core.connect.Omissions.Tracked;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.connect.ReplicaFacts;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.lifecycle.resilience.ClusterLayout.Health;
import io.waystation.management.lifecycle.resilience.ClusterLayout.Member;
import io.waystation.management.lifecycle.topology.InstalledStrategy;
import io.waystation.management.monitoring.alert.NodeAlarms;
import io.waystation.management.monitoring.probe.NodeProbes;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.TopicConfig;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Builds a {@link ClusterLayout} by querying the controller, the replicas and the nodes.
 * Thread-safe; calls block.
 */
public final class LayoutReader {

    private final Cluster cluster;
    private final GroupReader groups;
    private final NodeCalls calls;
    private final LocalNode self;
    private final NodeAlarms alarms;
    private final NodeProbes probes;

    public LayoutReader(
            Cluster cluster,
            GroupReader groups,
            NodeCalls calls,
            LocalNode self,
            NodeAlarms alarms,
            NodeProbes probes) {
        this.probes = probes;
        this.alarms = alarms;
        this.cluster = cluster;
        this.groups = groups;
        this.calls = calls;
        this.self = self;
    }

    /**
     * Reads the cluster's current layout.
     *
     * @throws ManagementException FAILED while the controller has no leader
     */
    public ClusterLayout read() {
        return layout(groups.read());
    }

    GroupReader.Reading readGroups() {
        return groups.read();
    }

    /** Returns the handovers that would balance the masters. */
    List<HandOver> balance(GroupReader.Reading reading) {
        return MasterBalance.plan(reading.groups(), groups.failing());
    }

    /** Returns a finding for each alarm of a node or replica. */
    List<Finding> alarms(Map<String, List<ReplicaFacts>> replicas) {
        return AlarmFindings.of(alarms.ofCluster(), replicas);
    }

    /** Returns what RocketMQ's clients would see during a failover; nothing for a single node. */
    List<Finding> clientAdvice(GroupReader.Reading reading, ClusterLayout layout) {
        ControllerView view = reading.view();
        if (view == null || layout.nodes().size() == 1) {
            return List.of();
        }
        Map<String, ClientCheck.Master> masters = ClientCheck.masters(reading.replicas());
        // A request to a master that has just failed to respond would only delay the check.
        if (!layout.groups().stream().map(GroupLayout::name).allMatch(masters::containsKey)) {
            return ClientCheck.UNKNOWN;
        }
        try {
            Tracked<Settings<TopicConfig>> topics = Omissions.track(cluster::topicSettings);
            if (!topics.isComplete()) {
                return ClientCheck.UNKNOWN;
            }
            return new ClientCheck(
                            layout,
                            masters,
                            ClientCheck.placements(masters, topics.value()::at),
                            balancedGroups(reading))
                    .findings(view.state().configuration().failureDetectionMs());
        } catch (WaystationException noResponse) {
            return ClientCheck.UNKNOWN;
        }
    }

    /** Omits a group if its balancer would not find one of the replicas. */
    private Set<String> balancedGroups(GroupReader.Reading reading) {
        return cluster.brokerGroups().routes().values().stream()
                .filter(group -> group.publishedAddress() != null)
                .map(BrokerData::brokerName)
                .filter(group ->
                        reading.replicas().getOrDefault(group, List.of()).stream()
                                .flatMap(replica -> replica.alarms().stream())
                                .noneMatch(alarm -> alarm.kind().equals("BALANCER_NOT_CHECKING")))
                .collect(Collectors.toSet());
    }

    /** Returns a finding for each client port whose health is unknown. */
    List<Finding> unprobed() {
        return probes.neverReached().stream()
                .map(port ->
                        Finding.Kind.NOT_PROBED
                                .of(port.group(), List.of(port.address()))
                                .withDetail("Last error: " + port.detail()))
                .toList();
    }

    ClusterLayout layout(GroupReader.Reading reading) {
        ControllerView view = reading.view();
        ControllerState state = view == null ? ControllerState.EMPTY : view.state();
        List<Member> nodes = nodes(state);
        List<String> reachable =
                nodes.stream().filter(Member::isReachable).map(Member::id).toList();
        return new ClusterLayout(
                nodes,
                state.voters().nodes().stream().map(NodeId::value).sorted().toList(),
                reading.groups().stream()
                        .map(group ->
                                view == null
                                        ? standalone(group)
                                        : replicated(group, view, reachable))
                        .toList());
    }

    /** Probes all nodes in parallel. */
    List<Member> nodes(ControllerState state) {
        List<String> all = self.addresses().keySet().stream().sorted().toList();
        return calls.callAll(all, HealthProbe.CALL, new HealthProbe.Request(self.id()))
                .map((id, node) -> responding(id, node, state), (id, _) -> unreachable(id, state));
    }

    private static boolean isEligible(String id, ControllerState state) {
        return !state.topology().leavingNodes().contains(new NodeId(id))
                && !state.configuration().values().containsKey(Configuration.drainedKey(id));
    }

    private static Member responding(String id, HealthProbe.Response node, ControllerState state) {
        return new Member(
                id,
                ClientZones.canonical(node.zone()),
                node.roles(),
                node.voting() ? Health.UP : Health.NOT_VOTING,
                isEligible(id, state));
    }

    private static Member unreachable(String id, ControllerState state) {
        boolean isEligible = isEligible(id, state);
        NodeInfo known = state.topology().nodes().get(new NodeId(id));
        if (known != null) {
            return new Member(
                    id,
                    ClientZones.canonical(known.zone()),
                    known.roles(),
                    Health.UNREACHABLE,
                    isEligible);
        }

        return new Member(id, "", List.of("nameserver", "broker"), Health.UNREACHABLE, false);
    }

    private static GroupLayout standalone(BrokerGroup group) {
        return new GroupLayout(
                group.name(),
                group.members(),
                group.members(),
                group.master(),
                Map.of(GroupOptions.STRATEGY, "single"),
                "");
    }

    private GroupLayout replicated(BrokerGroup group, ControllerView view, List<String> reachable) {
        GroupName name = new GroupName(group.name());
        GroupRecord record = Objects.requireNonNull(view.state().group(name));
        Map<String, Map<String, String>> reported = new TreeMap<>();
        view.replicas().stream()
                .filter(replica -> replica.group().equals(name))
                .forEach(replica -> reported.put(replica.node().value(), replica.options()));
        Map<String, String> options = new TreeMap<>(ZonePolicy.of(Map.of()).asMap());
        options.put(GroupOptions.STRATEGY, group.strategy());
        reported.values().forEach(options::putAll);
        options.putAll(reported.getOrDefault(group.master(), Map.of()));
        options.putAll(record.options());
        // Determine which replicas are running from their reports to the controller. The name
        // servers cannot be used, because replicas at a disaster-recovery mirror site do not
        // register with them.
        List<String> inSync =
                group.replicas().stream()
                        .filter(replica ->
                                replica.inSync()
                                        && !replica.inDoubt()
                                        && reachable.contains(replica.node()))
                        .filter(replica ->
                                replica.state() == Replica.State.MASTER
                                        || reported.containsKey(replica.node()))
                        .map(Replica::node)
                        .toList();
        return new GroupLayout(
                group.name(),
                record.desiredMembers().stream().map(NodeId::value).toList(),
                inSync,
                inSync.contains(group.master()) ? group.master() : "",
                options,
                PortAllocator.conflict(view.state().topology(), name).orElse(Text.EMPTY).toString(),
                InstalledStrategy.limitOf(calls, reachable, group.strategy()));
    }
}
