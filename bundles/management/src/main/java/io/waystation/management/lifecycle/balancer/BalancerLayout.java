package io.waystation.management.lifecycle.balancer;

import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.NodePort;
import io.waystation.management.lifecycle.balancer.BalancerPlan.Kind;
import io.waystation.management.lifecycle.balancer.BalancerPlan.Listener;
import io.waystation.spi.GroupName;
import io.waystation.wire.health.HealthCheck;
import io.waystation.wire.net.Addresses;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives a load balancer's listeners from the cluster. Immutable.
 *
 * @param published the published address of each broker group
 * @param advertisedPorts {@code broker.advertisedPort} of the nodes that set it
 */
record BalancerLayout(
        Topology topology,
        Map<GroupName, PublishedAddress> published,
        Map<String, Integer> advertisedPorts,
        List<NodePort> protocolPorts,
        OtherSite otherSite) {
    private static final int VIP_DISTANCE = 2;

    /**
     * The paired site, as far as it is known here.
     *
     * @param replicas the addresses that the replicas of each mirrored group have reported
     */
    record OtherSite(List<String> hosts, Map<GroupName, List<String>> replicas) {
        static final OtherSite NONE = new OtherSite(List.of(), Map.of());
    }

    /**
     * Returns the listeners.
     *
     * @throws ManagementException CONFLICT if two need the same port
     */
    List<Listener> listeners() {
        List<Listener> listeners = new ArrayList<>();
        addShared(
                listeners, Kind.NAME_SERVERS, "nameservers", node -> node.endpoints().nameServer());
        addShared(
                listeners,
                Kind.EXTERNAL_NAME_SERVERS,
                "external-nameservers",
                node -> address(node, node.ports().getOrDefault("external.port", 0)));
        protocols().forEach(protocol -> addProtocol(listeners, protocol));
        Map<Integer, String> taken = new HashMap<>();
        listeners.forEach(listener -> claim(taken, listener.port(), listener.name()));
        List<GroupName> groups =
                topology.groups().keySet().stream()
                        .filter(group -> !ownTargets(group).isEmpty())
                        .toList();
        groups.forEach(group -> ports(group).forEach(port -> claim(taken, port, name(group))));
        groups.forEach(group -> listeners.add(listener(group, taken)));
        return listeners;
    }

    /** Returns the groups without a listener, because none of their ports is fixed. */
    List<GroupName> omittedGroups() {
        return topology.groups().keySet().stream()
                .filter(group -> ownTargets(group).isEmpty())
                .toList();
    }

    /** Adds a service that every name-server node offers. */
    private void addShared(
            List<Listener> listeners, Kind kind, String name, Function<NodeInfo, String> address) {
        List<String> own =
                topology.nodes().values().stream()
                        .filter(node -> node.roles().contains("nameserver"))
                        .map(address)
                        .filter(each -> !each.isEmpty())
                        .toList();
        if (!own.isEmpty()) {
            int port = portOf(own.getFirst());
            listeners.add(
                    new Listener(
                            kind,
                            name,
                            port,
                            List.of(),
                            kind == Kind.PROTOCOL ? "" : HealthCheck.NAME_SERVER_PATH,
                            withOtherSite(own, List.of())));
        }
    }

    private Listener listener(GroupName group, Map<Integer, String> taken) {
        List<Integer> ports = new ArrayList<>(ports(group));
        for (int port : ports(group)) {
            int vip = port - VIP_DISTANCE;
            if (vip > 0 && taken.putIfAbsent(vip, name(group)) == null) {
                ports.add(vip);
            }
        }
        List<String> mirrored = otherSite.replicas.get(group);
        return new Listener(
                Kind.BROKER_GROUP,
                name(group),
                ports.getFirst(),
                List.copyOf(ports.subList(1, ports.size())),
                HealthCheck.masterPath(group.value()),
                mirrored == null ? ownTargets(group) : withOtherSite(ownTargets(group), mirrored));
    }

    /** Returns the ports of the published addresses, or else the group's own. */
    private List<Integer> ports(GroupName group) {
        PublishedAddress address = published.getOrDefault(group, PublishedAddress.NONE);
        List<Integer> ports =
                Stream.of(address.internal(), address.external())
                        .filter(each -> !each.isEmpty())
                        .map(BalancerLayout::portOf)
                        .distinct()
                        .toList();
        return ports.isEmpty() ? List.of(portOf(ownTargets(group).getFirst())) : ports;
    }

    /** Lists every broker node, so that moving a replica needs no new configuration. */
    private List<String> ownTargets(GroupName group) {
        return topology.nodes().values().stream()
                .filter(NodeInfo::isBroker)
                .map(node -> address(node, advertisedPort(node, group)))
                .filter(address -> !address.isEmpty())
                .distinct()
                .toList();
    }

    private int advertisedPort(NodeInfo node, GroupName group) {
        int listening = topology.port(node.id(), group);
        int advertised = advertisedPorts.getOrDefault(node.id().value(), 0);
        return listening == 0 || advertised == 0
                ? listening
                : advertised + listening - node.brokerPort(0);
    }

    /** Adds the reported addresses, and this site's port for each host that has reported none. */
    private List<String> withOtherSite(List<String> own, List<String> reported) {
        List<String> reportedHosts =
                reported.stream().map(each -> Addresses.parse(each).getHostString()).toList();
        int port = portOf(own.getFirst());
        Stream<String> assumed =
                otherSite.hosts.stream()
                        .filter(host -> !reportedHosts.contains(host))
                        .map(host -> Addresses.format(host, port));
        return Stream.concat(
                        Stream.concat(
                                own.stream(), reported.stream().map(BalancerLayout::bracketed)),
                        assumed)
                .distinct()
                .toList();
    }

    private List<String> protocols() {
        return listening().map(NodePort::protocol).distinct().sorted().toList();
    }

    /** Adds a listener for each port that a node has for a protocol. */
    private void addProtocol(List<Listener> listeners, String protocol) {
        List<NodePort> ports =
                listening().filter(port -> port.protocol().equals(protocol)).toList();
        new TreeMap<>(ports.stream().collect(Collectors.groupingBy(this::rank)))
                .forEach((rank, same) ->
                        addShared(
                                listeners,
                                Kind.PROTOCOL,
                                "protocol-" + protocol + (rank == 0 ? "" : "-" + (rank + 1)),
                                node -> address(node, protocolPort(node, same))));
    }

    /** Returns how many ports of the same node and protocol precede a port. */
    private long rank(NodePort port) {
        return protocolPorts.stream()
                .takeWhile(each -> !each.equals(port))
                .filter(each -> each.node().equals(port.node()))
                .filter(each -> each.protocol().equals(port.protocol()))
                .count();
    }

    /** Returns a node's port, or that of another node if it does not listen now. */
    private static int protocolPort(NodeInfo node, List<NodePort> ports) {
        return ports.stream()
                .min(Comparator.comparing(port -> !port.node().equals(node.id().value())))
                .map(port -> portOf(port.address()))
                .orElse(0);
    }

    private Stream<NodePort> listening() {
        return protocolPorts.stream().filter(port -> port.state() == NodePort.State.LISTENING);
    }

    private static void claim(Map<Integer, String> taken, int port, String name) {
        String other = taken.putIfAbsent(port, name);
        if (other != null) {
            throw Reason.CONFLICT.because(
                    "BALANCER_PORT_TAKEN",
                    "The listeners {0} and {1} would both use port {2}. Give the group a published"
                            + " address with another port",
                    other,
                    name,
                    Integer.toString(port));
        }
    }

    private static String name(GroupName group) {
        return "group-" + group.value();
    }

    private static String address(NodeInfo node, int port) {
        return port == 0 ? "" : Addresses.format(node.endpoints().host(), port);
    }

    private static String bracketed(String address) {
        return Addresses.format(Addresses.parse(address).getHostString(), portOf(address));
    }

    private static int portOf(String address) {
        return Addresses.parse(address).getPort();
    }
}
