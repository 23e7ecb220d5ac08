package io.waystation.nameserver;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;

/** A loopback proxy that records the traffic of a port in both directions, and can corrupt it. */
final class RecordingProxy implements AutoCloseable {
    private final ServerSocket server;
    private volatile int target;
    private final ByteArrayOutputStream recorded = new ByteArrayOutputStream();
    private final AtomicBoolean corruptsNext = new AtomicBoolean();
    private volatile boolean hasCorruptedConnectionEnded;

    RecordingProxy(int target) throws IOException {
        this.target = target;
        server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Changes the target of new connections, as a changed DNS record does. */
    void redirect(int port) {
        target = port;
    }

    boolean hasSeen(String text) {
        return recorded.toString(StandardCharsets.ISO_8859_1).contains(text);
    }

    /** Flips one bit in the middle of the next read of at least 4 KiB, which only routes fill. */
    void corruptNextRoutes() {
        corruptsNext.set(true);
    }

    boolean hasCorruptedConnectionEnded() {
        return hasCorruptedConnectionEnded;
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                connect(server.accept());
            } catch (IOException closedOrRefused) {
                // The loop ends if the proxy was closed; a member that was refused tries again.
            }
        }
    }

    private void connect(Socket client) throws IOException {
        try {
            Socket member = new Socket(InetAddress.getLoopbackAddress(), target);
            Thread.ofPlatform().daemon().start(() -> forward(client, member));
            Thread.ofPlatform().daemon().start(() -> forward(member, client));
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[64 * 1024];
        boolean isCorrupted = false;
        try (from;
                to) {
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                if (count >= 4_096 && corruptsNext.getAndSet(false)) {
                    buffer[count / 2] ^= 1;
                    isCorrupted = true;
                }
                recorded.write(buffer, 0, count);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException closed) {
            // Either end may close the connection.
        }
        if (isCorrupted) {
            hasCorruptedConnectionEnded = true;
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
