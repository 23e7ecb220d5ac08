package io.waystation.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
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

    final PacedReader reader;

    private final Caller caller;
    private final PortSetup setup;
    private final PortCounts counts;
    private final Closer closer;
    private @Nullable Queues queues;
    private @Nullable QueueListener listener;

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
        reader = new PacedReader(caller.channel(), setup.memory(), decoder);
    }

    /** Connects the client to the queues, if it can authenticate. */
    Queues logIn(Supplier<MasterAccess> authenticate, QueueLogin login, QueueListener events) {
        MasterAccess access;
        try {
            access = authenticate.get();
        } catch (ProtocolException e) {
            pluginReason = CloseReason.ACCESS;
            throw e;
        }
        reader.outflow.open();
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
        reader.onRead((ByteBuf) bytes);
    }

    @Override
    public void read(ChannelHandlerContext from) {
        if (!reader.intake.isPaused()) {
            from.read();
        }
    }

    /** A write has failed, so the client has gone. What it has sent is still read and stored. */
    @Override
    public void userEventTriggered(ChannelHandlerContext from, Object event) {
        if (!(event instanceof ChannelOutputShutdownEvent)) {
            from.fireUserEventTriggered(event);
        } else if (queues == null) {
            from.close();
        } else {
            onReset(queues);
        }
    }

    private void onReset(Queues open) {
        if (reader.intake.isPaused() && !open.isLeaving()) {
            onDropped("It reset its connection while that was paused", 0);
        }
        open.noteGone();
    }

    @Override
    public void close(ChannelHandlerContext from, ChannelPromise promise) {
        if (queues != null && queues.isLost()) {
            closer.count(CloseReason.MASTER);
        } else if (queues == null || !queues.isLeaving() || pluginReason == CloseReason.STOP) {
            closer.count(pluginReason);
        }
        from.close(promise);
    }

    /** Call it once a second. */
    void tick() {
        reader.tick();
        TcpPeer.State peer = reader.peer();
        if (queues != null && peer == TcpPeer.State.CLOSED) {
            queues.noteGone();
        } else if (queues != null && peer == TcpPeer.State.RESET) {
            onReset(queues);
        }
        String silence = silenceOf(peer);
        String stall = reader.stall();
        if (!silence.isEmpty()) {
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

    /** Stores the sends that wait, as far as that is possible before the plugin stops. */
    void drain() {
        pluginReason = CloseReason.STOP;
        if (queues != null) {
            queues.stop(PluginConnection.DRAIN_MS + 250, STOP_MS);
        }
    }

    /** Completes when the client's sends are stored, and all of its memory is returned. */
    CompletionStage<Void> onClosed() {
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
