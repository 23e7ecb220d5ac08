package io.waystation.wire.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

/**
 * Opens channels to servers. It neither pools nor reopens them. Requests from a server go to the
 * handler. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class RemotingClient implements AutoCloseable {

    /**
     * The Netty channel attribute that holds the channel's {@link Connection}. It cannot be looked
     * up in the pipeline instead, because the pipeline is empty if the server closes the channel
     * immediately.
     */
    private static final AttributeKey<Connection> CONNECTION =
            AttributeKey.valueOf(RemotingClient.class, "connection");

    private static final AttributeKey<Future<?>> HANDSHAKE =
            AttributeKey.valueOf(RemotingClient.class, "handshake");

    /**
     * The minimum TLS handshake timeout. A JVM's first handshake loads many classes, so it is slow
     * even on a fast network.
     */
    private static final int HANDSHAKE_TIMEOUT_MS_MIN = 3_000;

    private final IoThreads threads;
    private final RequestHandler handler;
    private final RemotingOptions options;
    private final LogLimiter logLimiter = new LogLimiter();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    /**
     * An unlimited memory budget. A client needs no limit, because the limit on calls in flight
     * already bounds its memory use.
     */
    private final MemoryBudget unlimited = new MemoryBudget(Long.MAX_VALUE);

    private volatile boolean closed;

    /**
     * Creates a client.
     *
     * @param threads the I/O threads, which the caller must close
     * @param handler handles requests from servers
     */
    public RemotingClient(IoThreads threads, RequestHandler handler, RemotingOptions options) {
        this.threads = threads;
        this.handler = handler;
        this.options = options;
    }

    /**
     * Opens a connection. The future completes on the I/O thread, and fails with {@link
     * CallException} if the connect fails or times out.
     */
    public CompletableFuture<RemotingChannel> connect(InetSocketAddress address, int timeoutMs) {
        return open(address, RemotingServer.unmapped(address), timeoutMs);
    }

    /**
     * Like {@link #connect}, but takes other processes' way to a server in this one; see {@link
     * RemotingServer#advertiseAs}.
     */
    public CompletableFuture<RemotingChannel> connectAsAdvertised(
            InetSocketAddress address, int timeoutMs) {
        return open(address, address, timeoutMs);
    }

    /**
     * Like {@link #connect}, but reaches a server of this process without a socket, which saves
     * four system calls per request. Such a connection has no TLS, and passes no {@link PeerCheck}.
     */
    public CompletableFuture<RemotingChannel> connectDirectly(
            InetSocketAddress address, int timeoutMs) {
        EventLoop loop = threads.group().next();
        Pipe pipe = closed || loop.isShuttingDown() ? null : RemotingServer.pipeTo(address, loop);
        if (pipe == null) {
            return connect(address, timeoutMs);
        }
        int high = options.writeHighBytes();
        pipe.config().setWriteBufferWaterMark(new WriteBufferWaterMark(high / 2, high));
        pipe.pipeline().addLast(initializer(address, timeoutMs));
        return whenOpen(loop.register(pipe), address);
    }

    private CompletableFuture<RemotingChannel> open(
            InetSocketAddress address, InetSocketAddress target, int timeoutMs) {
        if (closed || threads.group().isShuttingDown()) {
            CompletableFuture<RemotingChannel> opened = new CompletableFuture<>();
            // A stopped I/O thread would never complete the future.
            opened.completeExceptionally(
                    new CallException(
                            CallException.Reason.NOT_CONNECTED, address + ": client is closed"));
            return opened;
        }
        ChannelFuture connecting = bootstrap(address, timeoutMs).connect(target);
        connecting.addListener(connected -> {
            if (connected.isSuccess() && options.followsDns() && target.equals(address)) {
                DnsWatch.add(connecting.channel(), target.getHostString());
            }
        });
        return whenOpen(connecting, address);
    }

    private CompletableFuture<RemotingChannel> whenOpen(
            ChannelFuture connecting, InetSocketAddress address) {
        CompletableFuture<RemotingChannel> opened = new CompletableFuture<>();
        Channel channel = connecting.channel();
        connecting.addListener(connected -> {
            Future<?> handshake = channel.attr(HANDSHAKE).get();
            if (connected.isSuccess() && handshake != null) {
                handshake.addListener(done ->
                        finish(
                                opened,
                                channel,
                                address,
                                done.isSuccess()
                                        ? null
                                        : new SSLException(
                                                explainHandshake(done.cause()), done.cause())));
            } else {
                finish(opened, channel, address, connected.cause());
            }
        });
        return opened;
    }

    private void finish(
            CompletableFuture<RemotingChannel> opened,
            Channel channel,
            InetSocketAddress address,
            @Nullable Throwable cause) {
        Connection connection = channel.attr(CONNECTION).get();
        if (cause == null && connection != null && !closed) {
            opened.complete(connection);
            return;
        }
        channel.close();
        CallException failure =
                new CallException(
                        CallException.Reason.NOT_CONNECTED,
                        address + ": " + (closed ? "client is closed" : cause));
        failure.initCause(cause);
        opened.completeExceptionally(failure);
    }

    private static String explainHandshake(Throwable failure) {
        if (failure.getCause() instanceof CertificateException) {
            Throwable root = failure;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            return "the server's TLS certificate was rejected ("
                    + root.getMessage()
                    + "): trust its CA and connect to a host that it names";
        }
        return "the TLS handshake failed ("
                + (failure.getMessage() == null ? "connection closed" : failure.getMessage())
                + "): check that TLS is enabled on the server";
    }

    private Bootstrap bootstrap(InetSocketAddress address, int timeoutMs) {
        int high = options.writeHighBytes();
        return new Bootstrap()
                .group(threads.group())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMs)
                .option(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(high / 2, high))
                .handler(initializer(address, timeoutMs));
    }

    private ChannelInitializer<Channel> initializer(InetSocketAddress address, int timeoutMs) {
        return new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                initialize(channel, address, timeoutMs);
            }
        };
    }

    private void initialize(Channel channel, InetSocketAddress address, int timeoutMs) {
        SslHandler tls =
                channel instanceof Pipe ? null : options.clientTls(channel.alloc(), address);
        if (tls != null) {
            if (options.connectAwaitsHandshake()) {
                tls.setHandshakeTimeoutMillis(Math.max(timeoutMs, HANDSHAKE_TIMEOUT_MS_MIN));
                channel.attr(HANDSHAKE).set(tls.handshakeFuture());
            }
            channel.pipeline().addLast(tls);
        }
        Connection connection = new Connection(channel, handler, options, logLimiter, unlimited);
        channel.attr(CONNECTION).set(connection);
        connections.add(connection);
        channel.closeFuture().addListener(done -> connections.remove(connection));
        channel.pipeline().addLast(connection);
        if (tls == null) {
            connection.declarePlaintext();
        }
    }

    /** Closes all channels, waiting up to 3 s. Must not be called from an I/O thread. */
    @Override
    public void close() {
        closed = true;
        Connection.endAll(connections, Connection::close);
    }

    /**
     * Closes connections whose host name no longer leads to their peer
     * (docs/design/cluster.md#external-addresses). Its one thread exists only while it has
     * connections. Thread-safe.
     */
    private static final class DnsWatch {
        private static final Logger LOG = LoggerFactory.getLogger(DnsWatch.class);
        private static final long INTERVAL_S = 5;
        private static final ScheduledThreadPoolExecutor LOOKUPS =
                new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("dns-watch", true));

        static {
            LOOKUPS.setRemoveOnCancelPolicy(true);
            LOOKUPS.setKeepAliveTime(2 * INTERVAL_S, TimeUnit.SECONDS);
            LOOKUPS.allowCoreThreadTimeOut(true);
        }

        private DnsWatch() {}

        /** Watches a connected channel until it closes, unless its host is an IP address. */
        static void add(Channel channel, String host) {
            InetSocketAddress peer = (InetSocketAddress) channel.remoteAddress();
            if (peer == null
                    || NetUtil.isValidIpV4Address(host)
                    || NetUtil.isValidIpV6Address(host)) {
                return;
            }
            ScheduledFuture<?> checks =
                    LOOKUPS.scheduleWithFixedDelay(
                            () -> check(channel, host, peer.getAddress()),
                            INTERVAL_S,
                            INTERVAL_S,
                            TimeUnit.SECONDS);
            channel.closeFuture().addListener(closed -> checks.cancel(false));
        }

        private static void check(Channel channel, String host, InetAddress peer) {
            try {
                List<InetAddress> current = Arrays.asList(InetAddress.getAllByName(host));
                if (!current.contains(peer)) {
                    LOG.info(
                            "{} is no longer at {}; closing the connection",
                            host,
                            peer.getHostAddress());
                    channel.close();
                }
            } catch (UnknownHostException e) {
                LOG.debug(
                        "Keeping the connection to {}, which has no address: {}",
                        host,
                        e.toString());
            }
        }
    }
}
