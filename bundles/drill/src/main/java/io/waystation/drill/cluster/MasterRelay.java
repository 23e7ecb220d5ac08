package io.waystation.drill.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A loopback port that leads to a group's master, which it finds with the health check that load
 * balancers use. It runs until this process ends. Not thread-safe.
 */
final class MasterRelay {
    private static final int CHECK_TIMEOUT_MS = 2_000;
    private static final String HEALTHY = "HTTP/1.1 200";

    private final String group;
    private final List<Integer> brokerPorts;
    private final int port = FreePorts.allocate(1);
    private CompletableFuture<TcpRelay> relay;

    MasterRelay(String group, List<Integer> brokerPorts) {
        this.group = group;
        this.brokerPorts = brokerPorts;
        relay = CompletableFuture.completedFuture(open());
    }

    String address() {
        return ClusterNode.LOOPBACK + ":" + port;
    }

    /**
     * Closes the port, ends the master, and opens the port in the background once there is a new
     * one. A client then fails at once. It would wait for its timeout on a connection that is
     * accepted and closed, and a connection that is held would deliver a send beside its repeat.
     */
    void failOver(Runnable endMaster, Duration timeout) {
        try {
            relay.join().close();
            endMaster.run();
        } catch (IOException e) {
            throw new ClusterException("Cannot close " + address() + ": " + e, e);
        } finally {
            relay =
                    CompletableFuture.supplyAsync(
                            () -> reopen(timeout), Thread::startVirtualThread);
        }
    }

    /** Waits until the port is open again after a failover, and throws if it cannot be. */
    void awaitOpen() {
        TcpRelay _ = relay.join();
    }

    private TcpRelay reopen(Duration timeout) {
        new Awaiter(_ -> {}).await(timeout, () -> masters().isEmpty() ? "there is no master" : "");
        return open();
    }

    private TcpRelay open() {
        try {
            return new TcpRelay(port, this::masterPort, Duration.ZERO);
        } catch (IOException e) {
            throw new ClusterException("Cannot open " + address() + ": " + e, e);
        }
    }

    private int masterPort() throws IOException {
        return masters().stream()
                .findFirst()
                .orElseThrow(() -> new IOException(group + " has no master"));
    }

    /** Checks all replicas, because one that is never checked raises an alarm. */
    private List<Integer> masters() {
        return brokerPorts.stream().filter(this::isMaster).toList();
    }

    private boolean isMaster(int brokerPort) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), brokerPort)) {
            socket.setSoTimeout(CHECK_TIMEOUT_MS);
            String request = "GET /health/master/" + group + " HTTP/1.0\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            byte[] status = socket.getInputStream().readNBytes(HEALTHY.length());
            return new String(status, StandardCharsets.US_ASCII).endsWith(" 200");
        } catch (IOException down) {
            return false;
        }
    }
}
