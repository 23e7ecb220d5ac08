package io.waystation.controller.node;

import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Derives from a node's settings the description with which the node registers at the controller.
 */
record NodeDescription(Map<String, Object> settings) {
    NodeInfo node(String version) {
        List<String> roles = list("node.roles");
        boolean isNameServer = roles.contains("nameserver");
        boolean exchangesRoutes = isNameServer && !list("nameserver.list").isEmpty();
        return new NodeInfo(
                new NodeId(text("node.id")),
                text("node.zone"),
                roles,
                version,
                new NodeInfo.Endpoints(
                        host(),
                        transport(),
                        isNameServer ? advertised("nameserver") : "",
                        exchangesRoutes ? routeExchange() : ""),
                ports());
    }

    /**
     * Returns the definitions of the groups listed in the {@code broker.groups} setting. Their
     * members are omitted, because the controller already has them.
     */
    List<GroupDefinition> seeds(NodeInfo node) {
        List<GroupDefinition> seeds = new ArrayList<>();
        for (String entry : node.isBroker() ? list("broker.groups") : List.<String>of()) {
            seeds.add(
                    new GroupDefinition(
                            new GroupName(entry.split("@", 2)[0]),
                            List.of(),
                            text("broker.strategy"),
                            node.portOffsetAt(seeds.size()),
                            GroupDefinition.Origin.SETTINGS,
                            false));
        }
        return seeds;
    }

    boolean lists(GroupName group) {
        return list("broker.groups").stream().anyMatch(entry -> entry.startsWith(group + "@"));
    }

    String strategy() {
        return text("broker.strategy");
    }

    boolean isStandalone() {
        return list("cluster.nodes").isEmpty();
    }

    Path dataDirectory() {
        return Path.of(text("data.folder"));
    }

    private String host() {
        String advertised = text("advertised.address");
        return advertised.isEmpty() ? text("bind.address") : advertised;
    }

    private String transport() {
        String prefix = text("node.id") + "@";
        return list("cluster.nodes").stream()
                .filter(entry -> entry.startsWith(prefix))
                .map(entry -> entry.substring(prefix.length()))
                .findFirst()
                .orElse("");
    }

    /**
     * Returns the Hazelcast address at which this node exchanges routes with its peers. This is the
     * bind address if the peer list in the settings contains it, and otherwise the advertised
     * address.
     */
    private String routeExchange() {
        String bind = text("bind.address");
        String bound = address(bind, port("hazelcast.port"));
        boolean isListedAsBound =
                list("hazelcast.list").isEmpty()
                        ? list("nameserver.list").stream()
                                .anyMatch(server -> server.startsWith(bind + ":"))
                        : list("hazelcast.list").contains(bound);
        return isListedAsBound ? bound : advertised("hazelcast");
    }

    private String advertised(String service) {
        int advertised = port(service + ".advertisedPort");
        return address(host(), advertised == 0 ? port(service + ".port") : advertised);
    }

    private static String address(String host, int port) {
        return port == 0 ? "" : (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    private Map<String, Integer> ports() {
        return settings.keySet().stream()
                // Exclude controller.port, because nothing listens on it.
                .filter(key -> key.endsWith(".port") && !key.equals("controller.port"))
                .filter(key -> !key.equals("external.port") || !text("external.address").isEmpty())
                .collect(Collectors.toMap(key -> key, this::port));
    }

    private int port(String key) {
        return settings.get(key) instanceof Number port ? port.intValue() : 0;
    }

    private String text(String key) {
        return settings.getOrDefault(key, "").toString();
    }

    private List<String> list(String key) {
        return switch (settings.get(key)) {
            case String[] values -> List.of(values);
            case Collection<?> values -> values.stream().map(String::valueOf).toList();
            case null, default -> List.of();
        };
    }
}
