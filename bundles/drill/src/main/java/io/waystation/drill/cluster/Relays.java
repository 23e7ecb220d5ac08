package io.waystation.drill.cluster;

import io.waystation.drill.cluster.TcpRelay.Direction;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Routes each connection between the nodes of a local cluster through a TCP relay in this process,
 * so that it can be partitioned. Client and name server traffic bypasses the relays. Thread-safe.
 */
final class Relays implements NetworkLinks {

    private static final String SETTING = "cluster.nodes = ";

    private final Map<Pair, TcpRelay> relays = new HashMap<>();

    /**
     * The two ends of a connection. The node with the lexicographically smaller name initiates it.
     */
    private record Pair(String initiator, String acceptor) {}

    /**
     * Rewrites each node's settings so that it connects to its peers through relays. The nodes must
     * not be running yet.
     */
    Relays(List<ClusterNode> nodes, Duration latency) {
        try {
            for (ClusterNode initiator : nodes) {
                StringBuilder addresses = new StringBuilder();
                for (ClusterNode acceptor : nodes) {
                    addresses.append(addresses.isEmpty() ? "" : ",").append(acceptor.name());
                    addresses.append("@127.0.0.1:").append(port(initiator, acceptor, latency));
                }
                replace(
                        initiator.home().resolve("etc/waystation.properties"),
                        addresses.toString());
            }
        } catch (IOException e) {
            close();
            throw new ClusterException("The nodes cannot be connected: " + e, e);
        }
    }

    private int port(ClusterNode initiator, ClusterNode acceptor, Duration latency)
            throws IOException {
        if (initiator.name().compareTo(acceptor.name()) >= 0) {
            return acceptor.transportPort();
        }
        TcpRelay relay = new TcpRelay(acceptor.transportPort(), latency);
        relays.put(new Pair(initiator.name(), acceptor.name()), relay);
        return relay.port();
    }

    private static void replace(Path settings, String addresses) throws IOException {
        Files.write(
                settings,
                Files.readAllLines(settings).stream()
                        .map(line -> line.startsWith(SETTING) ? SETTING + addresses : line)
                        .toList());
    }

    @Override
    public void partition(String node, Collection<String> others, Set<Direction> directions) {
        relays.forEach((pair, relay) -> {
            if (pair.initiator().equals(node) && others.contains(pair.acceptor())) {
                directions.forEach(relay::hold);
            } else if (pair.acceptor().equals(node) && others.contains(pair.initiator())) {
                // The relay's directions are relative to the connection's initiator. This
                // node is the acceptor, so reverse them.
                directions.forEach(direction -> relay.hold(direction.opposite()));
            }
        });
    }

    @Override
    public void heal() {
        relays.values().forEach(TcpRelay::release);
    }

    @Override
    public void close() {
        for (TcpRelay relay : relays.values()) {
            try {
                relay.close();
            } catch (IOException e) {
                throw new ClusterException("A relay cannot be closed: " + e, e);
            }
        }
    }
}
