package io.waystation.stomp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ConnectionListener;
import io.waystation.spi.protocol.FrameReader;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.RequestSignature;
import io.waystation.spi.protocol.WebSocketBinding;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueListener;
import io.waystation.spi.protocol.queue.QueueLogin;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** One client's socket: it logs the client in, exchanges heartbeats, and ends the connection. */
@SuppressWarnings("FutureReturnValueIgnored")
final class StompConnection implements ConnectionListener, QueueListener {
    private static final Logger LOG = LoggerFactory.getLogger(StompConnection.class);
    private static final int FLUSHES_MAX = 256;
    private static final int ERROR_CHARS_MAX = 1_000;

    /** A client may miss heartbeats until this many intervals have passed. */
    private static final int SILENT_INTERVALS_MAX = 3;

    private static final WebSocketBinding WEB_SOCKET =
            new WebSocketBinding(
                    "STOMP", List.of("v12.stomp", "v11.stomp", "v10.stomp", "stomp"), true);

    private final ClientConnection connection;
    private final Channel channel;
    private final FrameReader reader;
    private final FrameParser parser = new FrameParser();
    private final Outgoing outgoing;
    private final Receipts receipts;
    private @Nullable QueueConnection queues;
    private @Nullable Commands commands;
    private int headBytes;
    private boolean isEnding;
    private boolean hasReported;

    StompConnection(ClientConnection connection) {
        this.connection = connection;
        channel = connection.transport(Channel.class);
        outgoing = new Outgoing(channel);
        receipts = new Receipts(outgoing, this::report);
        channel.pipeline().addLast(new FlushConsolidationHandler(FLUSHES_MAX, true));
        reader = connection.readFrames(ByteBuf.class, this::decode);
        connection.acceptWebSocket(WEB_SOCKET);
    }

    private void decode(ByteBuf in) {
        while (!isEnding && handleNext(in)) {}
        if (isEnding) {
            in.skipBytes(in.readableBytes());
        }
        reader.addPartialBytes(parser.heldBytes() - headBytes);
        headBytes = parser.heldBytes();
    }

    /** Returns whether a frame was handled. */
    private boolean handleNext(ByteBuf in) {
        String receipt = null;
        try {
            Frame frame = parser.next(in, reader::mayDecode);
            if (frame == null) {
                return false;
            }
            receipt = frame.find("receipt");
            execute(frame, receipt == null ? null : Client.checkName("receipt", receipt));
        } catch (ProtocolException e) {
            isEnding = true;
            receipts.add(receipt, CompletableFuture.failedStage(e), () -> {});
        }
        return true;
    }

    private void execute(Frame frame, @Nullable String receipt) {
        if (commands == null) {
            logIn(frame);
        } else if (frame.command.equals("DISCONNECT")) {
            receipts.add(receipt, leave(), outgoing::close);
        } else {
            receipts.add(receipt, commands.execute(frame), () -> {});
        }
    }

    /** A script may send its further frames without waiting, so they are accepted at once. */
    private void logIn(Frame frame) {
        if (!frame.command.equals("CONNECT") && !frame.command.equals("STOMP")) {
            throw Frame.invalid("The first frame must be CONNECT");
        }
        Version version = Version.negotiate(frame.find("accept-version"));
        Heartbeats heartbeats = Heartbeats.negotiate(frame.get("heart-beat", "0,0"));
        String user = frame.find("login");
        String clientId = frame.find("client-id");
        QueueConnection opening =
                connection.queues(
                        new QueueLogin(null, true, true),
                        user == null
                                ? null
                                : RequestSignature.ofPassword(user, frame.get("passcode", "")),
                        this);
        queues = opening;
        connection.describeClient("STOMP " + version.text);
        parser.noteLogin(version);
        outgoing.setVersion(version);
        commands =
                new Commands(
                        new Client(
                                opening,
                                reader,
                                outgoing,
                                new Destinations(opening),
                                new HashSet<>(),
                                thrown -> report(thrown, null)));
        CompletionStage<Void> claimed = clientId == null ? Client.DONE : opening.claim(clientId);
        receipts.add(
                null,
                opening.opened().thenCompose(_ -> claimed),
                () -> {
                    outgoing.write(
                            new Frame("CONNECTED")
                                    .with("version", version.text)
                                    // Some libraries choose their headers by this name.
                                    .with("server", "Waystation (compatible with ActiveMQ)")
                                    .with("session", UUID.randomUUID())
                                    .with("heart-beat", heartbeats.header()));
                    repeat(heartbeats.sendMs() * 4 / 5, outgoing::writeHeartbeat);
                    if (heartbeats.expectMs() > 0) {
                        reader.expectHeartbeats(SILENT_INTERVALS_MAX * heartbeats.expectMs());
                    }
                });
    }

    private void repeat(long periodMs, Runnable action) {
        if (periodMs > 0) {
            Future<?> timer =
                    channel.eventLoop()
                            .scheduleWithFixedDelay(
                                    action, periodMs, periodMs, TimeUnit.MILLISECONDS);
            channel.closeFuture().addListener(_ -> timer.cancel(false));
        }
    }

    /** Reads no further frame, and ends the connection after the earlier ones. */
    private CompletionStage<Void> leave() {
        isEnding = true;
        return queues == null ? Client.DONE : queues.finishSends().thenCompose(_ -> end());
    }

    private CompletionStage<Void> end() {
        isEnding = true;
        if (commands == null || queues == null) {
            return Client.DONE;
        }
        QueueConnection ending = queues;
        // The messages that are acknowledged automatically must have been written first.
        return commands.closeSubscriptions()
                .exceptionallyCompose(_ -> Client.DONE)
                .thenCompose(_ -> outgoing.written())
                .thenCompose(_ -> ending.close());
    }

    /** STOMP ends the connection after any error. */
    private void report(Throwable thrown, @Nullable String receipt) {
        if (hasReported) {
            return;
        }
        hasReported = true;
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null
                        ? thrown.getCause()
                        : thrown;
        boolean isRefusal = cause instanceof ProtocolException;
        if (!isRefusal) {
            LOG.error("A frame of a STOMP client failed", cause);
        }
        end();
        writeError(
                isRefusal
                        ? String.valueOf(cause.getMessage())
                        : "Internal error: see the node's log",
                receipt);
        outgoing.close();
    }

    private void writeError(String message, @Nullable String receipt) {
        String line =
                message.substring(0, Math.min(message.length(), ERROR_CHARS_MAX))
                        .replaceAll("\\p{Cntrl}", " ");
        Frame error =
                new Frame("ERROR")
                        .with("message", line)
                        .with("receipt-id", receipt)
                        .with(Frame.CONTENT_TYPE, "text/plain");
        error.body = line.getBytes(StandardCharsets.UTF_8);
        outgoing.write(error);
    }

    @Override
    public void onLost(String reason) {
        LOG.info("Closing the STOMP connection from {}: {}", channel.remoteAddress(), reason);
        isEnding = true;
        writeError(
                "The connection is closed, and unconfirmed frames may have taken effect: " + reason,
                null);
        channel.close();
    }

    @Override
    public void onDrain() {
        if (!isEnding) {
            receipts.add(
                    null,
                    leave(),
                    () -> {
                        writeError("The node or its STOMP plugin is stopping; connect again", null);
                        outgoing.close();
                    });
        }
    }
}
