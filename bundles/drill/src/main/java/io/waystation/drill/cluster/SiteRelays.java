package io.waystation.drill.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Relays the traffic between two local sites and their witness, adding the latency of a wide-area
 * network. Not thread-safe.
 */
final class SiteRelays implements AutoCloseable {
    private final Map<Route, TcpRelay> relays = new HashMap<>();
    private final Duration latency;

    private record Route(String fromSite, String toSite, int port) {}

    /** Rewrites the nodes' settings to use the relays. The nodes must not have been started yet. */
    SiteRelays(ClusterFile cluster, Duration latency) {
        this.latency = latency;
        try {
            for (ClusterNode initiator : cluster.nodes()) {
                Path file = initiator.home().resolve("etc/waystation.properties");
                String settings = Files.readString(file);
                for (ClusterNode acceptor : cluster.nodes()) {
                    if (!initiator.isWitness() && !initiator.site().equals(acceptor.site())) {
                        Route route =
                                new Route(
                                        initiator.site(),
                                        acceptor.site(),
                                        new LinkedSettings(cluster).port(acceptor));
                        settings =
                                settings.replaceAll(
                                        ":" + route.port + "\\b", ":" + relay(route).port());
                    }
                }
                Files.writeString(file, settings);
            }
        } catch (IOException e) {
            close();
            throw new ClusterException("Cannot connect the sites: " + e, e);
        }
    }

    private TcpRelay relay(Route route) throws IOException {
        TcpRelay relay = relays.get(route);
        if (relay == null) {
            relay = new TcpRelay(route.port, latency);
            relays.put(route, relay);
        }
        return relay;
    }

    /** Blocks all traffic between two sites. */
    void partition(String first, String second) {
        relays.forEach((route, relay) -> {
            if (Set.of(route.fromSite, route.toSite).equals(Set.of(first, second))) {
                Stream.of(TcpRelay.Direction.values()).forEach(relay::hold);
            }
        });
    }

    void dropConnections() {
        relays.values().forEach(TcpRelay::reset);
    }

    long relayedBytes() {
        return relays.values().stream().mapToLong(TcpRelay::relayedBytes).sum();
    }

    void heal() {
        relays.values().forEach(TcpRelay::release);
    }

    @Override
    public void close() {
        for (TcpRelay relay : relays.values()) {
            try {
                relay.close();
            } catch (IOException e) {
                throw new ClusterException("Cannot close a relay: " + e, e);
            }
        }
    }
}
