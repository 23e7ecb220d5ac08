package io.waystation.transport;

import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * In-process transports for the nodes n1, n2 and so on, each on an ephemeral port. Nodes with
 * higher ids accept the connections, so they start first. A node that has not started yet is listed
 * with a placeholder port, which is never dialled.
 */
final class Cluster implements AutoCloseable {
    static final String SECRET = "known to every node";

    /** A long idle timeout, so that a pause of the machine closes no connection. */
    private static final int IDLE_TIMEOUT_MS =
            (int) TimeUnit.SECONDS.toMillis(RecordingListener.TIMEOUT_S);

    private final Map<String, TcpTransport> transports = new TreeMap<>();
    private final Map<String, String> addresses = new TreeMap<>();

    /** Declares the nodes without starting them. */
    Cluster(String... nodes) {
        for (String node : nodes) {
            addresses.put(node, "127.0.0.1:1");
        }
    }

    static Cluster started(int nodes) {
        Cluster cluster =
                new Cluster(
                        IntStream.rangeClosed(1, nodes)
                                .mapToObj(i -> "n" + i)
                                .toArray(String[]::new));
        for (int i = nodes; i >= 1; i--) {
            cluster.start("n" + i, 0);
        }
        return cluster;
    }

    /** Restarts a node on its previous port, retrying while another socket briefly occupies it. */
    TcpTransport restart(String node) {
        int port = transport(node).port();
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(RecordingListener.TIMEOUT_S);
        while (true) {
            try {
                return start(node, port);
            } catch (WaystationException taken) {
                if (System.nanoTime() - deadlineNs > 0) {
                    throw taken;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
        }
    }

    TcpTransport start(String node, int port) {
        String[] entries =
                addresses.entrySet().stream()
                        .map(entry -> entry.getKey() + "@" + entry.getValue())
                        .toArray(String[]::new);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        TcpTransport transport =
                TcpTransport.start(
                        ClusterNodes.parse(new NodeId(node), null, entries),
                        address,
                        SECRET,
                        IDLE_TIMEOUT_MS);
        transports.put(node, transport);
        addresses.put(node, "127.0.0.1:" + transport.port());
        return transport;
    }

    TcpTransport transport(String node) {
        TcpTransport transport = transports.get(node);
        if (transport == null) {
            throw new AssertionError("no " + node);
        }
        return transport;
    }

    static ByteBuffer text(String text) {
        return StandardCharsets.UTF_8.encode(text);
    }

    @Override
    public void close() {
        transports.values().forEach(TcpTransport::close);
    }
}
