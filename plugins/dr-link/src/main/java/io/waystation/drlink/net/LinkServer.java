package io.waystation.drlink.net;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

import javax.net.ssl.SSLSocket;

/** The server on the link's port, with one thread per connection. Thread-safe. */
public final class LinkServer implements AutoCloseable {
    static final int IDLE_TIMEOUT_MS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(LinkServer.class);
    private static final int HANDSHAKE_TIMEOUT_MS = 10_000;
    private static final int CONNECTIONS_MAX = 512;
    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long ACCEPT_BACKOFF_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ServerSocket port;
    private final LinkKeys keys;
    private final BiConsumer<PacketReader, PacketWriter> handler;
    private final OpenSockets sockets = new OpenSockets();
    private final Thread acceptor;
    private volatile long nextWarningNs = System.nanoTime();

    /**
     * Opens the port.
     *
     * @param handler reads a request and writes the response; may block and throw
     * @throws WaystationException ({@code ERROR}) if the port cannot be opened
     */
    public LinkServer(
            InetSocketAddress address,
            LinkKeys keys,
            BiConsumer<PacketReader, PacketWriter> handler) {
        this.keys = keys;
        this.handler = handler;
        try {
            port = new ServerSocket(address.getPort(), CONNECTIONS_MAX, address.getAddress());
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "Cannot open dr.port " + address + ": " + e.getMessage(), e);
        }
        acceptor = Thread.ofPlatform().daemon().name("dr-accept").start(this::accept);
    }

    private void accept() {
        while (!port.isClosed()) {
            try {
                Socket socket = port.accept();
                sockets.add(socket);
                if (sockets.size() > CONNECTIONS_MAX) {
                    warn("more than " + CONNECTIONS_MAX + " connections");
                    sockets.discard(socket);
                } else {
                    Thread.ofPlatform().daemon().name("dr-connection").start(() -> serve(socket));
                }
            } catch (IOException e) {
                warn(LinkClient.describe(e));
                LockSupport.parkNanos(port.isClosed() ? 0 : ACCEPT_BACKOFF_NS);
            }
        }
    }

    private void serve(Socket plain) {
        try {
            SSLSocket secured = handshake(plain);
            secured.setSoTimeout(IDLE_TIMEOUT_MS);
            while (!port.isClosed()) {
                LinkFrames.write(
                        secured, respond(LinkFrames.read(secured, LinkFrames.REQUEST_BYTES_MAX)));
            }
        } catch (IOException e) {
            LOG.debug("Connection from {} ended", plain.getRemoteSocketAddress(), e);
        } finally {
            sockets.discard(plain);
        }
    }

    private SSLSocket handshake(Socket plain) throws IOException {
        // Use a deadline instead of a read timeout, so that a slow unauthenticated peer cannot keep
        // its connection slot.
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        var unused =
                finished.completeOnTimeout(false, HANDSHAKE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .thenAccept(
                                inTime -> {
                                    if (!inTime) {
                                        sockets.discard(plain);
                                    }
                                });
        try {
            return keys.secure(plain, false);
        } catch (IOException e) {
            warn(
                    "the TLS handshake with "
                            + plain.getRemoteSocketAddress()
                            + " failed: "
                            + LinkClient.describe(e));
            throw e;
        } finally {
            finished.complete(true);
        }
    }

    private PacketWriter respond(PacketReader request) {
        try {
            long version = request.number();
            Check.input(
                    version == LinkFrames.VERSION,
                    "Link protocol version %s is not supported; this node uses version %s",
                    version,
                    LinkFrames.VERSION);
            PacketWriter response = new PacketWriter().number(LinkFrames.SUCCESS);
            handler.accept(request, response);
            return response;
        } catch (WaystationException e) {
            return new PacketWriter()
                    .number(e.category() == Category.RETRY ? LinkFrames.RETRY : LinkFrames.ERROR)
                    .text(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("A link request failed", e);
            return new PacketWriter().number(LinkFrames.ERROR).text(e.toString());
        }
    }

    private void warn(String reason) {
        long nowNs = System.nanoTime();
        if (!port.isClosed() && nowNs - nextWarningNs >= 0) {
            nextWarningNs = nowNs + WARNING_INTERVAL_NS;
            LOG.warn("Refused a connection to dr.port: {}", reason);
        }
    }

    /** Closes all connections; the port is free on return. */
    @Override
    public void close() {
        try {
            port.close();
            acceptor.join(HANDSHAKE_TIMEOUT_MS);
        } catch (IOException e) {
            LOG.warn("Failed to close dr.port", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        sockets.close();
    }
}
