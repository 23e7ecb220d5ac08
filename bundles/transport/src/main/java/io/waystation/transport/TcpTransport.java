package io.waystation.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;
import io.waystation.spi.transport.PeerDirectory;
import io.waystation.transport.features.PeerLevels;
import io.waystation.transport.health.ChannelSuspension;
import io.waystation.transport.tls.PeerTls;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Of a node of a cluster: a port for those that call this node, and calls to the others. */
@SuppressWarnings("FutureReturnValueIgnored")
public final class TcpTransport
        implements NodeTransport, PeerDirectory, ChannelSuspension, AutoCloseable {
    /** After so long without a sound a peer counts as gone. */
    static final int SILENCE_MS_MAX = 3_000;

    private static final int CONNECT_TIMEOUT_MS = 1_000;

    /** How long a node waits for one that should call it. */
    private static final int PATIENCE_MS = 2_000;

    /** The longest that a starting node waits for its peers to admit it. */
    private static final long PROBE_MS_MAX = 5_000;

    /** How long it waits for the other peers once one has admitted it. */
    private static final long PROBE_GRACE_MS = 250;

    private static final int NAME_CHARS_MAX = 120;
    private static final long CLOSE_MS = 5_000;

    /** Connections that have not shown yet who they are. */
    private static final int STRANGERS_MAX = 128;

    /** Bounds how long a small message waits behind what other channels have written. */
    private static final WriteBufferWaterMark WRITE_MARK =
            new WriteBufferWaterMark(256 << 10, 1 << 20);

    private static final AdaptiveRecvByteBufAllocator READS =
            new AdaptiveRecvByteBufAllocator(4 << 10, 64 << 10, 512 << 10);

    private final ClusterNodes nodes;
    private final Credentials credentials;
    private final int silenceMsMax;
    private final PeerChecks checks;
    private final EventLoopGroup threads =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("transport", true), NioIoHandler.newFactory());
    private final EventLoop loop = threads.next();
    private final AtomicInteger numbers = new AtomicInteger(Frames.CONTROL);
    private final Map<String, ChannelEnd> open = new ConcurrentHashMap<>();
    private final Channel port;
    private volatile int listeningPort;

    // On the I/O thread.
    private final Switchboard switchboard = new Switchboard();
    private final RefusalLog refusals = new RefusalLog();
    private final Set<Channel> strangers = new HashSet<>();
    private final Map<NodeId, Dialer> dialers = new HashMap<>();

    private TcpTransport(
            ClusterNodes nodes,
            InetSocketAddress address,
            String secret,
            int silenceMsMax,
            PeerChecks checks) {
        this.nodes = nodes;
        this.checks = checks;
        this.silenceMsMax = silenceMsMax;
        credentials = new Credentials(nodes.self(), secret);
        listeningPort = address.getPort();
        ChannelFuture bound = bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            threads.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
            throw new WaystationException(
                    Category.ERROR,
                    "transport.port " + address + ": " + bound.cause().getMessage(),
                    bound.cause());
        }
        port = bound.channel();
        listeningPort = port();
        loop.execute(() -> nodes.all().forEach(this::dial));
        new Introductions(nodes, this::dial).begin(this);
        new AddressExchange(nodes).begin(this);
    }

    /**
     * Opens the port and begins to call the others.
     *
     * @param entries this node and at least one other of the cluster, {@code id@host:port}; none:
     *     it is the first
     * @param address of the port; 0 chooses one
     * @param secret of the cluster; empty = there is none, and every address must be loopback
     * @throws WaystationException {@code ERROR} when that cannot be
     */
    public static TcpTransport start(
            NodeId self, String[] entries, InetSocketAddress address, String secret) {
        return start(ClusterNodes.parse(self, null, entries), address, secret, SILENCE_MS_MAX);
    }

    /**
     * @param silenceMsMax more for nodes in one process, which can all stand still for longer than
     *     a peer should
     */
    static TcpTransport start(
            ClusterNodes nodes, InetSocketAddress address, String secret, int silenceMsMax) {
        return start(nodes, address, secret, silenceMsMax, new PeerLevels(() -> FeatureLevel.V1));
    }

    /** Starts a transport that refuses peers below the level that {@code peerLevels} requires. */
    static TcpTransport start(
            ClusterNodes nodes,
            InetSocketAddress address,
            String secret,
            int silenceMsMax,
            PeerLevels peerLevels) {
        return start(nodes, address, secret, silenceMsMax, peerLevels, PeerTls.disabled());
    }

    static TcpTransport start(
            ClusterNodes nodes,
            InetSocketAddress address,
            String secret,
            int silenceMsMax,
            PeerLevels peerLevels,
            PeerTls tls) {
        Admission admission = new Admission(nodes.self(), Optional::empty, ReplicaAlarms.NONE);
        return start(
                nodes, address, secret, silenceMsMax, new PeerChecks(peerLevels, tls, admission));
    }

    static TcpTransport start(
            ClusterNodes nodes,
            InetSocketAddress address,
            String secret,
            int silenceMsMax,
            PeerChecks checks) {
        if (secret.isEmpty()) {
            nodes.checkLoopback(address.getHostString());
        }
        return new TcpTransport(nodes, address, secret, silenceMsMax, checks);
    }

    private ChannelFuture bind(InetSocketAddress address) {
        return new ServerBootstrap()
                .group(threads)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_MARK)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, READS)
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                accept(channel);
                            }
                        })
                .bind(address);
    }

    private void dial(NodeId peer) {
        if (nodes.address(peer) != null && !peer.equals(nodes.self())) {
            Dialer dialer =
                    new Dialer(
                            peer,
                            () -> nodes.candidates(peer),
                            caller(peer, null),
                            loop,
                            refusals,
                            () -> switchboard.isConnected(peer),
                            nodes.isDialled(peer) ? 0 : PATIENCE_MS);
            dialers.put(peer, dialer);
            dialer.start();
        }
    }

    /**
     * Asks every reachable peer whether another process runs under this node's id. A refusal
     * completes {@link Admission#duplicate}, even after this method has returned. Blocks for at
     * most {@link #PROBE_MS_MAX}.
     */
    void probePeers() {
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        CompletableFuture<?>[] probes =
                nodes.all().stream()
                        .filter(peer -> !peer.equals(nodes.self()))
                        .map(peer -> probe(peer, admitted))
                        .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.anyOf(
                        CompletableFuture.allOf(probes),
                        checks.admission().duplicate(),
                        admitted.thenRunAsync(
                                () -> {},
                                CompletableFuture.delayedExecutor(
                                        PROBE_GRACE_MS, TimeUnit.MILLISECONDS)))
                .completeOnTimeout("", PROBE_MS_MAX, TimeUnit.MILLISECONDS)
                .join();
    }

    /** Returns a future that completes when the probe has ended, with whatever result. */
    private CompletableFuture<Void> probe(NodeId peer, CompletableFuture<Void> admitted) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        InetSocketAddress known = nodes.candidates(peer).getFirst();
        Runnable call =
                () -> {
                    InetSocketAddress resolved =
                            new InetSocketAddress(known.getHostString(), known.getPort());
                    if (resolved.isUnresolved() || loop.isShuttingDown()) {
                        ended.complete(null);
                    } else {
                        caller(peer, admitted)
                                .connect(resolved)
                                .channel()
                                .closeFuture()
                                .addListener(closed -> ended.complete(null));
                    }
                };
        Thread.ofVirtual().name("transport-probe-" + peer).start(call);
        return ended;
    }

    /**
     * @param probe completed when a probe succeeds; null for a lasting connection
     */
    private Bootstrap caller(NodeId peer, @Nullable CompletableFuture<Void> probe) {
        return new Bootstrap()
                .group(threads)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_MARK)
                .option(ChannelOption.RECVBUF_ALLOCATOR, READS)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                .handler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                initialize(channel, peer, new Outcome(probe));
                            }
                        });
    }

    private void accept(Channel channel) {
        if (strangers.size() >= STRANGERS_MAX) {
            channel.close();
            return;
        }
        strangers.add(channel);
        channel.closeFuture().addListener(end -> strangers.remove(channel));
        initialize(channel, null, new Outcome(null));
    }

    private void initialize(Channel channel, @Nullable NodeId dialled, Outcome outcome) {
        channel.pipeline()
                .addLast(new Handshake(credentials, nodes, dialled, silenceMsMax, checks, outcome));
    }

    /** What becomes of a connection. */
    private final class Outcome implements Handshake.Outcome {
        private final @Nullable CompletableFuture<Void> probe;

        Outcome(@Nullable CompletableFuture<Void> probe) {
            this.probe = probe;
        }

        @Override
        public @Nullable Link link(NodeId peer) {
            return switchboard.link(peer);
        }

        @Override
        public Greeting greeting() {
            return checks.admission().greeting(listeningPort, probe != null);
        }

        @Override
        public void probed() {
            if (probe != null) {
                probe.complete(null);
            }
        }

        @Override
        public void duplicated(NodeId peer, PeerProcess other) {
            checks.admission().refusedBy(peer, other, switchboard.hasLinks());
        }

        @Override
        public void misdialled(NodeId dialled) {
            Dialer dialer = dialers.get(dialled);
            if (dialer != null && probe == null) {
                dialer.skipAddress();
            }
        }

        @Override
        public void agreed(
                Channel channel,
                NodeId peer,
                FeatureLevel supported,
                boolean requiredTls,
                @Nullable PeerProcess process) {
            strangers.remove(channel);
            Link link =
                    new Link(
                            channel,
                            peer,
                            silenceMsMax,
                            switchboard,
                            refusals,
                            () -> !requiredTls && checks.tls().isRequired());
            link.identify(process);
            channel.pipeline()
                    .addLast(
                            new LengthFieldBasedFrameDecoder(
                                    Frames.HEAD_BYTES + Frames.MESSAGE_BYTES_MAX,
                                    0,
                                    Frames.LENGTH_BYTES),
                            link);
            switchboard.add(link);
            Runnable onClose =
                    checks.levels().connected(peer, supported, () -> disconnect(channel));
            channel.closeFuture().addListener(closed -> onClose.run());
        }

        private void disconnect(Channel channel) {
            ChannelFuture closed = channel.close();
            if (!loop.inEventLoop()) {
                closed.awaitUninterruptibly(silenceMsMax);
            }
        }

        @Override
        public void refused(Channel channel, String why) {
            refusals.add(channel, why);
        }
    }

    /** The port that was opened. */
    public int port() {
        return ((InetSocketAddress) port.localAddress()).getPort();
    }

    @Override
    public NodeId self() {
        return nodes.self();
    }

    @Override
    public Set<NodeId> nodes() {
        return nodes.all();
    }

    @Override
    public String address(NodeId node) {
        return nodes.where(node);
    }

    @Override
    public NodeChannel open(String name, ChannelListener listener) {
        Check.input(
                !name.isEmpty() && name.length() <= NAME_CHARS_MAX,
                "a channel's name of %s characters",
                name.length());
        ChannelEnd end = new ChannelEnd(name, numbers.incrementAndGet(), listener, this::close);
        Check.input(open.putIfAbsent(name, end) == null, "channel %s is open already", name);
        loop.execute(() -> switchboard.add(end));
        return end;
    }

    @Override
    public void forget(Set<NodeId> removed) {
        for (NodeId node : removed) {
            if (nodes.forget(node)) {
                onLoop(() -> stopDialing(node));
            }
        }
    }

    @Override
    public void suspendChannels(Predicate<String> names) {
        if (!loop.isShuttingDown()) {
            loop.execute(() -> switchboard.suspend(names, numbers::incrementAndGet));
        }
    }

    private void stopDialing(NodeId node) {
        Dialer dialer = dialers.remove(node);
        if (dialer != null) {
            dialer.close();
        }
    }

    private void close(ChannelEnd end) {
        if (open.get(end.name()) == end) {
            onLoop(() -> switchboard.remove(end));
            open.remove(end.name(), end);
        }
    }

    /** Done on return. */
    private void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else if (!loop.isShuttingDown()) {
            loop.submit(task).awaitUninterruptibly();
        }
    }

    /** Ends all connections; channels that are open hear it. Not from an I/O thread. */
    @Override
    public void close() {
        port.close().awaitUninterruptibly();
        onLoop(
                () -> {
                    dialers.values().forEach(Dialer::close);
                    switchboard.close();
                });
        threads.shutdownGracefully(0, CLOSE_MS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_MS, TimeUnit.MILLISECONDS);
    }
}
