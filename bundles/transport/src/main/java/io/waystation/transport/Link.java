package io.waystation.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.ssl.SslHandler;
import io.waystation.spi.NodeId;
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
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A connection to a peer after the handshake. Everything without a comment runs on the I/O thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Link extends ChannelInboundHandlerAdapter {
    /** Longest time in which nothing is sent. */
    static final int BEAT_MS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(Link.class);
    private static final byte OPENED = 1;
    private static final byte CLOSED = 2;

    /** Sent only to a peer that has sent a {@link Greeting}, which responds with {@link #PONG}. */
    private static final byte PING = 3;

    private static final byte PONG = 4;
    private static final int CHANNELS_MAX = 4096;
    private static final int NAME_CHARS_MAX = 120;

    private final Channel channel;
    private final NodeId peer;
    private final int silenceMsMax;
    private final Switchboard switchboard;
    private final RefusalLog refusals;

    /** Whether TLS was enabled on this node after this connection was opened. */
    private final BooleanSupplier predatesTls;

    /** Numbers of the ends that are open at the peer. */
    private final Map<String, Integer> remoteEnds = new HashMap<>();

    /** By the number of this node's end. */
    private final Map<Integer, Route> routes = new HashMap<>();

    /** Routes on which something waits, each once: they take turns. Any thread adds. */
    private final Queue<Route> listed = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isWoken = new AtomicBoolean();

    /** One for each unanswered ping, oldest first. */
    private final Queue<Consumer<Boolean>> pings = new ArrayDeque<>();

    private @Nullable PeerProcess process;
    private @Nullable Future<?> beats;
    private boolean isClosed;
    private boolean isSilent;
    private int silentBeats;

    Link(
            Channel channel,
            NodeId peer,
            int silenceMsMax,
            Switchboard switchboard,
            RefusalLog refusals,
            BooleanSupplier predatesTls) {
        this.channel = channel;
        this.peer = peer;
        this.silenceMsMax = silenceMsMax;
        this.switchboard = switchboard;
        this.refusals = refusals;
        this.predatesTls = predatesTls;
    }

    NodeId peer() {
        return peer;
    }

    /** Returns the process at the other end; null if it runs an earlier release. */
    @Nullable PeerProcess process() {
        return process;
    }

    void identify(@Nullable PeerProcess identified) {
        process = identified;
    }

    /** Passes true once the peer has proved that it still runs, or false once this link closes. */
    void checkAlive(Consumer<Boolean> result) {
        pings.add(result);
        control(ByteBuffer.wrap(new byte[] {PING}));
    }

    /** Any thread. */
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
        beats =
                channel.eventLoop()
                        .scheduleWithFixedDelay(
                                this::beat, BEAT_MS, BEAT_MS, TimeUnit.MILLISECONDS);
        switchboard.ends().forEach(this::opened);
    }

    /** Looks at what it heard between its own beats: a pause of this node is not the peer's. */
    private void beat() {
        silentBeats = isSilent ? silentBeats + 1 : 0;
        isSilent = true;
        if (silentBeats * BEAT_MS >= silenceMsMax) {
            close("nothing was received for " + silenceMsMax + " ms");
        } else if (predatesTls.getAsBoolean()) {
            close("reconnecting with TLS");
        } else if (channel.isWritable()) {
            control(ByteBuffer.allocate(0));
        }
    }

    // --- channels that open and close

    /** An end of a channel was opened here. */
    void opened(ChannelEnd end) {
        tell(OPENED, end);
        connect(end);
    }

    /** An end of a channel was closed here: its listener hears nothing any more. */
    void closed(ChannelEnd end) {
        Route route = routes.remove(end.number());
        if (route != null) {
            route.close();
            end.forget(peer);
        }
        tell(CLOSED, end);
    }

    /** Closes an end towards the peer, and reports a disconnection to its listener. */
    void suspended(ChannelEnd end) {
        tell(CLOSED, end);
        disconnect(end);
    }

    private void tell(byte what, ChannelEnd end) {
        byte[] name = end.name().getBytes(StandardCharsets.UTF_8);
        control(
                ByteBuffer.allocate(1 + Integer.BYTES + name.length)
                        .put(what)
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

    private void connect(ChannelEnd end) {
        Integer number = remoteEnds.get(end.name());
        boolean isAllowed = isEncrypted() || !end.name().equals(TlsService.CHANNEL);
        if (number != null && !isClosed && isAllowed) {
            Route route = new Route(end, this, number);
            routes.put(end.number(), route);
            end.connected(peer, route);
        }
    }

    private void disconnect(ChannelEnd end) {
        Route route = routes.remove(end.number());
        if (route != null) {
            route.close();
            end.disconnected(peer);
        }
    }

    private void heardOf(ByteBuf message) {
        byte what = message.readByte();
        if (what == PING) {
            control(ByteBuffer.wrap(new byte[] {PONG}));
        } else if (what == PONG && !pings.isEmpty()) {
            pings.remove().accept(true);
        } else {
            heardOfChannel(what, message);
        }
    }

    private void heardOfChannel(byte what, ByteBuf message) {
        int number = message.readInt();
        String name = message.toString(StandardCharsets.UTF_8);
        ChannelEnd end = switchboard.end(name);
        if (what == CLOSED && remoteEnds.remove(name, number)) {
            if (end != null) {
                disconnect(end);
            }
        } else if (what == OPENED
                && remoteEnds.size() < CHANNELS_MAX
                && name.length() <= NAME_CHARS_MAX
                && remoteEnds.putIfAbsent(name, number) == null) {
            if (end != null) {
                connect(end);
            }
        } else {
            throw new CorruptedFrameException("invalid channel control message");
        }
    }

    // --- in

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

    /** Something came, perhaps a part of a long frame on a slow line. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        isSilent = false;
    }

    private void read(ByteBuf frame) {
        int number = Frames.open(frame);
        if (number != Frames.CONTROL) {
            Route route = routes.get(number);
            if (route != null) {
                route.end().received(peer, frame.nioBuffer());
            }
        } else if (frame.isReadable()) {
            heardOf(frame);
        }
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

    // --- out

    /** Something waits on a route. Any thread. */
    void list(Route route) {
        listed.add(route);
        if (isWoken.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::write);
            } catch (RejectedExecutionException e) {
                LOG.debug("the transport has stopped: nothing is sent to {}", peer);
            }
        }
    }

    /**
     * Writes one frame of each route in turn, so that a beat of one channel does not wait for the
     * megabytes of another; only as much as fits below the channel's mark.
     */
    private void write() {
        isWoken.set(false);
        while (channel.isWritable()) {
            Route route = listed.poll();
            if (route == null) {
                break;
            }
            ByteBuf frame = route.poll();
            if (frame != null) {
                listed.add(route);
                channel.write(frame, channel.voidPromise());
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

    // --- the end

    /** Nothing is delivered any more when the listeners hear of it. */
    void close(String why) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        LOG.info("the connection to {} closed: {}", peer, why);
        if (beats != null) {
            beats.cancel(false);
        }
        channel.close();
        switchboard.remove(this);
        List.copyOf(routes.values()).forEach(route -> disconnect(route.end()));
        while (!pings.isEmpty()) {
            pings.remove().accept(false);
        }
    }
}
