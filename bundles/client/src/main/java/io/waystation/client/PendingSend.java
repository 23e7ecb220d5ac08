package io.waystation.client;

import io.waystation.wire.body.MessageQueue;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * A message between its send and its answer. What changes is changed by whoever holds the batch it
 * is in.
 */
final class PendingSend {

    /** What a message costs in memory beside its bytes, about. */
    private static final int OVERHEAD_BYTES = 256;

    final Message message;
    final String id;
    final ByteBuffer properties;
    final long bornAtMs;
    final long deadlineNs;
    final CompletableFuture<SendReceipt> future = new CompletableFuture<>();

    /** True: a caller waits for it, so it need not go by the threads of callbacks. */
    final boolean direct;

    /** True: it is sent in a request of its own. */
    volatile boolean alone;

    private int attempts;

    /** True: a request with it is under way, or one was that got no answer. */
    private boolean uncertain;

    /** True: it was sent again while that was so. */
    private boolean resent;

    private @Nullable WaystationException lastFailure;

    PendingSend(Message message, long bornAtMs, long deadlineNs, boolean direct) {
        this.message = message;
        this.bornAtMs = bornAtMs;
        this.deadlineNs = deadlineNs;
        this.direct = direct;
        id = ClientIds.messageId(bornAtMs);
        properties = message.encodeProperties(id);
        alone = message.travelsAlone();
    }

    /** What it adds to a request. */
    int wireBytes() {
        return message.bodyLength() + properties.remaining() + SendRequests.BATCH_ENTRY_BYTES;
    }

    /** What it takes of the producer's buffer. */
    int heldBytes() {
        return wireBytes() + OVERHEAD_BYTES;
    }

    synchronized void attemptStarts() {
        resent = resent || uncertain;
        uncertain = true;
        attempts++;
    }

    synchronized void attemptFailed(WaystationException failure) {
        if (!failure.mayHaveHappened()) {
            // Of an earlier attempt it may still be true.
            uncertain = resent;
        }
        lastFailure = failure;
    }

    synchronized SendReceipt receipt(
            String brokerMessageId,
            MessageQueue queue,
            long offset,
            SendReceipt.Safety safety,
            @Nullable String recallHandle) {
        return new SendReceipt(
                id, brokerMessageId, queue, offset, safety, attempts, resent, recallHandle);
    }

    /** Completes the future with what is known of the failure. */
    void fail() {
        future.completeExceptionally(failure());
    }

    private synchronized WaystationException failure() {
        WaystationException last = lastFailure;
        String why = last == null ? "no response yet" : Failures.message(last);
        int code = last == null ? WaystationException.NO_RESPONSE : last.responseCode();
        if (uncertain) {
            return new WaystationException(
                    Failure.UNCERTAIN,
                    code,
                    "outcome unknown after " + attempts + " attempt(s): " + why,
                    last);
        }
        // One that was never sent waited for others all the time.
        Failure failure = last == null ? Failure.OVERLOADED : last.failure();
        return new WaystationException(
                failure, code, "not stored after " + attempts + " attempt(s): " + why, last);
    }
}
