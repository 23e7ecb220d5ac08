package io.waystation.internal.topology;

import io.waystation.spi.NodeId;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The information that a node registers in the cluster topology each time it starts. Immutable.
 *
 * @param version the release that the node runs
 * @param ports the node's listening ports, keyed by the name of their setting. A port is 0 if the
 *     node chooses a free one at each start
 */
public record NodeInfo(
        NodeId id,
        String zone,
        List<String> roles,
        String version,
        Endpoints endpoints,
        Map<String, Integer> ports) {
    /**
     * The key of the setting for the base port. A broker group's port is this port plus the group's
     * port offset.
     */
    public static final String BROKER_PORT = "broker.port";

    /**
     * The amount by which a group's port offset is increased if the group's port would collide with
     * the transport port. It is large enough to skip the whole port range of the groups in {@code
     * broker.groups}.
     */
    private static final int COLLISION_SHIFT = 100;

    /**
     * The addresses that a node advertises. Each one except {@code host} has the form {@code
     * host:port}, or is empty if the node does not run that service.
     *
     * @param routeExchange the address of the name server's Hazelcast member
     */
    public record Endpoints(
            String host, String transport, String nameServer, String routeExchange) {}

    public NodeInfo {
        roles = List.copyOf(roles);
        ports = Collections.unmodifiableMap(new TreeMap<>(ports));
    }

    /** Returns whether the node can host replicas. */
    public boolean isBroker() {
        return roles.contains("broker");
    }

    /** Returns the listening port of a group, or 0 if the node chooses it at each start. */
    public int brokerPort(int portOffset) {
        int base = ports.getOrDefault(BROKER_PORT, 0);
        return base == 0 ? 0 : base + portOffset;
    }

    /**
     * Returns the port offset of the group at the given index in the {@code broker.groups} setting.
     * The offset is the index, plus {@code COLLISION_SHIFT} if the resulting port would be the
     * transport port.
     */
    public int portOffsetAt(int index) {
        int port = brokerPort(index);
        boolean collides =
                index > 0 && port != 0 && port == ports.getOrDefault("transport.port", 0);
        return collides ? index + COLLISION_SHIFT : index;
    }
}
