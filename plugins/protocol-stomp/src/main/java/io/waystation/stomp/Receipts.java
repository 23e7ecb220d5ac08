package io.waystation.stomp;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * Answers frames in their order. A receipt therefore also confirms all earlier frames, and none
 * follows an error.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Receipts {
    private final Outgoing outgoing;
    private final BiConsumer<Throwable, @Nullable String> onFailure;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private boolean hasFailed;

    private static final class Pending {
        final @Nullable String receipt;
        final Runnable onAnswered;
        boolean isDone;
        @Nullable Throwable failure;

        Pending(@Nullable String receipt, Runnable onAnswered) {
            this.receipt = receipt;
            this.onAnswered = onAnswered;
        }
    }

    /** The first failure is reported with the receipt that its frame has asked for. */
    Receipts(Outgoing outgoing, BiConsumer<Throwable, @Nullable String> onFailure) {
        this.outgoing = outgoing;
        this.onFailure = onFailure;
    }

    /** Answers a frame once it and all earlier ones have taken effect, and then runs an action. */
    void add(@Nullable String receipt, CompletionStage<?> outcome, Runnable onAnswered) {
        Pending added = new Pending(receipt, onAnswered);
        pending.add(added);
        outcome.whenComplete((_, thrown) -> {
            added.isDone = true;
            added.failure = thrown;
            answer();
        });
    }

    private void answer() {
        while (!hasFailed && !pending.isEmpty() && pending.element().isDone) {
            Pending next = pending.remove();
            if (next.failure != null) {
                hasFailed = true;
                onFailure.accept(next.failure, next.receipt);
                return;
            } else if (next.receipt != null) {
                outgoing.write(new Frame("RECEIPT").with("receipt-id", next.receipt));
            }
            next.onAnswered.run();
        }
    }
}
