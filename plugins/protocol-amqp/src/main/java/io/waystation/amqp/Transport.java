package io.waystation.amqp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.waystation.amqp.codec.Descriptor;
import io.waystation.amqp.codec.Value;
import io.waystation.amqp.codec.ValueWriter;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.WebSocketBinding;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineFactory;
import org.apache.qpid.protonj2.engine.EventHandler;
import org.apache.qpid.protonj2.engine.exceptions.ProtocolViolationException;
import org.apache.qpid.protonj2.engine.sasl.SaslServerListener;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Joins a socket to the library's engine, and ends both after a failure. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Transport implements Frames.Listener {
    /** The shortest idle timeout that a client may have. */
    static final long IDLE_MS_MIN = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Transport.class);
    private static final byte[] PLAIN_HEADER = {'A', 'M', 'Q', 'P', 0, 1, 0, 0};
    private static final byte[] SASL_HEADER = {'A', 'M', 'Q', 'P', 3, 1, 0, 0};
    private static final byte[] EMPTY_FRAME = {0, 0, 0, 8, 2, 0, 0, 0};
    private static final int SASL_FRAME_BYTES_MAX = 4_096;
    private static final int CHANNEL_OFFSET = 6;
    private static final int FLUSHES_MAX = 256;

    /** Enough for the largest message in the smallest frames. */
    private static final int TRANSFERS_MAX = 131_072;

    /** Every client accepts a frame of 512 bytes. */
    private static final int REASON_BYTES_MAX = 400;

    /** The standard's name, and those of its drafts, which rhea's examples offer. */
    private static final WebSocketBinding WEB_SOCKET =
            new WebSocketBinding("AMQP 1.0", List.of("amqp", "AMQPWSB10", "binary"), false);

    final Frames frames;
    final FrameRules rules = new FrameRules();

    private final Channel channel;
    private final SaslServerListener sasl;
    private final Consumer<Connection> onStart;
    private @Nullable Engine engine;
    private boolean isPastSasl;
    private boolean isClosed;

    Transport(ClientConnection connection, SaslServerListener sasl, Consumer<Connection> onStart) {
        this.sasl = sasl;
        this.onStart = onStart;
        channel = connection.transport(Channel.class);
        frames = new Frames(connection, this);
        connection.acceptWebSocket(WEB_SOCKET);
        channel.pipeline().addLast(new FlushConsolidationHandler(FLUSHES_MAX, true));
        channel.closeFuture().addListener(_ -> stop());
    }

    @Override
    public void onHeader(byte[] header) {
        boolean hasSasl = Arrays.equals(header, SASL_HEADER);
        if (!hasSasl && !Arrays.equals(header, PLAIN_HEADER)) {
            channel.writeAndFlush(Unpooled.wrappedBuffer(SASL_HEADER));
            reject("the client uses " + protocolOf(header) + ", but this port serves AMQP 1.0");
            return;
        }
        Engine created =
                hasSasl
                        ? EngineFactory.PROTON.createEngine()
                        : EngineFactory.PROTON.createNonSaslEngine();
        engine = created;
        created.configuration().setMaxTransfersPerDelivery(TRANSFERS_MAX);
        created.outputConsumer(this::write);
        // The library continues with the frame that has made it fail, and would deliver it.
        created.errorHandler(failed -> onFailure(conditionOf(failed.failureCause())));
        if (hasSasl) {
            created.saslDriver().setMaxFrameSize(SASL_FRAME_BYTES_MAX);
            created.saslDriver().server().setListener(sasl);
        }
        onStart.accept(created.start());
        onFrame(header, Value.NULL);
    }

    private static String protocolOf(byte[] header) {
        String start = new String(header, StandardCharsets.ISO_8859_1);
        if (start.startsWith("AMQP")) {
            return header[5] == 0 && header[6] == 9
                    ? "AMQP 0-9-1, as RabbitMQ's clients do"
                    : "another version of AMQP";
        }
        return start.charAt(0) == 0x10 && start.contains("MQ") ? "MQTT" : "another protocol";
    }

    @Override
    public void onFrame(byte[] frame, Value performative) {
        if (isPastSasl) {
            int number = ByteBuffer.wrap(frame).getChar(CHANNEL_OFFSET);
            guard(() -> rules.apply(number, performative, () -> ingest(frame)));
        } else {
            guard(() -> ingest(frame));
            isPastSasl = Arrays.equals(frame, PLAIN_HEADER);
        }
    }

    private void ingest(byte[] frame) {
        Engine running = Objects.requireNonNull(engine);
        running.ingest(
                new ProtonByteArrayBuffer(frame).setWriteOffset(frame.length).convertToReadOnly());
        // For a channel or a handle above the limit, the library only writes a close.
        if (!isClosed && running.connection().isLocallyClosed()) {
            reject(running.connection().getCondition().getDescription());
        }
    }

    /** Runs an action unless the connection has ended, and ends that if the action fails. */
    void guard(Runnable action) {
        if (isClosed) {
            return;
        }
        try {
            action.run();
        } catch (ProtocolException e) {
            onFailure(Errors.of(e));
        } catch (RuntimeException e) {
            LOG.debug("An AMQP frame could not be handled", e);
            onFailure(conditionOf(e));
        }
    }

    private static ErrorCondition conditionOf(Throwable failure) {
        Symbol condition =
                switch (failure) {
                    // The library blames itself unless it names a condition.
                    case ProtocolViolationException violation ->
                            AmqpError.INTERNAL_ERROR.equals(violation.getErrorCondition())
                                    ? AmqpError.NOT_ALLOWED
                                    : violation.getErrorCondition();
                    default -> ConnectionError.FRAMING_ERROR;
                };
        return new ErrorCondition(
                condition, Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    }

    /** Returns a handler for the library, which would swallow some exceptions. */
    <T> EventHandler<T> guarded(Consumer<T> handler) {
        return subject -> guard(() -> handler.accept(subject));
    }

    /** Sends empty frames, so that the client's idle timeout does not pass. */
    void keepAlive(long idleMs) {
        long periodMs = idleMs / 2;
        Future<?> timer =
                channel.eventLoop()
                        .scheduleWithFixedDelay(
                                () ->
                                        guard(() ->
                                                channel.writeAndFlush(
                                                        Unpooled.wrappedBuffer(EMPTY_FRAME))),
                                periodMs,
                                periodMs,
                                TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(_ -> timer.cancel(false));
    }

    /** Completes when the socket has taken all earlier frames, and never if it closes first. */
    CompletionStage<Void> written() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(write -> {
                    if (write.isSuccess()) {
                        result.complete(null);
                    }
                });
        return result;
    }

    void schedule(long delayMs, Runnable action) {
        channel.eventLoop().schedule(() -> guard(action), delayMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void onFailure(ErrorCondition error) {
        if (!isClosed) {
            writeClose(error);
            reject(error.getDescription());
        }
    }

    /**
     * Closes the socket without answering the open requests. After a close frame, Proton 0.37 would
     * not reconnect.
     */
    void abort(String reason) {
        if (!isClosed) {
            LOG.info("Closing the AMQP connection from {}: {}", channel.remoteAddress(), reason);

            stop();
            channel.close();
        }
    }

    /** Closes the socket after what has been written. */
    void close() {
        stop();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /** Has the node log the reason and close the socket. */
    void reject(String reason) {
        stop();
        channel.pipeline().context(FlushConsolidationHandler.class).flush();
        channel.pipeline().fireExceptionCaught(new IllegalStateException(reason));
    }

    private void stop() {
        isClosed = true;
        frames.stop();
    }

    /** Replaces the close of a failed library, which may be missing. It must follow an open. */
    private void writeClose(ErrorCondition error) {
        Connection amqp = engine == null ? null : engine.connection();
        if (amqp == null || !isPastSasl || amqp.isLocallyClosed()) {
            return;
        } else if (!amqp.isLocallyOpen()) {
            writeFrame(Descriptor.OPEN, out -> out.write(amqp.getContainerId()));
        }
        ByteBuffer reason = ByteBuffer.allocate(REASON_BYTES_MAX);
        StandardCharsets.UTF_8
                .newEncoder()
                .encode(CharBuffer.wrap(error.getDescription()), reason, true);
        writeFrame(
                Descriptor.CLOSE,
                out -> {
                    out.describe(Descriptor.ERROR);
                    out.list(() -> {
                        out.symbol(error.getCondition().toString());
                        out.write(StandardCharsets.UTF_8.decode(reason.flip()).toString());
                    });
                });
    }

    private void writeFrame(Descriptor performative, Consumer<ValueWriter> fields) {
        ValueWriter out = new ValueWriter(2 * REASON_BYTES_MAX);
        out.append(EMPTY_FRAME);
        out.describe(performative);
        out.list(() -> fields.accept(out));
        channel.writeAndFlush(out.buffer().setInt(0, out.buffer().writerIndex()));
    }

    private void write(ProtonBuffer frame) {
        if (!isClosed && !Objects.requireNonNull(engine).isFailed()) {
            int length = frame.getReadableBytes();
            ByteBuf copy = channel.alloc().ioBuffer(length);
            frame.copyInto(frame.getReadOffset(), copy.nioBuffer(0, length), 0, length);
            channel.writeAndFlush(copy.writerIndex(length));
        }
    }
}
