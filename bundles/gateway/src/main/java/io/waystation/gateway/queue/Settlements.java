package io.waystation.gateway.queue;

import io.waystation.spi.protocol.queue.QueueConnection.Outcome;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsOutcome;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Settles deliveries. Equal outcomes that were read together share one request. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Settlements {
    private final Calls calls;
    private @Nullable Batch open;

    private static final class Batch {
        final Outcome outcome;
        final String reason;
        final LongStream.Builder ids = LongStream.builder();
        final CompletableFuture<Void> committed = new CompletableFuture<>();
        int count;
        boolean isAwaited;

        Batch(Outcome outcome, String reason) {
            this.outcome = outcome;
            this.reason = reason;
        }
    }

    Settlements(Calls calls) {
        this.calls = calls;
    }

    CompletableFuture<Void> settle(Outcome outcome, String reason, long... ids) {
        return add(outcome, reason, true, ids);
    }

    CompletableFuture<Void> acceptUnawaited(long... ids) {
        return add(Outcome.ACCEPTED, "", false, ids);
    }

    private CompletableFuture<Void> add(
            Outcome outcome, String reason, boolean isAwaited, long[] ids) {
        if (ids.length > JmsProtocol.TRANSACTION_SIZE_MAX) {
            int half = ids.length / 2;
            return CompletableFuture.allOf(
                    add(outcome, reason, isAwaited, Arrays.copyOf(ids, half)),
                    add(outcome, reason, isAwaited, Arrays.copyOfRange(ids, half, ids.length)));
        }
        Batch batch = open;
        if (batch == null
                || batch.outcome != outcome
                || !batch.reason.equals(reason)
                || batch.count + ids.length > JmsProtocol.TRANSACTION_SIZE_MAX) {
            batch = begin(outcome, reason);
        }
        for (long id : ids) {
            batch.ids.add(id);
        }
        batch.count += ids.length;
        batch.isAwaited |= isAwaited;
        return batch.committed;
    }

    private Batch begin(Outcome outcome, String reason) {
        Batch batch = new Batch(outcome, reason);
        calls.departure.finishFirst(batch.committed);
        calls.link.defer(() -> submit(batch));
        open = batch;
        return batch;
    }

    private void submit(Batch batch) {
        open = null;
        JmsFields request =
                new JmsFields()
                        .with(JmsField.DELIVERY_IDS, batch.ids.build().toArray())
                        .with(JmsField.UNAWAITED, batch.isAwaited ? null : true);
        CompletableFuture<JmsFields> response =
                switch (batch.outcome) {
                    case ACCEPTED -> calls.link.call(JmsOperation.ACKNOWLEDGE, request);
                    case EXPIRED ->
                            calls.link.call(
                                    JmsOperation.ACKNOWLEDGE, request.with(JmsField.EXPIRED, true));
                    case RELEASED -> call(JmsOutcome.RELEASED, request);
                    case FAILED -> call(JmsOutcome.FAILED, request);
                    case POSSIBLY_SEEN -> call(JmsOutcome.POSSIBLY_SEEN, request);
                    case RETRIED -> call(JmsOutcome.RETRIED, request);
                    case REJECTED ->
                            call(
                                    JmsOutcome.REJECTED,
                                    request.with(JmsField.REASON, shortened(batch.reason)));
                    case DUPLICATE ->
                            call(
                                    JmsOutcome.DUPLICATE,
                                    request.with(JmsField.REASON, shortened(batch.reason)));
                };
        response.whenComplete((_, thrown) -> {
            if (thrown == null) {
                batch.committed.complete(null);
            } else {
                batch.committed.completeExceptionally(thrown);
            }
        });
    }

    private CompletableFuture<JmsFields> call(JmsOutcome outcome, JmsFields request) {
        return calls.link.call(JmsOperation.SETTLE, request.with(JmsField.NAME, outcome.name()));
    }

    private static String shortened(String reason) {
        return reason.length() <= JmsProtocol.REASON_CHARS_MAX
                ? reason
                : reason.substring(0, JmsProtocol.REASON_CHARS_MAX - 1) + "…";
    }
}
