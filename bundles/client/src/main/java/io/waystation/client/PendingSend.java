package io.waystation.client;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.body.MessageQueue;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * A message whose send has not completed. Only the thread that currently owns its {@link SendBatch}
 * changes the mutable fields.
 */
final class PendingSend {

    /** The approximate memory overhead per message, in addition to its encoded size. */
    private static final int OVERHEAD_BYTES = 256;

    final Message message;
    final String id;
    final ByteBuffer properties;
    final long bornAtMs;
    final long deadlineNs;
    final CompletableFuture<SendReceipt> future = new CompletableFuture<>();

    /**
     * True if the caller blocks until the send completes. The send's future is then completed
     * directly instead of on a callback thread.
     */
    final boolean synchronous;

    /** True if the message must be sent in its own request. */
    volatile boolean unbatched;

    private int attempts;

    /** True if a request with this message is in flight or had an unknown outcome. */
    private boolean uncertain;

    /** True if the message was resent after an attempt with an unknown outcome. */
    private boolean resent;

    /** True once the failure is decided, which may tell the caller that nothing was stored. */
    private boolean hasFailed;

    private @Nullable WaystationException lastFailure;

    PendingSend(Message message, long bornAtMs, long deadlineNs, boolean synchronous) {
        this.message = message;
        this.bornAtMs = bornAtMs;
        this.deadlineNs = deadlineNs;
        this.synchronous = synchronous;
        id = ClientIds.messageId(bornAtMs);
        properties = message.encodeProperties(id);
        unbatched = message.isUnbatchable();
    }

    /** Returns the number of bytes that this message adds to a request. */
    int wireBytes() {
        return message.bodyLength() + properties.remaining() + SendRequests.BATCH_ENTRY_BYTES;
    }

    /** Returns the number of bytes that this message occupies in the producer's buffer. */
    int heldBytes() {
        return wireBytes() + OVERHEAD_BYTES;
    }

    /** Records an attempt. Returns false if the send has failed, so that none may be made. */
    synchronized boolean tryStartAttempt() {
        if (hasFailed) {
            return false;
        }
        resent = resent || uncertain;
        uncertain = true;
        attempts++;
        return true;
    }

    synchronized void attemptFailed(WaystationException failure) {
        if (!failure.mayHaveHappened()) {
            // This attempt did not store the message. The outcome stays unknown only if an earlier
            // attempt may have stored it.
            uncertain = resent;
        }
        lastFailure = failure;
    }

    /** Records why no attempt can be made. The outcome of an earlier attempt stays unknown. */
    synchronized void lacksRoute(WaystationException reason) {
        lastFailure = reason;
    }

    /** Returns whether an attempt may have stored the message. */
    synchronized boolean isUncertain() {
        return uncertain;
    }

    synchronized SendReceipt receipt(
            String brokerMessageId,
            MessageQueue queue,
            long offset,
            SendReceipt.Safety safety,
            boolean isRepeat,
            @Nullable String recallHandle) {
        return new SendReceipt(
                id,
                brokerMessageId,
                queue,
                offset,
                safety,
                attempts,
                resent,
                isRepeat,
                recallHandle);
    }

    /**
     * Fails this send's future. The exception describes the last failure and says whether the
     * message may have been stored anyway.
     */
    void fail() {
        future.completeExceptionally(decideFailure());
    }

    /**
     * Fails this send at its deadline.
     *
     * @param hasRoute whether the route of its topic is known
     */
    void expire(boolean hasRoute) {
        synchronized (this) {
            if (!hasRoute && attempts == 0 && lastFailure == null) {
                lastFailure =
                        new WaystationException(
                                Failure.UNAVAILABLE, "no name server has responded yet");
            }
        }
        fail();
    }

    private synchronized WaystationException decideFailure() {
        hasFailed = true;
        WaystationException last = lastFailure;
        CodedMessage reason =
                last == null ? CodedMessage.plain("no response yet") : last.codedMessage();
        int code = last == null ? WaystationException.NO_RESPONSE : last.responseCode();
        if (uncertain) {
            return new WaystationException(
                    Failure.UNCERTAIN,
                    code,
                    "outcome unknown after " + attempts + " attempt(s): " + reason,
                    last);
        }
        // If no attempt has failed, the message timed out while it was queued behind other
        // messages. Report that as overload.
        Failure failure = last == null ? Failure.OVERLOADED : last.failure();
        return new WaystationException(
                failure,
                code,
                CodedMessage.of(
                        "SEND_FAILED", "not stored after {0} attempt(s): {1}", attempts, reason),
                last);
    }
}
