package io.waystation.gateway.queue;

import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Stores sends in order. One request is in flight at a time, and the sends that arrive meanwhile
 * form the next. If the master refuses such a batch, they are repeated singly, so that each gets
 * its own outcome.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class SendLine {
    private static final int BATCH_BYTES_MAX = 256 << 10;

    private final Calls calls;
    private final Supplier<JmsFields> newRequest;
    private final Deque<Send> waiting = new ArrayDeque<>();
    private boolean isBusy;
    private boolean isCancelled;

    /** Creates a line whose requests begin with the supplied fields. */
    SendLine(Calls calls, Supplier<JmsFields> newRequest) {
        this.calls = calls;
        this.newRequest = newRequest;
    }

    CompletableFuture<Void> add(Send send) {
        calls.addUnconfirmed(send.bytes);
        waiting.add(send);
        CompletableFuture<Void> stored = calls.finishFirst(send.stored);
        storeNext();
        return stored;
    }

    /** Fails the sends that have not been submitted, now and later. */
    void cancel() {
        isCancelled = true;
        waiting.forEach(send -> send.isAlone = true);
    }

    private void storeNext() {
        if (isBusy || waiting.isEmpty()) {
            return;
        }
        isBusy = true;
        List<Send> sends = takeBatch();
        CompletableFuture<JmsFields> outcome =
                sends.size() == 1 ? store(sends.getFirst()) : storeBatch(sends);
        // An outcome that is known at once must not cause a recursion over all waiting sends.
        outcome.whenCompleteAsync(
                (_, thrown) -> {
                    if (thrown != null && sends.size() > 1) {
                        sends.forEach(send -> send.isAlone = true);
                        sends.reversed().forEach(waiting::addFirst);
                    } else {
                        sends.forEach(send -> finish(send, thrown));
                    }
                    isBusy = false;
                    storeNext();
                },
                outcome.isDone() ? calls.caller.loop() : Runnable::run);
    }

    private List<Send> takeBatch() {
        List<Send> sends = new ArrayList<>();
        long bytes = 0;
        do {
            sends.add(waiting.remove());
            bytes += sends.getLast().bytes;
        } while (sends.getFirst().canJoinBatch()
                && !waiting.isEmpty()
                && waiting.element().canJoinBatch()
                && bytes + waiting.element().bytes <= BATCH_BYTES_MAX);
        return sends;
    }

    private CompletableFuture<JmsFields> storeBatch(List<Send> sends) {
        List<byte[]> envelopes = new ArrayList<>(sends.size());
        sends.forEach(send -> envelopes.addAll(send.envelopes));
        return calls.link.call(
                JmsOperation.SEND,
                newRequest.get().with(JmsField.MESSAGES, envelopes).with(JmsField.BATCH, true));
    }

    private CompletableFuture<JmsFields> store(Send send) {
        CompletableFuture<JmsFields> uploaded = CompletableFuture.completedFuture(new JmsFields());
        for (Send.Upload upload : send.uploads) {
            for (int from = 0; from < upload.body().length; from += JmsProtocol.CHUNK_BYTES_MAX) {
                int start = from;
                uploaded = uploaded.thenCompose(_ -> writeChunk(upload, start));
            }
        }
        JmsFields request =
                newRequest
                        .get()
                        .with(JmsField.MESSAGES, send.envelopes)
                        .with(JmsField.TOKEN, send.token);
        return uploaded.thenCompose(
                _ -> calls.callBlocking(JmsOperation.SEND, request, () -> !isCancelled));
    }

    private CompletableFuture<JmsFields> writeChunk(Send.Upload upload, int from) {
        int to = Math.min(upload.body().length, from + JmsProtocol.CHUNK_BYTES_MAX);
        return calls.link.call(
                JmsOperation.WRITE_CHUNK,
                new JmsFields()
                        .with(JmsField.UPLOAD, upload.number())
                        .with(JmsField.DESTINATION, upload.destination())
                        .with(JmsField.BODY, Arrays.copyOfRange(upload.body(), from, to)));
    }

    private void finish(Send send, @Nullable Throwable thrown) {
        // A send with a known token succeeds without taking its uploads.
        if (thrown != null || send.token != null) {
            send.uploads.forEach(upload ->
                    calls.link.call(
                            JmsOperation.WRITE_CHUNK,
                            new JmsFields().with(JmsField.UPLOAD, upload.number())));
        }
        calls.addUnconfirmed(-send.bytes);
        if (thrown == null) {
            send.stored.complete(null);
        } else {
            send.stored.completeExceptionally(thrown);
        }
    }
}
