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
import io.waystation.internal.transport.BareTransport;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.ClusterSecret;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.features.PeerLevels;
import io.waystation.transport.health.ChannelSuspension;
import io.waystation.transport.tls.PeerTls;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The transport of a cluster node. It accepts connections on one port and dials the other nodes.
 * Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class TcpTransport extends BareTransport implements ChannelSuspension, AutoCloseable {
    /**
     * The time without any received data after which a connection is closed. It grows with {@link
     * #failureDetectionMs()}, because a closed connection counts as a failure of the peer.
     */
    static final int IDLE_TIMEOUT_MS = 3_000;

    private static final int CONNECT_TIMEOUT_MS = 1_000;

    /**
     * How long a node waits for a peer that is expected to initiate the connection. After this
     * delay, the node connects to the peer itself.
     */
    private static final int FALLBACK_DIAL_DELAY_MS = 2_000;

    private static final int NAME_CHARS_MAX = 120;
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    /** The maximum number of inbound connections that have not completed the handshake. */
    private static final int UNAUTHENTICATED_MAX = 128;

    /**
     * The write buffer limits, which bound how long a small message waits behind other channels'
     * data.
     */
    private static final WriteBufferWaterMark WRITE_MARK =
            new WriteBufferWaterMark(256 << 10, 1 << 20);

    private static final AdaptiveRecvByteBufAllocator READS =
            new AdaptiveRecvByteBufAllocator(4 << 10, 64 << 10, 512 << 10);

    private final ClusterNodes nodes;
    private final SecretStore secrets;
    private final JoinRequests joins = new JoinRequests();
    private final int idleTimeoutMs;
    private final PeerChecks checks;
    private final EventLoopGroup threads =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("transport", true), NioIoHandler.newFactory());
    private final EventLoop loop = threads.next();
    private final AtomicInteger numbers = new AtomicInteger(Frames.CONTROL);
    private final Map<String, ChannelEndpoint> open = new ConcurrentHashMap<>();
    private final Channel port;
    private volatile int listeningPort;
    private volatile int failureDetectionMs = DEFAULT_FAILURE_DETECTION_MS;

    // The following fields are confined to the I/O thread.
    private final ChannelRegistry registry = new ChannelRegistry();
    private final RefusalLog refusals = new RefusalLog();
    private final Set<Channel> unauthenticated = new HashSet<>();
    private final Map<NodeId, Dialer> dialers = new HashMap<>();

    private TcpTransport(
            ClusterNodes nodes,
            InetSocketAddress address,
            SecretStore secrets,
            int idleTimeoutMs,
            PeerChecks checks) {
        this.nodes = nodes;
        this.checks = checks;
        this.idleTimeoutMs = idleTimeoutMs;
        this.secrets = secrets;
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
        new NodeDiscovery(nodes, this::dial).start(this);
        new AddressExchange(nodes).start(this);
    }

    /**
     * Opens the port and starts dialling the other nodes.
     *
     * @param entries the known nodes as {@code id@host:port}, which must include this node. A node
     *     that joins a cluster lists at least one member
     * @param address the address to bind; port 0 selects a free port
     * @param secret the cluster secret, or empty for none, in which case every address must be a
     *     loopback address
     * @throws WaystationException {@code ERROR} if the arguments are invalid or the port cannot be
     *     opened
     */
    public static TcpTransport start(
            NodeId self, String[] entries, InetSocketAddress address, String secret) {
        return start(ClusterNodes.parse(self, null, entries), address, secret, IDLE_TIMEOUT_MS);
    }

    /**
     * Starts a transport with a custom idle timeout.
     *
     * @param idleTimeoutMs the idle timeout. Nodes that share a process need a longer one, because
     *     they can all pause together
     */
    static TcpTransport start(
            ClusterNodes nodes, InetSocketAddress address, String secret, int idleTimeoutMs) {
        return start(
                nodes, address, secret, idleTimeoutMs, new PeerLevels(() -> FeatureLevel.BASE));
    }

    /**
     * Starts a transport that rejects peers whose feature level is below the one that {@code
     * peerLevels} requires.
     */
    static TcpTransport start(
            ClusterNodes nodes,
            InetSocketAddress address,
            String secret,
            int idleTimeoutMs,
            PeerLevels peerLevels) {
        return start(nodes, address, secret, idleTimeoutMs, peerLevels, PeerTls.disabled());
    }

    static TcpTransport start(
            ClusterNodes nodes,
            InetSocketAddress address,
            String secret,
            int idleTimeoutMs,
            PeerLevels peerLevels,
            PeerTls tls) {
        Admission admission =
                new Admission(
                        nodes.self(),
                        Optional::empty,
                        new Generations(0, null),
                        ReplicaAlarms.NONE);
        return start(
                nodes,
                address,
                SecretStore.inMemory(secret),
                idleTimeoutMs,
                new PeerChecks(peerLevels, tls, admission));
    }

    static TcpTransport start(
            ClusterNodes nodes,
            InetSocketAddress address,
            SecretStore secrets,
            int idleTimeoutMs,
            PeerChecks checks) {
        if (secrets.state().held().contains("")) {
            nodes.checkLoopback(address.getHostString());
        }
        return new TcpTransport(nodes, address, secrets, idleTimeoutMs, checks);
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
                            clientBootstrap(peer, null),
                            loop,
                            refusals,
                            () -> registry.isConnected(peer),
                            nodes.isInitiatorFor(peer) ? 0 : FALLBACK_DIAL_DELAY_MS);
            dialers.put(peer, dialer);
            dialer.start();
        }
    }

    /** Checks that no other process runs under this node's id; see {@link PeerProbes#run}. */
    void probePeers() {
        new PeerProbes(nodes, checks.admission(), loop, this::clientBootstrap).run();
    }

    /**
     * Creates the bootstrap for connections to a peer.
     *
     * @param probe completed when a probe succeeds, or null for a regular connection
     */
    private Bootstrap clientBootstrap(NodeId peer, @Nullable CompletableFuture<Void> probe) {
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
                                initialize(channel, peer, new HandshakeCallbacks(probe));
                            }
                        });
    }

    private void accept(Channel channel) {
        if (unauthenticated.size() >= UNAUTHENTICATED_MAX) {
            channel.close();
            return;
        }
        unauthenticated.add(channel);
        channel.closeFuture().addListener(end -> unauthenticated.remove(channel));
        initialize(channel, null, new HandshakeCallbacks(null));
    }

    private void initialize(
            Channel channel, @Nullable NodeId dialled, HandshakeCallbacks callbacks) {
        channel.pipeline()
                .addLast(new Handshake(secrets, nodes, dialled, idleTimeoutMs, checks, callbacks));
    }

    /** Handles the result of one connection's handshake. */
    private final class HandshakeCallbacks implements Handshake.Callbacks {
        private final @Nullable CompletableFuture<Void> probe;

        HandshakeCallbacks(@Nullable CompletableFuture<Void> probe) {
            this.probe = probe;
        }

        @Override
        public @Nullable Link link(NodeId peer) {
            return registry.link(peer);
        }

        @Override
        public Greeting greeting() {
            return checks.admission().greeting(listeningPort, probe != null);
        }

        @Override
        public void joinRequested(Channel channel, byte[] request) {
            joins.accept(channel, request);
        }

        @Override
        public void probed() {
            if (probe != null) {
                probe.complete(null);
            }
        }

        @Override
        public void duplicated(NodeId peer, PeerProcess other) {
            checks.admission().refusedBy(peer, other, registry.hasLinks());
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
                PeerProcess process,
                ProofExchange proofs) {
            unauthenticated.remove(channel);
            Link link =
                    new Link(
                            channel,
                            peer,
                            () -> idleTimeoutMs + failureDetectionMs - DEFAULT_FAILURE_DETECTION_MS,
                            registry,
                            refusals,
                            () -> !requiredTls && checks.tls().isRequired());
            link.identify(process);
            link.continueWith(proofs);
            channel.pipeline()
                    .addLast(
                            new LengthFieldBasedFrameDecoder(
                                    Frames.HEADER_BYTES + Frames.MESSAGE_BYTES_MAX,
                                    0,
                                    Frames.LENGTH_BYTES),
                            link);
            // Only a peer with the latest release is known to have converted its data.
            link.holdChannels(!supported.isAtLeast(FeatureLevel.LATEST));
            registry.add(link);
            PeerLevels.Connection connection =
                    new PeerLevels.Connection(
                            supported, () -> disconnect(channel), link::admit, link::refuse);
            Runnable onClose = checks.levels().connected(peer, connection);
            channel.closeFuture().addListener(closed -> onClose.run());
        }

        private void disconnect(Channel channel) {
            ChannelFuture closed = channel.close();
            if (!loop.inEventLoop()) {
                closed.awaitUninterruptibly(idleTimeoutMs);
            }
        }

        @Override
        public void refused(Channel channel, String reason) {
            refusals.add(channel, reason);
        }
    }

    /** Applies changes of the secret to the open connections. */
    private final class LiveSecret implements ClusterSecret {

        @Override
        public Set<NodeId> peersWithOtherSecret() {
            return registry.links().stream()
                    .filter(link -> !link.proofs().hasPeerProven(secrets.state().current()))
                    .map(Link::peer)
                    .collect(Collectors.toSet());
        }

        @Override
        public boolean advance(ClusterSecret.Step step, String secret) {
            boolean isTaken = secrets.advance(step, secret);
            runOnLoop(() -> registry.links().forEach(Link::followSecrets));
            return isTaken;
        }

        @Override
        public void serveJoins(UnaryOperator<byte[]> handler) {
            joins.serve(handler);
        }
    }

    @Override
    public List<String> acceptedSecrets() {
        return secrets.state().accepted();
    }

    @Override
    public Optional<ClusterSecret> secret() {
        return Optional.of(new LiveSecret());
    }

    /** Returns the bound port. */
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
    public boolean isConnected(NodeId node) {
        return registry.isConnected(node);
    }

    @Override
    public String address(NodeId node) {
        return nodes.hostAndPort(node);
    }

    @Override
    public NodeChannel open(String name, ChannelListener listener) {
        return open(name, false, listener);
    }

    @Override
    public NodeChannel openConfidential(String name, ChannelListener listener) {
        return open(name, true, listener);
    }

    private NodeChannel open(String name, boolean isConfidential, ChannelListener listener) {
        Check.input(
                !name.isEmpty() && name.length() <= NAME_CHARS_MAX,
                "a channel's name of %s characters",
                name.length());
        ChannelEndpoint end =
                new ChannelEndpoint(
                        name, isConfidential, numbers.incrementAndGet(), listener, this::close);
        Check.input(open.putIfAbsent(name, end) == null, "channel %s is open already", name);
        loop.execute(() -> registry.add(end));
        return end;
    }

    public void forget(Set<NodeId> removed) {
        for (NodeId node : removed) {
            if (nodes.forget(node)) {
                runOnLoop(() -> stopDialing(node));
            }
        }
    }

    @Override
    public int failureDetectionMs() {
        return failureDetectionMs;
    }

    public void setFailureDetectionMs(int timeMs) {
        failureDetectionMs = timeMs;
    }

    @Override
    public void suspendChannels(Predicate<String> names) {
        if (!loop.isShuttingDown()) {
            loop.execute(() -> registry.suspend(names, numbers::incrementAndGet));
        }
    }

    private void stopDialing(NodeId node) {
        Dialer dialer = dialers.remove(node);
        if (dialer != null) {
            dialer.close();
        }
    }

    private void close(ChannelEndpoint end) {
        if (open.get(end.name()) == end) {
            runOnLoop(() -> registry.remove(end));
            open.remove(end.name(), end);
        }
    }

    /** Runs a task on the I/O thread and waits for it to complete. */
    private void runOnLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else if (!loop.isShuttingDown()) {
            loop.submit(task).awaitUninterruptibly();
        }
    }

    /**
     * Closes all connections and notifies the listeners of open channels. Must not be called on an
     * I/O thread.
     */
    @Override
    public void close() {
        port.close().awaitUninterruptibly();
        runOnLoop(() -> {
            dialers.values().forEach(Dialer::close);
            registry.close();
        });
        threads.shutdownGracefully(0, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }
}
