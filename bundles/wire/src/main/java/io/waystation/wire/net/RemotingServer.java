package io.waystation.wire.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.Promise;
import io.waystation.wire.health.HealthCheck;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A server that listens on one port and passes all requests to one handler. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored")
public final class RemotingServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RemotingServer.class);
    private static final int BACKLOG = 1024;
    private static final long RELEASE_MS = 3_000;

    /** This process's servers whose advertised address is mapped, by that unresolved address. */
    private static final Map<InetSocketAddress, RemotingServer> MAPPED = new ConcurrentHashMap<>();

    /** This process's servers by their unresolved advertised address, mapped or not. */
    private static final Map<InetSocketAddress, RemotingServer> ADVERTISED =
            new ConcurrentHashMap<>();

    private final RequestHandler handler;
    private final RemotingOptions options;
    private final MemoryBudget budget;

    private final LogLimiter logLimiter = new LogLimiter();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final Channel listener;
    private final Runnable stopRechecking;
    private volatile boolean closed;

    private RemotingServer(
            InetSocketAddress address,
            IoThreads threads,
            RequestHandler handler,
            RemotingOptions options)
            throws IOException {
        this.handler = handler;
        this.options = options;
        budget = threads.budget();
        stopRechecking =
                options.onPeerChange(
                        () -> connections.forEach(each -> each.onLoop(each::recheckPeer)));
        ChannelFuture bound = bootstrap(threads).bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            stopRechecking.run();
            throw new IOException("cannot listen on " + address, bound.cause());
        }
        listener = bound.channel();
    }

    /**
     * Starts a server, which listens until {@link #close}.
     *
     * @param address the address to bind; port 0 selects a free port, see {@link #address}
     * @param threads the I/O threads, which the caller must close; servers and clients may share
     *     them
     * @throws IOException if the address cannot be bound
     */
    public static RemotingServer start(
            InetSocketAddress address,
            IoThreads threads,
            RequestHandler handler,
            RemotingOptions options)
            throws IOException {
        return new RemotingServer(address, threads, handler, options);
    }

    private ServerBootstrap bootstrap(IoThreads threads) {
        int high = options.writeHighBytes();
        return new ServerBootstrap()
                .group(threads.group())
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .handler(new Admission(logLimiter))
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(high / 2, high))
                .childHandler(
                        new ChannelInitializer<SocketChannel>() {
                            @Override
                            protected void initChannel(SocketChannel channel) {
                                accept(channel);
                            }
                        });
    }

    /**
     * Returns the client's end of a new pipe to the server of this process that advertises an
     * address, or null if none does.
     */
    static @Nullable Pipe pipeTo(InetSocketAddress address, EventLoop loop) {
        RemotingServer own =
                ADVERTISED.get(
                        InetSocketAddress.createUnresolved(
                                address.getHostString(), address.getPort()));
        if (own == null) {
            return null;
        }
        Pipe client = new Pipe(own.reachableAddress());
        int high = own.options.writeHighBytes();
        Pipe accepted = client.peer();
        accepted.config().setWriteBufferWaterMark(new WriteBufferWaterMark(high / 2, high));
        accepted.pipeline()
                .addLast(
                        new ChannelInitializer<Pipe>() {
                            @Override
                            protected void initChannel(Pipe channel) {
                                own.accept(channel);
                            }
                        });
        loop.register(accepted);
        return client;
    }

    private void accept(Channel channel) {
        if (closed || connections.size() >= options.connectionsMax()) {
            if (logLimiter.permits()) {
                LOG.warn(
                        "connection from {} refused: {} are open",
                        channel.remoteAddress(),
                        connections.size());
            }
            channel.close();
            return;
        }
        Connection connection = new Connection(channel, handler, options, logLimiter, budget);
        connections.add(connection);
        channel.closeFuture().addListener(done -> connections.remove(connection));
        if (channel instanceof Pipe) {
            channel.pipeline().addLast(connection);
            return;
        }
        channel.pipeline().addLast(new ResetOnCrash(), new ProxyHeader(options.trustedProxies()));
        HealthCheck check = options.healthCheck();
        if (check != null) {
            channel.pipeline().addLast(check.newHandler());
        }
        channel.pipeline().addLast(new TlsDetector(connection, options), connection);
    }

    /** Returns the bound address, with the actual port. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /**
     * Declares the address that routes give for this server. A mapped one often exists only outside
     * the machine or container, so clients in this process then connect to the bound address.
     * Blocks for a name lookup.
     */
    public void advertiseAs(String host, int port) {
        ADVERTISED.put(InetSocketAddress.createUnresolved(host, port), this);
        if (port != address().getPort() || !isLocal(host)) {
            MAPPED.put(InetSocketAddress.createUnresolved(host, port), this);
        }
    }

    private static boolean isLocal(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Returns where this process connects in order to reach an address. */
    static InetSocketAddress unmapped(InetSocketAddress address) {
        RemotingServer own =
                MAPPED.get(
                        InetSocketAddress.createUnresolved(
                                address.getHostString(), address.getPort()));
        return own == null ? address : own.reachableAddress();
    }

    private InetSocketAddress reachableAddress() {
        InetSocketAddress bound = address();
        return bound.getAddress().isAnyLocalAddress()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), bound.getPort())
                : bound;
    }

    /** Returns a live view of the open connections. */
    public Collection<AcceptedConnection> connections() {
        return Collections.unmodifiableCollection(connections);
    }

    public int connectionCount() {
        return connections.size();
    }

    /** Returns the number of connections beyond which new ones are closed. */
    public int connectionsMax() {
        return options.connectionsMax();
    }

    /**
     * Returns this process's open file descriptors. Those other than connections are counted only
     * when a server accepts one.
     */
    public static long descriptorCount() {
        return ConnectionLimit.PROCESS.used();
    }

    /** Returns the {@link #descriptorCount} beyond which all servers close new connections. */
    public static long descriptorsMax() {
        return ConnectionLimit.PROCESS.usable();
    }

    /**
     * Flushes and closes all current connections without waiting, so that clients try another
     * server. They may reconnect later.
     */
    public void sendAway() {
        connections.forEach(Connection::close);
    }

    /**
     * Resets the connections to one local address, which is about to be removed from this machine.
     * Responses that the kernel cannot send at once are lost. Waits up to 3 s; must not be called
     * from an I/O thread.
     */
    public void resetConnectionsTo(InetAddress local) {
        List<Connection> affected =
                connections.stream()
                        .filter(each -> each.isConnectedTo(local))
                        .collect(Collectors.toList());
        Connection.endAll(affected, Connection::reset);
        affected.stream()
                .map(Connection::eventLoop)
                .distinct()
                .forEach(RemotingServer::awaitSocketRelease);
    }

    /** Stops accepting connections. Existing connections stay open. */
    public void stopAccepting() {
        closed = true;
        MAPPED.values().remove(this);
        ADVERTISED.values().remove(this);
        listener.close().awaitUninterruptibly();
        awaitSocketRelease(listener.eventLoop());
    }

    /**
     * The JDK closes a registered socket only in the next select operation. A task that the I/O
     * thread schedules for itself runs after that.
     */
    private static void awaitSocketRelease(EventLoop loop) {
        if (!loop.isShuttingDown()) {
            Promise<Boolean> released = loop.newPromise();
            loop.execute(() -> loop.schedule(() -> released.setSuccess(true), 0, TimeUnit.SECONDS));
            released.awaitUninterruptibly(RELEASE_MS);
        }
    }

    /**
     * Stops accepting connections, then flushes and closes the existing ones, waiting up to 3 s.
     * Must not be called from an I/O thread.
     */
    @Override
    public void close() {
        stopAccepting();
        Connection.endAll(connections, Connection::close);
        stopRechecking.run();
    }
}
