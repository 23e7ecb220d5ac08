package io.waystation.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.waystation.gateway.queue.QueueContext;
import io.waystation.gateway.queue.Queues;
import io.waystation.gateway.session.Caller;
import io.waystation.gateway.session.MasterAccess;
import io.waystation.gateway.session.Sessions;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueListener;
import io.waystation.spi.protocol.queue.QueueLogin;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The handler of a client that is paused instead of refused, which follows its {@link
 * PluginConnection} in the pipeline. It joins the socket to the client's {@link Queues}, and sees
 * that the sends outlive the socket. Confined to the connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class QueueClient extends ChannelDuplexHandler {
    /** How long a stopping plugin still stores its clients' sends. */
    static final long STOP_MS = 10_000;

    private static final long POLL_MS = 20;

    /** How long a client that has been sent the end of the stream may be silent. */
    private static final int LINGER_SECONDS = 60;

    final PacedReader reader;

    private final Caller caller;
    private final PortSetup setup;
    private final PortCounts counts;
    private final Closer closer;
    private @Nullable Queues queues;
    private @Nullable QueueListener listener;
    private boolean isLingering;
    private int lingeredSeconds;

    /** Why the plugin would close the connection now, unless the client has said goodbye. */
    private CloseReason pluginReason = CloseReason.VIOLATION;

    QueueClient(
            Caller caller,
            PortSetup setup,
            PortCounts counts,
            Closer closer,
            Consumer<ByteBuf> decoder) {
        this.caller = caller;
        this.setup = setup;
        this.counts = counts;
        this.closer = closer;
        reader = new PacedReader(caller.channel(), setup, decoder);
    }

    /** Connects the client to the queues, if it can authenticate. */
    Queues logIn(Supplier<MasterAccess> authenticate, QueueLogin login, QueueListener events) {
        if (queues != null && !queues.isClosed()) {
            throw new ProtocolException(
                    ProtocolException.Reason.INVALID, "the connection has already logged in");
        }
        MasterAccess access;
        try {
            access = authenticate.get();
        } catch (ProtocolException e) {
            pluginReason = CloseReason.ACCESS;
            throw e;
        }
        if (queues == null) {
            reader.outflow.open();
        }
        listener = events;
        QueueContext context =
                new QueueContext(reader.intake, reader.outflow, setup.features(), this::onDropped);
        queues = new Queues(access, login, events, context);
        return queues;
    }

    /** Returns null before the login. */
    @Nullable Queues queues() {
        return queues;
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object bytes) {
        if (isLingering) {
            lingeredSeconds = 0;
            ((ByteBuf) bytes).release();
        } else {
            reader.onRead((ByteBuf) bytes);
        }
    }

    @Override
    public void read(ChannelHandlerContext from) {
        if (reader.isReading()) {
            from.read();
        }
    }

    /** The client has gone. What it has sent is still handled. */
    @Override
    public void userEventTriggered(ChannelHandlerContext from, Object event) {
        switch (event) {
            case ChannelInputShutdownEvent _ -> endStream();
            case ChannelOutputShutdownEvent _ when !isLingering -> onReset();
            default -> from.fireUserEventTriggered(event);
        }
    }

    /** Notes that the client's kernel has discarded its socket. */
    void onReset() {
        if (queues == null) {
            reader.onStreamEnded();
            return;
        } else if (reader.isBehind() && !queues.isLeaving()) {
            onDropped("It reset its connection while that was paused", 0);
        }
        queues.noteGone();
    }

    void endStream() {
        if (queues != null) {
            queues.noteGone();
        }
        reader.onStreamEnded();
    }

    @Override
    public void close(ChannelHandlerContext from, ChannelPromise promise) {
        if (queues != null && queues.isLost()) {
            closer.count(CloseReason.MASTER);
        } else if (queues == null || !queues.isLeaving() || pluginReason == CloseReason.STOP) {
            closer.count(pluginReason);
        }
        if (reader.settlesOnWrite() && queues != null) {
            from.channel().closeFuture().addListener(_ -> promise.trySuccess());
            queues.abandon();
            linger((NioSocketChannel) from.channel());
        } else {
            from.close(promise);
        }
    }

    /**
     * Ends only the output, and leaves the close to the client. A closed socket would answer its
     * next heartbeat with a reset, and discard the settled messages that it has not transmitted.
     */
    private void linger(NioSocketChannel socket) {
        isLingering = true;
        WebSocketStream.endOutput(socket).addListener(_ -> shutDownOutput(socket));
    }

    private static void shutDownOutput(NioSocketChannel socket) {
        SslHandler tls = socket.pipeline().get(SslHandler.class);
        (tls == null ? socket.newSucceededFuture() : tls.closeOutbound())
                .addListener(_ -> socket.shutdownOutput());
    }

    /** Call it once a second. */
    void tick() {
        if (isLingering) {
            if (++lingeredSeconds > LINGER_SECONDS) {
                caller.channel().pipeline().firstContext().close();
            }
            return;
        }
        reader.tick();
        TcpPeer.State peer = reader.peer();
        if (queues != null && peer == TcpPeer.State.CLOSED) {
            queues.noteGone();
        } else if (peer == TcpPeer.State.RESET) {
            onReset();
        }
        String silence = silenceOf(peer);
        String stall = reader.stall();
        if (!silence.isEmpty() && reader.hasUnhandledFrames()) {
            closer.announce(CloseReason.SILENT, silence);
            endStream();
        } else if (!silence.isEmpty()) {
            closer.count(CloseReason.SILENT);
            if (listener != null) {
                listener.onLost(silence);
            }
            closer.reject(CloseReason.SILENT, silence);
        } else if (!stall.isEmpty()) {
            closer.reject(CloseReason.VIOLATION, stall);
        }
    }

    /** Returns why the client counts as gone, or an empty string. */
    private String silenceOf(TcpPeer.State peer) {
        if (peer == TcpPeer.State.VANISHED) {
            return "the client's machine has not responded for " + TcpPeer.SILENCE_MS + " ms";
        }
        // Qpid JMS sends no heartbeat while it waits for its close.
        return queues != null && queues.isLeaving() ? "" : reader.silence();
    }

    /** Starts to store the sends that wait, because the plugin is stopping. */
    void drain() {
        pluginReason = CloseReason.STOP;
        if (queues != null) {
            queues.stop(STOP_MS);
        }
    }

    /** Runs an action once the client's bytes no longer wait, or else after a time. */
    void afterCatchingUp(long limitMs, Runnable action) {
        if (limitMs <= 0 || !caller.channel().isOpen() || !reader.isBehind()) {
            action.run();
        } else {
            caller.loop()
                    .schedule(
                            () -> afterCatchingUp(limitMs - POLL_MS, action),
                            POLL_MS,
                            TimeUnit.MILLISECONDS);
        }
    }

    /** Completes when the client's sends are stored, and all of its memory is returned. */
    CompletionStage<Void> onClosed() {
        if (queues != null && reader.hasUnhandledFrames()) {
            onDropped("Its connection was closed while frames waited", 0);
        }
        reader.onClosed();
        return (queues == null ? CompletableFuture.completedStage(null) : queues.abandon())
                .thenRun(reader.intake::close);
    }

    private void onDropped(String reason, long sends) {
        Sessions.Summary client = Objects.requireNonNull(queues).summarize();
        counts.countDropped(
                sends,
                "%s of the client at %s:%d%s%s may be lost. %s"
                        .formatted(
                                sends > 1 ? sends + " sends" : "Sends",
                                caller.address().getAddress().getHostAddress(),
                                caller.address().getPort(),
                                client.user().isEmpty() ? "" : ", user " + client.user(),
                                client.clientId().isEmpty() ? "" : ", id " + client.clientId(),
                                reason));
    }
}
