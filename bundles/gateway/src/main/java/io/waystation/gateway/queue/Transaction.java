package io.waystation.gateway.queue;

import io.waystation.gateway.queue.Departure.Presence;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueBranches;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.spi.protocol.queue.QueueTransaction;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A local transaction. It holds a few messages back for its commit, so that a small one needs a
 * single request.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Transaction implements QueueTransaction {
    private static final int HELD_BYTES_MAX = 128 << 10;

    private final Calls calls;
    private final long number;
    private final Sequencer sequencer;
    private final SendLine line;
    private final List<Long> acknowledged = new ArrayList<>();
    private Send held;

    /** Completes when the master has answered all staged sends. */
    private CompletableFuture<Void> staging = CompletableFuture.completedFuture(null);

    private int staged;
    private @Nullable ProtocolException failure;
    private boolean isRolledBack;

    /**
     * Begins a transaction. Its staged sends have no visible effect, so they need no place among
     * the connection's other steps.
     */
    Transaction(Calls calls) {
        this.calls = calls;
        long own = calls.nextNumber();
        number = own;
        sequencer = new Sequencer(calls);
        line =
                new SendLine(
                        sequencer,
                        calls,
                        () -> new JmsFields().with(JmsField.TRANSACTION, own),
                        false);
        line.stopWhile(() -> isRolledBack || failure != null);
        held = new Send(line, calls, null, null);
    }

    @Override
    public CompletionStage<Void> send(List<QueueMessage> messages) {
        return calls.run(
                "send",
                () -> {
                    try {
                        return failure == null
                                ? add(messages)
                                : CompletableFuture.failedFuture(failure);
                    } catch (WireException e) {
                        fail(Refusals.of(e));
                        throw e;
                    }
                });
    }

    private CompletableFuture<Void> add(List<QueueMessage> messages) {
        Send send = new Send(line, calls, null, null);
        send.encode(messages);
        if (send.uploads.isEmpty()
                && held.bytes + send.bytes <= HELD_BYTES_MAX
                && calls.held.hold(send.bytes)) {
            held.envelopes.addAll(send.envelopes);
            held.bytes += send.bytes;
            return CompletableFuture.completedFuture(null);
        }
        if (!held.envelopes.isEmpty()) {
            stage(takeHeld());
        }
        return stage(send);
    }

    private CompletableFuture<Void> stage(Send send) {
        staged += send.envelopes.size();
        CompletableFuture<Void> stored = sequencer.add(send);
        staging =
                stored.exceptionally(thrown -> {
                    fail(Refusals.of(thrown));
                    return null;
                });
        // A client that has discarded a send does not expect an error for it.
        return stored.exceptionallyCompose(thrown ->
                isRolledBack
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(thrown));
    }

    private Send takeHeld() {
        Send taken = held;
        held = new Send(line, calls, null, null);
        calls.held.release(taken.bytes);
        return taken;
    }

    @Override
    public void acknowledge(long... deliveryIds) {
        Arrays.stream(deliveryIds).forEach(acknowledged::add);
    }

    @Override
    public void fail(ProtocolException cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    @Override
    public CompletionStage<Void> commit() {
        return end("commit", JmsOperation.COMMIT, new JmsFields());
    }

    @Override
    public CompletionStage<Void> addTo(QueueBranches.Id branch) {
        return end(
                "xa_end",
                JmsOperation.XA_END,
                new JmsFields().with(JmsField.XID, Branches.encode(branch)));
    }

    @Override
    public CompletionStage<Void> rollBack() {
        isRolledBack = true;
        takeHeld();
        return calls.request("rollback", JmsOperation.ROLLBACK, () -> withWork(new JmsFields()));
    }

    private CompletionStage<Void> end(String name, JmsOperation operation, JmsFields request) {
        List<byte[]> last = takeHeld().envelopes;
        withWork(request).with(JmsField.COUNT, staged).with(JmsField.MESSAGES, last);
        return calls.run(
                name,
                () ->
                        calls.departure.finishFirst(
                                staging.thenCompose(_ -> submit(operation, request))
                                        .thenAccept(_ -> {})
                                        .exceptionallyCompose(
                                                thrown -> undo(operation, request, thrown))));
    }

    private CompletableFuture<JmsFields> submit(JmsOperation operation, JmsFields request) {
        return failure != null
                ? CompletableFuture.failedFuture(failure)
                : calls.blocked.repeat(
                        waitedMs ->
                                calls.link.call(
                                        operation, request.with(JmsField.BLOCKED_MS, waitedMs)),
                        thrown ->
                                Refusals.is(JmsError.BLOCKED, thrown)
                                        && !calls.departure.hasReached(Presence.OVERDUE));
    }

    /** Makes sure of the rollback, and then fails. */
    private CompletableFuture<Void> undo(
            JmsOperation operation, JmsFields request, Throwable thrown) {
        ProtocolException cause = Refusals.of(thrown);
        if (cause.reason() == ProtocolException.Reason.ROLLED_BACK) {
            return CompletableFuture.failedFuture(cause);
        }
        request.with(JmsField.MESSAGES, null).with(JmsField.FAILED, true);
        return calls.link
                .call(operation == JmsOperation.XA_END ? operation : JmsOperation.ROLLBACK, request)
                .handle((_, refusal) -> {
                    // The branch may still be active, and could commit without this work.
                    if (operation == JmsOperation.XA_END
                            && (Refusals.is(JmsError.SECURITY, refusal)
                                    || Refusals.is(JmsError.INTERNAL, refusal))) {
                        throw Refusals.of(refusal);
                    }
                    throw new ProtocolException(
                            ProtocolException.Reason.ROLLED_BACK,
                            "The transaction was rolled back. " + cause.getMessage());
                });
    }

    private JmsFields withWork(JmsFields request) {
        return request.with(JmsField.TRANSACTION, number)
                .with(JmsField.DELIVERY_IDS, acknowledged.stream().mapToLong(id -> id).toArray());
    }
}
