package io.waystation.management.messaging.onboarding;

import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.NodePort;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Derives the addresses that each client library needs from those of the name servers. */
final class ClientEndpoints {
    private ClientEndpoints() {}

    /**
     * Returns the addresses in the client's syntax.
     *
     * @param nameServers {@code host:port} addresses joined by {@code ;}
     * @param nodes an address of each node, by id, in the same network as {@code nameServers}
     */
    static String of(
            Application.Client client,
            String nameServers,
            Map<String, String> nodes,
            Supplier<List<NodePort>> ports) {
        return switch (client) {
            case ROCKETMQ -> nameServers;
            case JMS, SOFAMQ -> nameServers.replace(';', ',');
            case GRPC -> grpc(served("grpc", nameServers, nodes, ports.get()));
            case OPENWIRE, AMQP, STOMP -> {
                String protocol = client.name().toLowerCase(Locale.ROOT);
                List<String> endpoints = served(protocol, nameServers, nodes, ports.get());
                if (endpoints.isEmpty()) {
                    throw Reason.CONFLICT.because(
                            "APPLICATION_NO_PLUGIN",
                            "No node listens for such clients. Install or check the plugin {0}"
                                    + " under Cluster > Plugins",
                            "protocol-" + protocol);
                }
                yield String.join(",", endpoints);
            }
        };
    }

    /** Returns the URL of ActiveMQ's client for addresses that are joined by commas. */
    static String failoverUrl(String endpoints, boolean usesTls) {
        String scheme = usesTls ? "ssl://" : "tcp://";
        return "failover:(" + scheme + endpoints.replace(",", "," + scheme) + ")";
    }

    private static String grpc(List<String> endpoints) {
        if (endpoints.isEmpty()) {
            throw Reason.CONFLICT.because(
                    "APPLICATION_NO_GRPC",
                    "No node listens for gRPC clients. Cluster > Plugins shows why");
        }
        // The Java client accepts several IPv4 addresses, but only one host name.
        return endpoints.stream().allMatch(endpoint -> endpoint.matches("[0-9.:]+"))
                ? String.join(";", endpoints)
                : endpoints.getFirst();
    }

    /**
     * The name servers serve each protocol. A port's own address is no help, because it may be a
     * wildcard. A host that is no node's, such as a load balancer, gets the ports of all nodes.
     */
    private static List<String> served(
            String protocol, String nameServers, Map<String, String> nodes, List<NodePort> ports) {
        Set<String> endpoints = new LinkedHashSet<>();
        for (String server : nameServers.split(";", -1)) {
            String host = server.substring(0, server.lastIndexOf(':'));
            Predicate<String> isHere = address -> address.startsWith(host + ":");
            boolean isNode = nodes.values().stream().anyMatch(isHere);
            ports.stream()
                    .filter(port -> port.protocol().equals(protocol))
                    .filter(port -> port.state() == NodePort.State.LISTENING)
                    .filter(port -> !isNode || isHere.test(nodes.getOrDefault(port.node(), "")))
                    .map(port -> host + port.address().substring(port.address().lastIndexOf(':')))
                    .forEach(endpoints::add);
        }
        return List.copyOf(endpoints);
    }
}
