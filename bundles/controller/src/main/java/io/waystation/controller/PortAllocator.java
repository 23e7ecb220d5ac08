package io.waystation.controller;

import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the ports of broker groups. A group needs its port and RocketMQ's VIP port, two below it,
 * on every broker node, because any of them may receive a replica later. Nodes with the same
 * advertised host share their ports. Stateless.
 */
public final class PortAllocator {
    /** The value to subtract from a group's port to get its RocketMQ VIP channel port. */
    public static final int VIP_DISTANCE = 2;

    private static final int STEP = 10;
    private static final int PORT_MIN = 1_024;
    private static final int PORT_MAX = 65_535;
    private static final int OFFSET_MAX = 10_000;

    private PortAllocator() {}

    /**
     * Returns the lowest free port offset for a group, a multiple of ten.
     *
     * @throws WaystationException ({@code ERROR}) if there is none
     */
    public static int allocate(Topology topology, GroupName group) {
        return allocateAbove(topology, group, 0);
    }

    /**
     * Returns the next free port offset for a group above {@code previous}, which must be a result
     * of {@link #allocate}.
     */
    public static int allocateAbove(Topology topology, GroupName group, int previous) {
        for (int offset = previous + STEP; offset <= OFFSET_MAX; offset += STEP) {
            if (conflict(topology, group, offset).isEmpty()) {
                return offset;
            }
        }
        throw new WaystationException(
                Category.ERROR,
                "No port above broker.port is free for broker group " + group + "; specify one");
    }

    /**
     * Returns a description of the conflict if a group's current port or VIP channel port is also
     * used for something else, or empty otherwise.
     */
    public static Optional<Text> conflict(Topology topology, GroupName group) {
        return Optional.ofNullable(topology.groups().get(group))
                .flatMap(definition -> conflict(topology, group, definition.portOffset()));
    }

    /**
     * Describes the conflict that a port offset would cause for a group, or returns empty if there
     * is none.
     */
    public static Optional<Text> conflict(Topology topology, GroupName group, int offset) {
        for (NodeInfo node : topology.nodes().values()) {
            if (!hasFixedPorts(node)) {
                continue;
            }
            int port = node.brokerPort(offset);
            if (port - VIP_DISTANCE < PORT_MIN || port > PORT_MAX) {
                return Optional.of(
                        Text.of(
                                        "PORT_RANGE",
                                        "Port {0} on node {1} is outside the range {2} to {3}",
                                        port,
                                        node.id(),
                                        PORT_MIN + VIP_DISTANCE,
                                        PORT_MAX)
                                .at("port"));
            }
            Map<Integer, String> users = users(topology, node.endpoints().host(), group);
            for (int needed : List.of(port, port - VIP_DISTANCE)) {
                if (users.containsKey(needed)) {
                    return Optional.of(
                            Text.of(
                                            "PORT_COLLISION",
                                            "{0} {1} of broker group {2} on node {3} collides with"
                                                    + " {4}",
                                            needed == port ? "Port" : "VIP port",
                                            needed,
                                            group,
                                            node.id(),
                                            users.get(needed))
                                    .at("port"));
                }
            }
        }
        return Optional.empty();
    }

    private static Map<Integer, String> users(Topology topology, String host, GroupName except) {
        Map<Integer, String> users = new HashMap<>();
        for (NodeInfo node : topology.nodes().values()) {
            if (!node.endpoints().host().equals(host)) {
                continue;
            }
            node.ports()
                    .forEach((key, port) -> {
                        if (!key.equals(NodeInfo.BROKER_PORT)) {
                            users.put(port, key + " of node " + node.id());
                        }
                    });
            for (GroupDefinition group : topology.groups().values()) {
                if (hasFixedPorts(node) && !group.name().equals(except)) {
                    int port = node.brokerPort(group.portOffset());
                    users.put(port, "broker group " + group.name());
                    users.putIfAbsent(
                            port - VIP_DISTANCE, "the VIP port of broker group " + group.name());
                }
            }
        }
        return users;
    }

    private static boolean hasFixedPorts(NodeInfo node) {
        return node.isBroker() && node.brokerPort(0) != 0;
    }
}
