package io.waystation.jmstests.bridge;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;

/** Relays connections to a broker on loopback, at no more than 500 kB/s each. Thread-safe. */
final class SlowLink implements AutoCloseable {
    private static final int BYTES_PER_MS = 500;

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    SlowLink(VendorProcess broker) throws IOException {
        Thread.ofVirtual().start(() -> accept(URI.create(broker.url).getPort()));
    }

    String url() {
        return "tcp://127.0.0.1:" + server.getLocalPort();
    }

    private void accept(int port) {
        try {
            while (true) {
                Socket client = server.accept();
                Socket broker = new Socket(InetAddress.getLoopbackAddress(), port);
                Thread.ofVirtual().start(() -> copy(client, broker));
                Thread.ofVirtual().start(() -> copy(broker, client));
            }
        } catch (IOException e) {
            if (!server.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            byte[] buffer = new byte[8_192];
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                Thread.sleep(count / BYTES_PER_MS);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException | InterruptedException e) {
            System.getLogger("link").log(System.Logger.Level.DEBUG, "A connection has ended", e);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
