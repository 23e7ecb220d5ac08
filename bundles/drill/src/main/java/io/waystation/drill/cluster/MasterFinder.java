package io.waystation.drill.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Finds the broker port of a group's master with the health check that load balancers use.
 * Thread-safe.
 *
 * @param ports the broker ports of the replicas
 */
record MasterFinder(String group, List<Integer> ports) implements TcpRelay.Target {
    private static final int CHECK_TIMEOUT_MS = 2_000;
    private static final String HEALTHY = "HTTP/1.1 200";

    @Override
    public int port() throws IOException {
        // All are checked, because a replica that is never checked raises an alarm.
        List<Integer> masters = ports.stream().filter(this::isMaster).toList();
        if (masters.isEmpty()) {
            // Holding the connection would deliver a send that the client has meanwhile repeated.
            throw new IOException(group + " has no master");
        }
        return masters.getFirst();
    }

    private boolean isMaster(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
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
