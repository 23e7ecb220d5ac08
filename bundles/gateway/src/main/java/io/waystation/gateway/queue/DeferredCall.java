package io.waystation.gateway.queue;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueConnection;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A plugin's call that follows the earlier sends of its line. */
@SuppressWarnings("FutureReturnValueIgnored")
final class DeferredCall<T> extends Step {
    final CompletableFuture<T> result = new CompletableFuture<>();
    final @Nullable QueueAddress source;
    final boolean isAcknowledgement;

    private final long bytes;
    private @Nullable Supplier<CompletionStage<T>> call;

    DeferredCall(
            SendLine line,
            @Nullable QueueAddress source,
            long bytes,
            boolean isAcknowledgement,
            Supplier<CompletionStage<T>> call) {
        super(line);
        this.source = source;
        this.bytes = bytes;
        this.isAcknowledgement = isAcknowledgement;
        this.call = call;
    }

    @Override
    long memoryBytes() {
        return QueueConnection.SEND_OVERHEAD_BYTES + bytes;
    }

    boolean hasStarted() {
        return call == null;
    }

    /** Makes the call, unless its line has stopped. */
    void start() {
        Supplier<CompletionStage<T>> due = call;
        call = null;
        CompletionStage<T> stage;
        try {
            line.requireRunning();
            stage = line.hasLink() ? Objects.requireNonNull(due).get() : skip();
        } catch (RuntimeException e) {
            stage = CompletableFuture.failedStage(e);
        }
        stage.whenComplete((value, thrown) -> {
            if (thrown == null) {
                result.complete(value);
            } else {
                line.noteFailure();
                result.completeExceptionally(thrown);
            }
        });
    }

    /** The messages of a skipped acknowledgement are redelivered, so it need not end the client. */
    private CompletionStage<T> skip() {
        return isAcknowledgement
                ? CompletableFuture.completedStage(null)
                : CompletableFuture.failedStage(
                        new ProtocolException(
                                ProtocolException.Reason.ILLEGAL_STATE,
                                "The connection has ended"));
    }
}
