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
 * Carries the DR link between two local sites and their witness, with the delay of a long-distance
 * line. Not thread-safe.
 */
final class SiteRelays implements AutoCloseable {
    private static final Duration LATENCY = Duration.ofMillis(50);

    private final Map<Route, TcpRelay> relays = new HashMap<>();

    private record Route(String fromSite, String toSite, int port) {}

    /** Redirects the nodes' settings; call it before their first start. */
    SiteRelays(ClusterFile cluster) {
        try {
            for (ClusterNode caller : cluster.nodes()) {
                Path file = caller.home().resolve("etc/waystation.properties");
                String settings = Files.readString(file);
                for (ClusterNode called : cluster.nodes()) {
                    if (!caller.isWitness() && !caller.site().equals(called.site())) {
                        Route route =
                                new Route(
                                        caller.site(),
                                        called.site(),
                                        new LinkedSettings(cluster).port(called));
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
            relay = new TcpRelay(route.port, LATENCY);
            relays.put(route, relay);
        }
        return relay;
    }

    /** Holds all traffic between two sites. */
    void cut(String first, String second) {
        relays.forEach(
                (route, relay) -> {
                    if (Set.of(route.fromSite, route.toSite).equals(Set.of(first, second))) {
                        Stream.of(TcpRelay.Direction.values()).forEach(relay::hold);
                    }
                });
    }

    void heal() {
        relays.values().forEach(TcpRelay::pass);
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
