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

/**
 * A cable between those that call its port and one other port of this machine, which can be pulled.
 * Like a network that loses packets it keeps TCP's promise: what is {@linkplain #hold held} comes
 * later or, when a connection was given up at an end, never; the end of a connection is held, too.
 * Thread-safe; a virtual thread for each direction of a connection.
 */
public final class TcpRelay implements AutoCloseable {

    /** A way through the relay. */
    public enum Direction {
        /** From those that call the relay. */
        FORWARD,
        /** To them. */
        BACKWARD;

        Direction other() {
            return this == FORWARD ? BACKWARD : FORWARD;
        }
    }

    private final ServerSocket port;
    private final InetSocketAddress target;
    private final Duration latency;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    // Guarded by this.
    private final Set<Direction> held = EnumSet.noneOf(Direction.class);
    private long delayMs;

    /**
     * @param target what the port stands for; a port on loopback
     */
    public TcpRelay(int target) throws IOException {
        this(target, Duration.ZERO);
    }

    /**
     * Creates a relay with a latency in each direction, which unlike {@link #delay} does not limit
     * throughput.
     */
    public TcpRelay(int target, Duration latency) throws IOException {
        this.latency = latency;
        this.target = new InetSocketAddress(InetAddress.getLoopbackAddress(), target);
        port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().name("relay").start(this::accept);
    }

    /** The one to call. */
    public int port() {
        return port.getLocalPort();
    }

    /** From now on nothing gets through this way: a cut cable, or with both ways a frozen peer. */
    public synchronized void hold(Direction direction) {
        held.add(direction);
    }

    /** All that is held and all that follows gets through. */
    public synchronized void pass() {
        held.clear();
        notifyAll();
    }

    /** Each chunk of up to 64 KiB takes as long, and no other is under way meanwhile. */
    public synchronized void delay(long ms) {
        delayMs = ms;
    }

    /** Ends all connections that there are, as when a process is killed; not those made again. */
    public void reset() {
        List.copyOf(sockets).forEach(this::close);
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = port.accept();
                sockets.add(caller);
                Thread.ofVirtual().name("relay").start(() -> connect(caller));
            }
        } catch (IOException e) {
            // The relay was closed; perhaps after it had accepted once more.
            reset();
        }
    }

    private void connect(Socket caller) {
        Socket called = new Socket();
        sockets.add(called);
        try {
            awaitPassage(Direction.FORWARD);
            called.connect(target);
            Thread.ofVirtual().name("relay").start(() -> pump(called, caller, Direction.BACKWARD));
        } catch (IOException e) {
            close(called);
        }
        pump(caller, called, Direction.FORWARD);
    }

    private void pump(Socket from, Socket to, Direction direction) {
        try (DelayLine line = new DelayLine(from.getInputStream(), latency)) {
            from.setTcpNoDelay(true);
            for (byte[] chunk = line.next(); chunk.length > 0; chunk = line.next()) {
                awaitPassage(direction);
                to.getOutputStream().write(chunk);
            }
            awaitPassage(direction);
            to.shutdownOutput();
        } catch (IOException e) {
            close(from);
            close(to);
        }
    }

    private synchronized void awaitPassage(Direction direction) throws IOException {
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
        port.close();
        reset();
        pass();
    }
}
