package io.waystation.management.messaging.onboarding;

import io.waystation.management.cluster.plugin.NodePort;
import io.waystation.management.messaging.onboarding.ClientAddress.Client;
import io.waystation.management.messaging.onboarding.ClientAddress.Problem;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Derives the addresses that each client needs from those of the name servers. Immutable.
 *
 * @param nameServers {@code host:port} addresses
 * @param nodes an address of each node, by id, in the same network as {@code nameServers}
 */
record ClientEndpoints(
        List<String> nameServers,
        Map<String, String> nodes,
        List<NodePort> ports,
        boolean usesTls) {

    /** Returns the address in the client's syntax, or an empty text if no node listens. */
    String addressOf(Client client) {
        List<String> all = of(client);
        if (all.isEmpty()) {
            return "";
        }
        String secure = usesTls ? "s://" : "://";
        return switch (client) {
            case ROCKETMQ -> String.join(";", all);
            // The Java client accepts several IPv4 addresses, but only one host name.
            case GRPC ->
                    all.stream().allMatch(each -> each.matches("[0-9.:]+"))
                            ? String.join(";", all)
                            : all.getFirst();
            case JMS -> "waystation://" + join("", all) + (usesTls ? "?tls=true" : "");
            case OPENWIRE -> "failover:(" + join(usesTls ? "ssl://" : "tcp://", all) + ")";
            case AMQP -> "failover:(" + join("amqp" + secure, all) + ")";
            case STOMP -> join("", all);
            case AMQP_WS, STOMP_WS -> join("ws" + secure, all);
            case HTTP -> join("http" + secure, all);
        };
    }

    private static String join(String scheme, List<String> endpoints) {
        return endpoints.stream().map(each -> scheme + each).collect(Collectors.joining(","));
    }

    /**
     * Returns each {@code host:port} that serves a client. A port's own address is no help, because
     * it may be a wildcard. A host that is no node's, such as a load balancer, gets the ports of
     * all nodes.
     */
    List<String> of(Client client) {
        if (client.protocol.isEmpty()) {
            return nameServers;
        }
        Set<String> endpoints = new LinkedHashSet<>();
        for (String server : nameServers) {
            String host = server.substring(0, server.lastIndexOf(':'));
            ports.stream()
                    .filter(port -> port.protocol().equals(client.protocol))
                    .filter(port -> port.state() == NodePort.State.LISTENING)
                    .filter(behind(server))
                    .map(port -> host + port.address().substring(port.address().lastIndexOf(':')))
                    .forEach(endpoints::add);
        }
        return List.copyOf(endpoints);
    }

    private Predicate<NodePort> behind(String server) {
        String host = server.substring(0, server.lastIndexOf(':') + 1);
        boolean isNode = nodes.values().stream().anyMatch(each -> each.startsWith(host));
        return port -> !isNode || nodes.getOrDefault(port.node(), "").startsWith(host);
    }

    /** Returns the name servers that do not listen for a client. */
    List<Problem> problemsOf(Client client) {
        List<Problem> problems = new ArrayList<>();
        for (NodePort port : ports) {
            Problem problem = problemOf(client, port);
            if (problem != null && !problems.contains(problem)) {
                problems.add(problem);
            }
        }
        return problems;
    }

    /** A node without any port is taken to be no name server, because those also serve gRPC. */
    private @Nullable Problem problemOf(Client client, NodePort port) {
        if (port.state() == NodePort.State.UNKNOWN) {
            boolean isListed = nameServers.stream().anyMatch(each -> behind(each).test(port));
            return isListed ? new Problem(port.node(), port.state(), "") : null;
        } else if (client.protocol.isEmpty() || port.state() == NodePort.State.NONE) {
            return null;
        } else if (port.protocol().equals(client.protocol)) {
            return port.state() == NodePort.State.LISTENING
                    ? null
                    : new Problem(port.node(), port.state(), port.address());
        }
        boolean runsPlugin =
                ports.stream()
                        .anyMatch(each ->
                                each.node().equals(port.node())
                                        && each.protocol().equals(client.protocol));
        return runsPlugin ? null : new Problem(port.node(), NodePort.State.NONE, "");
    }
}
