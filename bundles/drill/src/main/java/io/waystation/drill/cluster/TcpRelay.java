package io.waystation.drill.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * A TCP proxy to a local port that can simulate network faults. It simulates packet loss as an
 * application sees it: {@linkplain #hold held} data is delayed, and is lost only if either end
 * closes the connection first. EOF is delayed in the same way.
 *
 * <p>Thread-safe. Each direction of a connection has a virtual thread.
 */
public final class TcpRelay implements AutoCloseable {

    /** A direction of traffic through the relay. */
    public enum Direction {
        /** From the connecting client to the target. */
        FORWARD,
        /** From the target to the connecting client. */
        BACKWARD;

        Direction opposite() {
            return this == FORWARD ? BACKWARD : FORWARD;
        }
    }

    /** Chooses the loopback port to which a new connection is forwarded. It may block. */
    interface Target {
        int port() throws IOException;
    }

    private final ServerSocket listener;
    private final Target target;
    private final Duration latency;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final LongAdder relayedBytes = new LongAdder();

    // Guarded by this.
    private final Set<Direction> held = EnumSet.noneOf(Direction.class);
    private long delayMs;

    /**
     * Creates a relay without latency.
     *
     * @param target the loopback port to which connections are forwarded
     */
    public TcpRelay(int target) throws IOException {
        this(target, Duration.ZERO);
    }

    /**
     * Creates a relay that adds the given latency in each direction. Unlike {@link #delay}, this
     * latency does not limit throughput.
     */
    public TcpRelay(int target, Duration latency) throws IOException {
        this(0, () -> target, latency);
    }

    TcpRelay(int port, Target target, Duration latency) throws IOException {
        this.latency = latency;
        this.target = target;
        listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().name("relay").start(this::accept);
    }

    /** Returns the port on which the relay listens. */
    public int port() {
        return listener.getLocalPort();
    }

    /** Returns the number of bytes forwarded so far, in both directions. */
    public long relayedBytes() {
        return relayedBytes.sum();
    }

    /**
     * Holds back all traffic in one direction. Holding both directions simulates a partition or a
     * frozen peer.
     */
    public synchronized void hold(Direction direction) {
        held.add(direction);
    }

    /** Delivers all held traffic and resumes forwarding in both directions. */
    public synchronized void release() {
        held.clear();
        notifyAll();
    }

    /**
     * Delays each chunk of up to 64 KiB by the given time. Chunks are delayed one after another,
     * which also limits throughput.
     */
    public synchronized void delay(long ms) {
        delayMs = ms;
    }

    /**
     * Closes all current connections, as if the peer had been killed. New connections are still
     * accepted.
     */
    public void reset() {
        List.copyOf(sockets).forEach(this::close);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                sockets.add(client);
                Thread.ofVirtual().name("relay").start(() -> connect(client));
            }
        } catch (IOException e) {
            // The relay was closed. Close all connections again, in case one was accepted while the
            // relay was closing.
            reset();
        }
    }

    private void connect(Socket client) {
        Socket upstream = new Socket();
        sockets.add(upstream);
        try {
            awaitForwarding(Direction.FORWARD);
            upstream.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), target.port()));
            Thread.ofVirtual()
                    .name("relay")
                    .start(() -> pump(upstream, client, Direction.BACKWARD));
        } catch (IOException e) {
            close(upstream);
        }
        pump(client, upstream, Direction.FORWARD);
    }

    private void pump(Socket from, Socket to, Direction direction) {
        try (DelayLine line = new DelayLine(from.getInputStream(), latency)) {
            from.setTcpNoDelay(true);
            for (byte[] chunk = line.next(); chunk.length > 0; chunk = line.next()) {
                awaitForwarding(direction);
                relayedBytes.add(chunk.length);
                to.getOutputStream().write(chunk);
            }
            awaitForwarding(direction);
            to.shutdownOutput();
            if (from.isOutputShutdown()) {
                close(from);
                close(to);
            }
        } catch (IOException e) {
            close(from);
            close(to);
        }
    }

    private synchronized void awaitForwarding(Direction direction) throws IOException {
        try {
            long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
            for (long leftNs = untilNs - System.nanoTime();
                    leftNs > 0;
                    leftNs = untilNs - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            }
            while (held.contains(direction)) {
                wait();
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    private void close(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        reset();
        release();
    }
}
