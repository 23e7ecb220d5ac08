package io.waystation.simulation.cluster;

import io.waystation.drill.cluster.SharedLinkKey;
import io.waystation.drill.cluster.TcpRelay;
import io.waystation.drlink.DrLink;
import io.waystation.drlink.LinkHost;
import io.waystation.drlink.LinkOptions;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.simulation.embedded.ReservedPorts;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.ClusterFeatures;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An in-process setup of two sites, a and b, with one broker group and an optional witness. Traffic
 * between the sites passes through TCP relays that can inject faults.
 */
final class TwoSites implements AutoCloseable {
    static final String TOPIC = "T";
    static final SiteKeys KEYS = newKeys();
    static final long LEASE_NS = TimeUnit.SECONDS.toNanos(3);

    private static final NodeId WITNESS = new NodeId("w");
    private static final long WAIT_S = Long.getLong("waystation.waitS", 180);

    final Path directory;
    final LinkedSite a;
    final LinkedSite b;

    private final ReservedPorts reserved = new ReservedPorts();
    private final Map<NodeId, Integer> ports = new HashMap<>();
    private final Map<String, TcpRelay> relays = new HashMap<>();
    private DrLink witness;

    TwoSites(Path directory, String strategyA, String strategyB) throws IOException {
        this.directory = directory;
        a = new LinkedSite(this, "a", strategyA);
        b = new LinkedSite(this, "b", strategyB);
        List<NodeId> all =
                Stream.of(a.nodes, b.nodes, List.of(WITNESS)).flatMap(List::stream).toList();
        int port = reserved.reserve(all.size());
        for (NodeId node : all) {
            ports.put(node, port);
            relays.put("a>" + node, new TcpRelay(port));
            relays.put("b>" + node, new TcpRelay(port++));
        }
        Stream.of(a, b).forEach(site -> site.configure(_ -> paired(site.name)));
    }

    static SiteKeys newKeys() {
        try {
            Path keys = Files.createTempDirectory("link-keys");
            SharedLinkKey key = SharedLinkKey.create(keys);
            SiteKeys loaded =
                    SiteKeys.of(new TlsFiles(key.keyStore(), null, key.passwordFile()).read("key"));
            for (Path path : List.of(key.keyStore(), key.passwordFile(), keys)) {
                Files.delete(path);
            }
            return loaded;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the initial configuration of a site, in which "a" is the primary. */
    SiteConfiguration paired(String site) {
        String nodes =
                Stream.of(a, b)
                        .flatMap(each ->
                                each.nodes.stream()
                                        .map(node -> each.name + "@" + route(site, node)))
                        .collect(Collectors.joining(","));
        return named(site).with(Map.of("nodes", nodes, "primary", "a", "startupWaitMs", "1h"));
    }

    private static SiteConfiguration named(String site) {
        return SiteConfiguration.NONE
                .withKeys(KEYS)
                .with("site", site)
                .with("leaseMs", Long.toString(TimeUnit.NANOSECONDS.toMillis(LEASE_NS)));
    }

    /** Changes a setting at both sites, first at "a"; see {@link LinkedSite#configure}. */
    void configure(String key, Object value) {
        a.configure(key, value);
        b.configure(key, value);
    }

    /** Adds a witness, and accepts the loss of an automatic failover over an asynchronous link. */
    void addWitness() {
        configure("failoverLoss", "accept");
        addWitnessOnly();
    }

    /** Starts a witness, and configures it at both sites. */
    void addWitnessOnly() {
        witness =
                new DrLink(
                        new LinkOptions(
                                WITNESS,
                                address(WITNESS),
                                directory.resolve("w"),
                                named(LinkOptions.WITNESS),
                                ClusterFeatures.latest()),
                        new LinkHost(
                                "default",
                                List::of,
                                Optional::empty,
                                Optional::empty,
                                () -> false));
        Stream.of(a, b).forEach(site -> site.configure("witness", route(site.name, WITNESS)));
    }

    void start() {
        a.start();
        b.start();
        awaitMirrored();
    }

    InetSocketAddress address(NodeId node) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(node));
    }

    /** Returns the {@code host:port} at which a site reaches a node. */
    String route(String site, NodeId to) {
        return "127.0.0.1:"
                + (to.value().startsWith(site)
                        ? ports.get(to)
                        : relays.get(site + ">" + to).port());
    }

    /**
     * Drops all traffic between two parties, each of which is site "a", site "b" or the witness
     * "w".
     */
    void cut(String first, String second) {
        cutConnections(first, second);
        cutConnections(second, first);
    }

    /**
     * Drops the outgoing connections from a site to the other site or to the witness "w". Incoming
     * connections are not affected.
     */
    void cutConnections(String from, String to) {
        relays.forEach((route, relay) -> {
            if (route.startsWith(from + ">" + to)) {
                Stream.of(TcpRelay.Direction.values()).forEach(relay::hold);
                relay.reset();
            }
        });
    }

    void heal() {
        relays.values().forEach(TcpRelay::release);
    }

    /** Restores only the outgoing connections from a site to the other site or to the witness. */
    void healConnections(String from, String to) {
        relays.forEach((route, relay) -> {
            if (route.startsWith(from + ">" + to)) {
                relay.release();
            }
        });
    }

    /** Returns how many bytes the relays have carried between the sites, in both directions. */
    long relayedBytes() {
        return relays.values().stream().mapToLong(TcpRelay::relayedBytes).sum();
    }

    void delay(long ms) {
        relays.values().forEach(relay -> relay.delay(ms));
    }

    /**
     * Waits until the link between the sites is working, and all running replicas of both sites
     * report the same state digest.
     */
    void awaitMirrored() {
        await(
                "equal sites",
                () -> {
                    Stream.of(a, b).forEach(site -> site.controller.expireOrphanedLease());
                    try {
                        return Stream.concat(a.replicas(), b.replicas())
                                                .map(replica -> replica.source().digest())
                                                .distinct()
                                                .count()
                                        == 1
                                && Stream.of(a, b)
                                        .map(LinkedSite::state)
                                        .allMatch(link ->
                                                link.state().equals("mirroring")
                                                        && link.detail().isEmpty());
                    } catch (WaystationException closedOrChanging) {
                        return false;
                    }
                });
    }

    void await(String description, Callable<Boolean> condition) {
        awaitValue(description, () -> Optional.of(condition.call()).filter(isMet -> isMet));
    }

    <T> T awaitValue(String description, Callable<Optional<T>> probe) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        try {
            while (System.nanoTime() - deadlineNs < 0) {
                Optional<T> value = probe.call();
                if (value.isPresent()) {
                    return value.get();
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        } catch (Exception e) {
            throw new AssertionError("Failed while waiting for " + description, e);
        }
        throw new AssertionError("Timed out waiting for " + description + "\n" + a + b);
    }

    @Override
    public void close() throws IOException {
        a.close();
        b.close();
        if (witness != null) {
            witness.close();
        }
        for (TcpRelay relay : relays.values()) {
            relay.close();
        }
        reserved.close();
    }
}
