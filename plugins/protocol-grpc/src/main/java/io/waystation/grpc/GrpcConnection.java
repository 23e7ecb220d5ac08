package io.waystation.grpc;

import io.grpc.Metadata;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import io.waystation.spi.protocol.ClientConnection;
import io.waystation.spi.protocol.ClientSession;
import io.waystation.spi.protocol.ConnectionListener;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The open calls of one connection and the memory that they hold. It precedes gRPC's handlers in
 * the pipeline, because those close a connection only after its calls have ended. Confined to the
 * connection's thread.
 */
final class GrpcConnection extends ChannelInboundHandlerAdapter implements ConnectionListener {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcConnection.class);

    /** While this many response bytes are unsent, large responses are replaced by an error. */
    private static final long UNSENT_BYTES_MAX = 16 << 20;

    /** The limit on bytes that keep arriving for calls that were already refused. */
    private static final long UNWANTED_BYTES_MAX = 4 << 20;

    private final ClientConnection client;
    private final long stallTimeoutNs;
    private final Set<Call<?>> calls = new HashSet<>();
    private final IdentityHashMap<ClientSession, TelemetryStream> telemetry =
            new IdentityHashMap<>();
    private @Nullable ChannelHandlerContext context;
    private long unsentBytes;
    private long unwantedBytes;
    private boolean isIdentified;

    GrpcConnection(ClientConnection client, Duration stallTimeout) {
        this.client = client;
        stallTimeoutNs = stallTimeout.toNanos();
    }

    ClientConnection client() {
        return client;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
        long periodNs = stallTimeoutNs / 10;
        ScheduledFuture<?> check =
                context.executor()
                        .scheduleWithFixedDelay(
                                this::closeIfStalled, periodNs, periodNs, TimeUnit.NANOSECONDS);
        var _ = context.channel().closeFuture().addListener(_ -> check.cancel(false));
    }

    private void closeIfStalled() {
        long limitNs = System.nanoTime() - stallTimeoutNs;
        if (calls.stream().anyMatch(call -> call.awaitsClientSince(limitNs))) {
            abort("it did not complete a request or read a response in time");
        }
    }

    private void abort(String cause) {
        if (context != null && context.channel().isOpen()) {
            LOG.warn(
                    "Closing the gRPC connection of {}: {}",
                    context.channel().remoteAddress(),
                    cause);
            var _ = context.close();
        }
    }

    @Override
    public void onDrain() {
        if (context != null) {
            // gRPC's handler sends GOAWAY, and closes the connection after the last call.
            var _ = context.channel().close();
        }
        List.copyOf(telemetry.values()).forEach(TelemetryStream::end);
    }

    /** Tells the node which client library made the connection's first call. */
    void identify(Metadata headers) {
        if (!isIdentified) {
            isIdentified = true;
            client.describeClient(ClientIdentity.version(headers));
        }
    }

    void opened(Call<?> call) {
        calls.add(call);
    }

    void closed(Call<?> call) {
        calls.remove(call);
    }

    /** Counts response bytes that the client has not read; a negative value releases them. */
    void addUnsent(long bytes) {
        unsentBytes += bytes;
        client.addResponseBytes(bytes);
    }

    boolean isCongested() {
        return unsentBytes > UNSENT_BYTES_MAX;
    }

    /** Counts request bytes that are buffered without a charge; a negative value releases them. */
    void addUnwanted(long bytes) {
        unwantedBytes += bytes;
        if (bytes > 0 && unwantedBytes > UNWANTED_BYTES_MAX) {
            abort("it keeps sending requests that were refused");
        }
    }

    /** Registers a client's telemetry stream, and ends the one that it replaces. */
    void register(ClientSession session, TelemetryStream stream) {
        TelemetryStream previous = telemetry.put(session, stream);
        if (previous != null) {
            previous.end();
        }
    }

    /** Returns whether the stream was still the client's current one. */
    boolean unregister(ClientSession session, TelemetryStream stream) {
        return telemetry.remove(session, stream);
    }

    /** Notes that a client uses a topic, so that a producer receives its transaction checks. */
    void usesTopic(ClientSession session, String topic) {
        TelemetryStream stream = telemetry.get(session);
        if (stream != null) {
            stream.addTopic(topic);
        }
    }

    boolean isLiteConsumer(ClientSession session) {
        TelemetryStream stream = telemetry.get(session);
        return stream != null && stream.isLiteConsumer();
    }
}
