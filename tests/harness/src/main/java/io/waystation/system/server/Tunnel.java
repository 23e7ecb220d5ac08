package io.waystation.system.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Forwards a local port into another network namespace, as {@code ssh -L} does. Thread-safe. */
public final class Tunnel implements AutoCloseable {
    private static final String RELAY =
            "exec 3<>/dev/tcp/$0/$1 || exit; cat <&0 >&3 & exec cat <&3";

    private final ServerSocket port = new ServerSocket();
    private final Supplier<ProcessBuilder> relay;

    /** Opens a tunnel into the network namespace that a command prefix enters. */
    public Tunnel(
            InetSocketAddress local,
            List<String> commandPrefix,
            Supplier<String> host,
            int remotePort)
            throws IOException {
        port.bind(local);
        relay =
                () ->
                        new ProcessBuilder(
                                Stream.concat(
                                                commandPrefix.stream(),
                                                Stream.of(
                                                        "bash",
                                                        "-c",
                                                        RELAY,
                                                        host.get(),
                                                        Integer.toString(remotePort)))
                                        .toList());
        Thread.ofPlatform().daemon().start(this::accept);
    }

    public String url() {
        return "http://127.0.0.1:" + port.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = port.accept();
                Process node = relay.get().start();
                copy(client.getInputStream(), node.getOutputStream(), node);
                copy(node.getInputStream(), client.getOutputStream(), node);
            }
        } catch (IOException ignored) {
            // The tunnel is closed.
        }
    }

    private static void copy(InputStream from, OutputStream to, Process node) {
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    try (to) {
                        byte[] buffer = new byte[65_536];
                        for (int length = from.read(buffer);
                                length > 0;
                                length = from.read(buffer)) {
                            to.write(buffer, 0, length);
                            to.flush();
                        }
                    } catch (IOException ignored) {
                        // One side has closed the connection.
                    }
                    node.destroy();
                });
    }

    @Override
    public void close() throws IOException {
        port.close();
    }
}
