package io.waystation.transport;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.internal.tls.TlsStatus;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.features.PeerLevels;
import io.waystation.transport.tls.TlsService;
import io.waystation.transport.tls.TlsSetup;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * In-process transports with TLS services. Start the nodes with higher ids first, because they
 * accept the connections.
 */
final class TlsNodes implements AutoCloseable {
    record Node(TlsService tls, TcpTransport transport, RecordingListener links) {
        TlsStatus status() {
            return tls.admin().status();
        }

        X509Certificate authority() {
            return tls.identity().map(identity -> identity.chain().getLast()).orElse(null);
        }
    }

    private final Path directory;
    private final Map<String, Node> running = new TreeMap<>();
    volatile Duration clockOffset = Duration.ZERO;

    /** The advertised address of each node that has one; it applies at the node's start. */
    final Map<String, String> advertised = new TreeMap<>();

    ClusterFeatures features = ClusterFeatures.latest();

    TlsNodes(Path directory) {
        this.directory = directory;
    }

    Node start(String name, TlsPolicy minimum) {
        return start(name, minimum, null, null, Cluster.SECRET);
    }

    Node start(String name, TlsPolicy minimum, Path certificate, Path trust, String secret) {
        NodeId id = new NodeId(name);
        TlsService tls =
                new TlsService(
                        new TlsSetup(
                                id,
                                false,
                                directory.resolve(name),
                                minimum,
                                certificate == null ? null : new TlsFiles(certificate, null, null),
                                trust,
                                () ->
                                        Set.copyOf(
                                                List.of(
                                                        "localhost",
                                                        "127.0.0.1",
                                                        advertised.getOrDefault(
                                                                name, "localhost"))),
                                advertised.containsKey(name)
                                        ? Set.of(advertised.get(name))
                                        : Set.of(),
                                Set.of()),
                        () -> Instant.now().plus(clockOffset));
        List<String> entries = new ArrayList<>(List.of(name + "@127.0.0.1:1"));
        running.forEach(
                (other, node) -> entries.add(other + "@127.0.0.1:" + node.transport().port()));
        TcpTransport transport =
                TcpTransport.start(
                        ClusterNodes.parse(id, null, entries.toArray(String[]::new)),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        secret,
                        180_000,
                        new PeerLevels(() -> FeatureLevel.BASE),
                        tls.peers());
        RecordingListener links = new RecordingListener();
        transport.open("links", links);
        tls.start(transport, features);
        running.put(name, new Node(tls, transport, links));
        return running.get(name);
    }

    void stop(String name) {
        Node node = running.remove(name);
        node.tls().close();
        node.transport().close();
    }

    static void await(String what, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadlineNs, what);
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }
}
