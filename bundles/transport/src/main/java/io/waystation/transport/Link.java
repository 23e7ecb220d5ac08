package io.waystation.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.ssl.SslHandler;
import io.waystation.spi.NodeId;
import io.waystation.transport.features.NodeFeatures;
import io.waystation.transport.tls.TlsService;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * An established connection to a peer, shared by all channels. Methods run on the I/O thread unless
 * they are marked as thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Link extends ChannelInboundHandlerAdapter {
    /**
     * The interval at which heartbeats are sent, so that a healthy connection is never idle for
     * longer.
     */
    static final int HEARTBEAT_INTERVAL_MS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(Link.class);
    private static final byte OPENED = 1;
    private static final byte CLOSED = 2;

    /** A liveness check, answered with {@link #PONG}. */
    private static final byte PING = 3;

    private static final byte PONG = 4;

    /** The proof of a new cluster secret. */
    private static final byte PROOF = 5;

    private static final int CHANNELS_MAX = 4096;
    private static final int NAME_CHARS_MAX = 120;

    /** The channels by which nodes learn of each other and of their feature levels. */
    private static final Set<String> NEGOTIATION =
            Set.of(NodeDiscovery.CHANNEL, AddressExchange.CHANNEL, NodeFeatures.CHANNEL);

    private final Channel channel;
    private final NodeId peer;
    private final IntSupplier idleTimeoutMs;
    private final ChannelRegistry switchboard;
    private final RefusalLog refusals;

    /** Tests whether TLS was enabled on this node after this connection was opened. */
    private final BooleanSupplier predatesTls;

    /** The ids of the peer's open endpoints, by channel name. */
    private final Map<String, Integer> remoteEndpoints = new HashMap<>();

    /**
     * The routes that connect local channel endpoints to the peer's endpoints, by local endpoint
     * id.
     */
    private final Map<Integer, Route> routes = new HashMap<>();

    /**
     * The routes that have queued frames, each listed once and served round-robin. Any thread may
     * add to this queue.
     */
    private final Queue<Route> readyRoutes = new ConcurrentLinkedQueue<>();

    /** The number of ready routes, including one that the I/O thread has taken from the queue. */
    private final AtomicInteger busyRoutes = new AtomicInteger();

    private final AtomicBoolean isWriteScheduled = new AtomicBoolean();

    /** The callbacks of the unanswered pings, oldest first. */
    private final Queue<Consumer<Boolean>> pings = new ArrayDeque<>();

    /** Null with TLS, which direct writes would bypass. */
    private final @Nullable DirectWrites directWrites;

    private @Nullable PeerProcess process;
    private @Nullable ProofExchange proofs;
    private @Nullable MessageCipher cipher;
    private @Nullable Future<?> heartbeatTask;
    private boolean isClosed;
    private boolean holdsChannels;
    private boolean isIdle;
    private int idleIntervals;

    Link(
            Channel channel,
            NodeId peer,
            IntSupplier idleTimeoutMs,
            ChannelRegistry switchboard,
            RefusalLog refusals,
            BooleanSupplier predatesTls) {
        this.channel = channel;
        this.peer = peer;
        this.idleTimeoutMs = idleTimeoutMs;
        this.switchboard = switchboard;
        this.refusals = refusals;
        this.predatesTls = predatesTls;
        if (channel instanceof NioSocketChannel socket && !isEncrypted()) {
            directWrites = new DirectWrites(socket);
            channel.pipeline().addFirst(directWrites);
        } else {
            directWrites = null;
        }
    }

    NodeId peer() {
        return peer;
    }

    PeerProcess process() {
        return Objects.requireNonNull(process);
    }

    void identify(PeerProcess identified) {
        process = identified;
    }

    /** Sets whether all channels but those of the negotiation wait for {@link #admit}. */
    void holdChannels(boolean holds) {
        holdsChannels = holds;
    }

    /** Connects the channels that were held. */
    void admit() {
        List<ChannelEndpoint> held = switchboard.endpoints().stream().filter(this::isHeld).toList();
        holdsChannels = false;
        held.forEach(this::opened);
    }

    private boolean isHeld(ChannelEndpoint end) {
        return holdsChannels && !NEGOTIATION.contains(end.name());
    }

    /** Logs why the peer is refused, and closes the connection. */
    void refuse(String reason) {
        refusals.add(channel, reason);
        close("it is refused");
    }

    /** Continues the handshake's exchange of proofs. Call it before the link is registered. */
    void continueWith(ProofExchange proven) {
        proofs = proven;
        cipher = proven.cipher();
    }

    /** Returns the exchange of proofs. Thread-safe. */
    ProofExchange proofs() {
        return Objects.requireNonNull(proofs);
    }

    /**
     * Proves this node's secret if it has changed, and closes the link if the peer's is retired.
     */
    void followSecrets() {
        if (!proofs().isPeerAccepted()) {
            close("its cluster secret was retired");
        } else if (proofs().isProofDue()) {
            proofs().prove(proof ->
                    control(ByteBuffer.allocate(1 + proof.length).put(PROOF).put(proof).flip()));
        }
    }

    /**
     * Pings the peer. The callback receives true when the peer responds, or false if this link
     * closes first.
     */
    void checkAlive(Consumer<Boolean> result) {
        pings.add(result);
        control(ByteBuffer.wrap(new byte[] {PING}));
    }

    /** Returns the buffer allocator of the connection. Thread-safe. */
    ByteBufAllocator allocator() {
        return channel.alloc();
    }

    private boolean isEncrypted() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    void start() {
        LOG.info(
                "connected to {} at {}{}",
                peer,
                channel.remoteAddress(),
                isEncrypted() ? " with TLS" : "");
        heartbeatTask =
                channel.eventLoop()
                        .scheduleWithFixedDelay(
                                this::heartbeat,
                                HEARTBEAT_INTERVAL_MS,
                                HEARTBEAT_INTERVAL_MS,
                                TimeUnit.MILLISECONDS);
        // The secrets may have changed during the handshake.
        followSecrets();
        switchboard.endpoints().forEach(this::opened);
    }

    /**
     * Sends a heartbeat and checks for an idle timeout. It counts heartbeat intervals instead of
     * elapsed time, so that a pause of this process does not cause a healthy peer to time out.
     */
    private void heartbeat() {
        idleIntervals = isIdle ? idleIntervals + 1 : 0;
        isIdle = true;
        int timeoutMs = idleTimeoutMs.getAsInt();
        if (idleIntervals * HEARTBEAT_INTERVAL_MS >= timeoutMs) {
            close("nothing was received for " + timeoutMs + " ms");
        } else if (predatesTls.getAsBoolean()) {
            close("reconnecting with TLS");
        } else if (channel.isWritable()) {
            control(ByteBuffer.allocate(0));
        }
    }

    // The methods below handle the opening and closing of channels.

    /** Announces a newly opened local endpoint to the peer. */
    void opened(ChannelEndpoint end) {
        announce(OPENED, end);
        connect(end);
    }

    /**
     * Notifies the peer that a local endpoint has closed. The endpoint's listener receives no
     * further events.
     */
    void closed(ChannelEndpoint end) {
        Route route = routes.remove(end.number());
        if (route != null) {
            route.close();
            end.removeRoute(peer);
        }
        announce(CLOSED, end);
    }

    /**
     * Handles the suspension of a local endpoint. The peer is notified that the endpoint has
     * closed, and the endpoint's listener is notified of a disconnect.
     */
    void suspended(ChannelEndpoint end) {
        announce(CLOSED, end);
        disconnect(end);
    }

    private void announce(byte type, ChannelEndpoint end) {
        if (isHeld(end)) {
            return;
        }
        byte[] name = end.name().getBytes(StandardCharsets.UTF_8);
        control(
                ByteBuffer.allocate(1 + Integer.BYTES + name.length)
                        .put(type)
                        .putInt(end.number())
                        .put(name)
                        .flip());
    }

    private void control(ByteBuffer message) {
        if (!isClosed) {
            ByteBuf frame = Frames.encode(channel.alloc(), Frames.CONTROL, message);
            channel.writeAndFlush(frame, channel.voidPromise());
        }
    }

    private void connect(ChannelEndpoint end) {
        Integer number = remoteEndpoints.get(end.name());
        boolean isAllowed = isEncrypted() || !end.name().equals(TlsService.CHANNEL);
        if (number != null && !isClosed && isAllowed && !isHeld(end)) {
            Route route = new Route(end, this, number, end.isConfidential() ? cipher : null);
            routes.put(end.number(), route);
            end.connected(peer, route);
        }
    }

    private void disconnect(ChannelEndpoint end) {
        Route route = routes.remove(end.number());
        if (route != null) {
            route.close();
            end.disconnected(peer);
        }
    }

    private void handleControl(ByteBuf message) {
        byte type = message.readByte();
        if (type == PING) {
            control(ByteBuffer.wrap(new byte[] {PONG}));
        } else if (type == PONG && !pings.isEmpty()) {
            pings.remove().accept(true);
        } else if (type == PROOF) {
            if (!proofs().verify(ByteBufUtil.getBytes(message))) {
                close("it has changed to an unknown cluster secret");
            }
        } else {
            handleChannelControl(type, message);
        }
    }

    private void handleChannelControl(byte type, ByteBuf message) {
        int number = message.readInt();
        String name = message.toString(StandardCharsets.UTF_8);
        ChannelEndpoint end = switchboard.endpoint(name);
        if (type == CLOSED && remoteEndpoints.remove(name, number)) {
            if (end != null) {
                disconnect(end);
            }
        } else if (type == OPENED
                && remoteEndpoints.size() < CHANNELS_MAX
                && name.length() <= NAME_CHARS_MAX
                && remoteEndpoints.putIfAbsent(name, number) == null) {
            if (end != null) {
                connect(end);
            }
        } else {
            throw new CorruptedFrameException("invalid channel control message");
        }
    }

    // The methods below handle inbound frames.

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf frame = (ByteBuf) message;
        try {
            if (!isClosed) {
                read(frame);
            }
        } finally {
            frame.release();
        }
    }

    /**
     * Counts any received bytes as activity, because a large frame can take long on a slow network.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        isIdle = false;
    }

    private void read(ByteBuf frame) {
        int number = Frames.readHeader(frame);
        if (number != Frames.CONTROL) {
            Route route = routes.get(Math.abs(number));
            if (route != null) {
                route.end().received(peer, number < 0 ? decrypt(frame) : frame.nioBuffer());
            }
        } else if (frame.isReadable()) {
            handleControl(frame);
        }
    }

    private ByteBuffer decrypt(ByteBuf message) {
        if (cipher == null) {
            throw new CorruptedFrameException("an unexpected encrypted message");
        }
        return cipher.decrypt(message.nioBuffer());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        close("closed by the peer");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!isClosed && !(cause instanceof IOException)) {
            refusals.add(channel, peer + " sends " + cause.getMessage());
        }
        close(String.valueOf(cause.getMessage()));
    }

    // The methods below handle outbound frames.

    /**
     * Tries to write a route's frame on the caller's thread. It must not overtake the frames of
     * other routes either: the clocks are compared before the first vote arrives. Thread-safe.
     */
    boolean tryWrite(Route route, ByteBuf frame) {
        return directWrites != null
                && directWrites.tryWrite(frame, () -> busyRoutes.get() == 0 && route.isIdle());
    }

    /** Schedules a route that has queued frames for writing. Thread-safe. */
    void scheduleWrite(Route route) {
        busyRoutes.incrementAndGet();
        readyRoutes.add(route);
        if (isWriteScheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::write);
            } catch (RejectedExecutionException e) {
                LOG.debug("the transport has stopped: nothing is sent to {}", peer);
            }
        }
    }

    /**
     * Writes one frame of each route in turn, until the write buffer reaches its high-water mark.
     * One channel's heartbeat therefore does not wait behind another channel's bulk data.
     */
    private void write() {
        isWriteScheduled.set(false);
        while (channel.isWritable()) {
            Route route = readyRoutes.poll();
            if (route == null) {
                break;
            }
            ByteBuf frame = route.poll();
            if (frame != null) {
                readyRoutes.add(route);
                channel.write(frame, channel.voidPromise());
            } else {
                busyRoutes.decrementAndGet();
            }
        }
        channel.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            write();
        }
    }

    /**
     * Closes the connection. No message is delivered after the listeners have been notified of the
     * disconnection.
     */
    void close(String reason) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        LOG.info("the connection to {} closed: {}", peer, reason);
        if (heartbeatTask != null) {
            heartbeatTask.cancel(false);
        }
        channel.close();
        switchboard.remove(this);
        List.copyOf(routes.values()).forEach(route -> disconnect(route.end()));
        while (!pings.isEmpty()) {
            pings.remove().accept(false);
        }
    }
}
