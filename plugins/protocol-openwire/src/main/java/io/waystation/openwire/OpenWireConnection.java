package io.waystation.openwire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.waystation.openwire.codec.Codec;
import io.waystation.openwire.codec.FrameDecoder;
import io.waystation.openwire.message.Messages;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ConnectionListener;
import io.waystation.spi.protocol.FrameReader;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.RequestSignature;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueListener;
import io.waystation.spi.protocol.queue.QueueLogin;

import org.apache.activemq.command.BrokerId;
import org.apache.activemq.command.BrokerInfo;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConnectionInfo;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.KeepAliveInfo;
import org.apache.activemq.command.Response;
import org.apache.activemq.command.ShutdownInfo;
import org.apache.activemq.command.WireFormatInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** One client's socket: it negotiates the format, logs the client in, and exchanges keep-alives. */
@SuppressWarnings("FutureReturnValueIgnored")
final class OpenWireConnection implements ConnectionListener, QueueListener {
    static final String BROKER_NAME = "waystation";

    private static final Logger LOG = LoggerFactory.getLogger(OpenWireConnection.class);
    private static final long CHECK_MS_MIN = 100;

    /** How long a drained client may still get the responses to its open requests. */
    private static final long DRAIN_MS = 1_000;

    private final ClientConnection connection;
    private final Channel channel;
    private final Codec codec = new Codec();
    private final FrameDecoder decoder = new FrameDecoder(codec);
    private final FrameReader reader;
    private final Outgoing outgoing;
    private final Announcements announcements;
    private @Nullable Negotiation format;
    private @Nullable Commands commands;
    private @Nullable QueueConnection queues;
    private boolean isClosing;

    OpenWireConnection(ClientConnection connection) {
        this.connection = connection;
        channel = connection.transport(Channel.class);
        outgoing = new Outgoing(channel, codec);
        announcements = new Announcements(outgoing);
        reader = connection.readFrames(ByteBuf.class, this::decode);
    }

    private void decode(ByteBuf in) {
        try {
            while (!isClosing && handleNext(in)) {}
        } catch (IOException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
        if (isClosing) {
            in.skipBytes(in.readableBytes());
        }
    }

    /** Returns whether a frame was handled. */
    private boolean handleNext(ByteBuf in) throws IOException {
        FrameDecoder.Frame frame = decoder.peek(in, reader::mayDecode);
        if (frame == null) {
            return false;
        }
        long inflatedBytes = Messages.inflatedBytes(frame.command());
        if (inflatedBytes > 0 && !reader.mayDecode(frame.bytes() + inflatedBytes)) {
            return false;
        }
        in.skipBytes(frame.bytes());
        handle(frame.command(), frame.bytes() + inflatedBytes);
        return true;
    }

    private void handle(Command read, long bytes) throws IOException {
        if (format == null) {
            negotiate(read);
        } else if (read instanceof KeepAliveInfo keepAlive) {
            if (keepAlive.isResponseRequired()) {
                outgoing.write(new KeepAliveInfo());
            }
        } else if (read instanceof ShutdownInfo) {
            if (queues != null) {
                queues.finishSends();
            }
            close();
        } else if (read instanceof ConnectionInfo info
                && (commands == null || commands.hasDisconnected())) {
            logIn(info);
        } else if (commands != null) {
            commands.execute(read, bytes);
        }
    }

    private void negotiate(Command first) throws IOException {
        if (!(first instanceof WireFormatInfo info)) {
            throw new IllegalStateException("the client has not begun with its wire format");
        }
        Negotiation agreed = Negotiation.with(info);
        format = agreed;
        connection.describeClient(agreed.client());
        outgoing.write(Negotiation.offer());
        codec.setVersion(agreed.version());
        outgoing.limitFrames(agreed.frameBytesMax());
        if (agreed.inactivityMs() > 0) {
            long checkMs = Math.max(CHECK_MS_MIN, agreed.inactivityMs() / 4);
            reader.expectHeartbeats(agreed.inactivityMs() + checkMs);
            Future<?> timer =
                    channel.eventLoop()
                            .scheduleWithFixedDelay(
                                    () -> keepAlive(checkMs),
                                    checkMs,
                                    checkMs,
                                    TimeUnit.MILLISECONDS);
            channel.closeFuture().addListener(_ -> timer.cancel(false));
        }
    }

    /**
     * Asks a silent client for a keep-alive. Its reading thread answers, which on a busy machine is
     * sooner than the one timer that all its connections share.
     */
    private void keepAlive(long checkMs) {
        KeepAliveInfo keepAlive = new KeepAliveInfo();
        keepAlive.setResponseRequired(reader.silenceMs() >= 2 * checkMs);
        if (keepAlive.isResponseRequired()
                || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - outgoing.writtenNs())
                        >= checkMs) {
            outgoing.write(keepAlive);
        }
    }

    /**
     * A reconnecting client sends its further commands without waiting, so they are accepted at
     * once.
     */
    private void logIn(ConnectionInfo info) {
        if (info.getConnectionId() == null || info.getConnectionId().getValue() == null) {
            throw new IllegalStateException("the connection id is missing");
        }
        RequestSignature signature =
                info.getUserName() == null
                        ? null
                        : RequestSignature.ofPassword(
                                info.getUserName(),
                                Objects.requireNonNullElse(info.getPassword(), ""));
        QueueConnection opening;
        try {
            opening =
                    connection.queues(
                            new QueueLogin(info.getConnectionId().getValue(), true, true),
                            signature,
                            this);
        } catch (ProtocolException e) {
            refuse(info, new SecurityException(e.getMessage()));
            return;
        }
        queues = opening;
        decoder.noteLogin();
        commands =
                new Commands(
                        new Client(
                                opening,
                                outgoing,
                                announcements,
                                Objects.requireNonNull(format),
                                info.isFailoverReconnect()));
        CompletionStage<Void> claimed =
                info.getClientId() == null ? Client.DONE : opening.claim(info.getClientId());
        opening.opened()
                .thenAccept(name -> outgoing.write(describeBroker(name)))
                .thenCompose(_ -> claimed)
                .whenComplete((_, thrown) -> {
                    if (thrown == null) {
                        respond(info, new Response());
                    } else {
                        refuse(info, Errors.forJms(Errors.refusalOf(thrown)));
                    }
                });
    }

    /** Transaction managers join the branches of connections whose brokers have the same id. */
    private static BrokerInfo describeBroker(String resourceManager) {
        BrokerInfo broker = new BrokerInfo();
        broker.setBrokerId(new BrokerId(resourceManager));
        broker.setBrokerName(BROKER_NAME);
        return broker;
    }

    private void refuse(ConnectionInfo info, Exception cause) {
        respond(info, new ExceptionResponse(cause));
        close();
    }

    private void respond(ConnectionInfo info, Response response) {
        response.setCorrelationId(info.getCommandId());
        outgoing.write(response);
    }

    private void close() {
        isClosing = true;
        outgoing.close();
    }

    @Override
    public void onLost(String reason) {
        LOG.info("Closing the OpenWire connection from {}: {}", channel.remoteAddress(), reason);
        isClosing = true;
        outgoing.abort();
    }

    @Override
    public void onTemporary(QueueAddress address, boolean exists) {
        announcements.onTemporary(address, exists);
    }

    /**
     * OpenWire cannot ask a client to finish. A {@code failover:} client reconnects, and replays
     * what is unanswered.
     */
    @Override
    public void onDrain() {
        outgoing.schedule(DRAIN_MS, this::close);
    }
}
