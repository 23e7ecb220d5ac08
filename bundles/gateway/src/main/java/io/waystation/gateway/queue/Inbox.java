package io.waystation.gateway.queue;

import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Hands the master's pushes to the plugin in their order, although a large body must be fetched
 * first.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Inbox {
    private final Calls calls;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean isBusy;

    Inbox(Calls calls) {
        this.calls = calls;
    }

    /** Runs a step after the earlier ones. */
    void add(Runnable step) {
        if (!calls.departure.isAbandoned()) {
            waiting.add(step);
            proceed();
        }
    }

    /** Forgets the steps, because the client has gone. */
    void clear() {
        waiting.clear();
    }

    /** Holds the later steps back until the running step's fetch has completed. */
    void await(CompletableFuture<?> fetch) {
        if (!fetch.isDone()) {
            isBusy = true;
            fetch.whenComplete((_, _) -> {
                isBusy = false;
                proceed();
            });
        }
    }

    /**
     * Waits until the client has room for a message, and adds its chunked body, if it has one.
     *
     * @param source the fields that identify the message in a {@code READ_CHUNK}
     */
    CompletableFuture<JmsFields> withBody(JmsFields envelope, Supplier<JmsFields> source) {
        return withBody(envelope, JmsOperation.READ_CHUNK, source);
    }

    /** Like {@link #withBody(JmsFields, Supplier)}, with another operation that reads chunks. */
    CompletableFuture<JmsFields> withBody(
            JmsFields envelope, JmsOperation operation, Supplier<JmsFields> source) {
        int length = envelope.get(JmsField.BODY_LENGTH, 0);
        Envelopes.checkBodyLength(length);
        return calls.outflow.whenRoom(
                length,
                () ->
                        length == 0
                                ? CompletableFuture.completedFuture(envelope)
                                : read(operation, source.get(), 0, new byte[length], 0)
                                        .thenApply(body -> envelope.with(JmsField.BODY, body)));
    }

    private CompletableFuture<byte[]> read(
            JmsOperation operation, JmsFields source, int index, byte[] body, int filled) {
        if (filled == body.length) {
            return CompletableFuture.completedFuture(body);
        }
        return calls.link
                .call(operation, source.with(JmsField.INDEX, index))
                .thenCompose(response -> {
                    byte[] chunk = response.get(JmsField.BODY);
                    System.arraycopy(chunk, 0, body, filled, chunk.length);
                    return read(operation, source, index + 1, body, filled + chunk.length);
                });
    }

    private void proceed() {
        while (!isBusy && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }
}
