package io.waystation.openwire;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueBranches;
import io.waystation.spi.protocol.queue.QueueTransaction;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A local transaction, or one session's part of an XA branch. */
final class Work {
    final QueueTransaction transaction;
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private CompletionStage<Void> added = Client.DONE;
    private @Nullable ProtocolException refusal;
    private boolean hasLeft;

    private record Acknowledged(Dispatched consumer, Dispatched.Entry entry) {}

    Work(QueueTransaction transaction) {
        this.transaction = transaction;
    }

    /** Adds those messages of a range that no transaction has yet. */
    void acknowledge(Dispatched consumer, List<Dispatched.Entry> range) {
        for (Dispatched.Entry entry : range) {
            if (entry.work == null) {
                entry.work = this;
                acknowledged.add(new Acknowledged(consumer, entry));
            }
        }
    }

    /** Returns the transaction, which must now end, with the acknowledgements that still count. */
    QueueTransaction finish() {
        transaction.acknowledge(
                acknowledged.stream()
                        .map(Acknowledged::entry)
                        .filter(entry -> entry.work == this)
                        .mapToLong(entry -> entry.id)
                        .distinct()
                        .toArray());
        return transaction;
    }

    /** Hands the work to an XA branch. */
    void addTo(QueueBranches.Id branch) {
        added =
                finish().addTo(branch)
                        .thenRun(() -> hasLeft = true)
                        .exceptionally(thrown -> {
                            ProtocolException cause = Errors.refusalOf(thrown);
                            if (cause.reason() != ProtocolException.Reason.ROLLED_BACK) {
                                throw cause;
                            }
                            refusal = cause;
                            complete(false);
                            return null;
                        });
    }

    /** Completes when the branch has the work, or has been rolled back. */
    CompletionStage<Void> added() {
        return added;
    }

    /** Returns why the branch was rolled back instead of taking the work, or null. */
    @Nullable ProtocolException refusal() {
        return refusal;
    }

    boolean hasLeft() {
        return hasLeft;
    }

    /** Forgets the acknowledged messages, or returns them to their consumers. */
    void complete(boolean isCommitted) {
        for (Acknowledged each : acknowledged) {
            if (isCommitted) {
                each.consumer.remove(each.entry);
            } else if (each.entry.work == this) {
                each.entry.work = null;
                each.entry.failedWork = this;
            }
        }
        acknowledged.clear();
    }
}
