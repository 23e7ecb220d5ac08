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
    private static final long MEMORY_POLL_MS = 50;

    private final Calls calls;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean isBusy;

    Inbox(Calls calls) {
        this.calls = calls;
    }

    /** Runs a step after the earlier ones. */
    void add(Runnable step) {
        waiting.add(step);
        proceed();
    }

    /** Holds the later steps back until the running step's fetch has completed. */
    void await(CompletableFuture<?> fetch) {
        if (!fetch.isDone()) {
            isBusy = true;
            fetch.whenComplete((_, _) -> {
                isBusy = false;
                proceed();
                calls.link.throttle();
            });
        }
    }

    /**
     * Completes an envelope with its chunked body, if it has one.
     *
     * @param source the fields that identify the message in a {@code READ_CHUNK}
     */
    CompletableFuture<JmsFields> withBody(JmsFields envelope, Supplier<JmsFields> source) {
        int length = envelope.get(JmsField.BODY_LENGTH, 0);
        if (length == 0) {
            return CompletableFuture.completedFuture(envelope);
        }
        Envelopes.checkBodyLength(length);
        CompletableFuture<Void> reserved = new CompletableFuture<>();
        reserve(length, reserved);
        return reserved.thenCompose(_ -> read(source.get(), 0, new byte[length], 0))
                .whenComplete((_, _) -> release(length))
                .thenApply(body -> envelope.with(JmsField.BODY, body));
    }

    private void reserve(int bytes, CompletableFuture<Void> reserved) {
        if (calls.isAbandoned()) {
            return;
        }
        if (calls.caller.memory().reserveRequestBytes(bytes)) {
            reserved.complete(null);
        } else {
            calls.link.after(MEMORY_POLL_MS, () -> reserve(bytes, reserved));
        }
    }

    private void release(int bytes) {
        if (!calls.isAbandoned()) {
            calls.caller.memory().reserveRequestBytes(-bytes);
        }
    }

    private CompletableFuture<byte[]> read(JmsFields source, int index, byte[] body, int filled) {
        if (filled == body.length) {
            return CompletableFuture.completedFuture(body);
        }
        return calls.link
                .call(JmsOperation.READ_CHUNK, source.with(JmsField.INDEX, index))
                .thenCompose(response -> {
                    byte[] chunk = response.get(JmsField.BODY);
                    System.arraycopy(chunk, 0, body, filled, chunk.length);
                    return read(source, index + 1, body, filled + chunk.length);
                });
    }

    private void proceed() {
        while (!isBusy && !waiting.isEmpty() && !calls.isAbandoned()) {
            waiting.remove().run();
        }
    }
}
