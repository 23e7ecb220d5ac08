package io.waystation.broker.group.batch;

import io.waystation.broker.group.command.Completion;
import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The batches that are proposed but not applied yet, in log order, each with its waiting
 * completions. Confined to the group's executor, except for {@link #count}.
 */
final class UncommittedBatches {
    private static final int BYTES_MAX = 64 << 20;
    private static final int BATCHES_MAX = 1024;

    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private final Listener listener;
    private long bytes;
    private int awaitingResponse;
    private volatile int count;

    /** Notified when a batch no longer awaits a response. */
    interface Listener {
        void finished(long proposedNs, int commands);
    }

    /** A proposed batch, with the queues that it writes messages to. */
    private static final class Batch {
        final long position;
        final int length;
        final long proposedNs;
        final long[] queues;
        List<Completion> waitingCompletions;
        boolean isResponded;

        Batch(
                BatchRecord record,
                long[] queues,
                List<Completion> waitingCompletions,
                long proposedNs) {
            this.proposedNs = proposedNs;
            this.position = record.position();
            this.length = record.length();
            this.queues = queues;
            this.waitingCompletions = waitingCompletions;
        }

        /** Reports the commit to all commands of this batch that are still waiting. */
        void commit() {
            for (int i = 0; i < waitingCompletions.size(); i++) {
                waitingCompletions.get(i).committed();
            }
        }

        /**
         * Completes the sends that may be acknowledged before the commit. All other completions
         * keep waiting for the commit.
         */
        void acknowledge() {
            List<Completion> others = new ArrayList<>();
            List<Completion> all = waitingCompletions;
            waitingCompletions = others;
            for (Completion completion : all) {
                if (!completion.needsCommit()) {
                    completion.committed();
                } else {
                    others.add(completion);
                }
            }
        }
    }

    UncommittedBatches(Listener listener) {
        this.listener = listener;
    }

    int count() {
        return count;
    }

    /** Returns the number of batches whose senders still await a response. */
    int awaitingResponse() {
        return awaitingResponse;
    }

    /** Returns the number of commands that wait for the last batch, which must exist. */
    int lastCommandCount() {
        return batches.getLast().waitingCompletions.size();
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    boolean isFull() {
        return bytes >= BYTES_MAX || batches.size() >= BATCHES_MAX;
    }

    void add(BatchRecord record, long[] queues, List<Completion> completions, long nowNs) {
        batches.addLast(new Batch(record, queues, completions, nowNs));
        count = batches.size();
        bytes += record.length();
        awaitingResponse++;
    }

    /** Removes the last batch without calling its completions, and returns its queues. */
    long[] removeLast() {
        return removed(batches.removeLast());
    }

    /** Runs the completions once the last batch is committed, or at once if there is none. */
    void completeAfterLast(List<Completion> completions) {
        if (batches.isEmpty()) {
            completions.forEach(Completion::committed);
        } else {
            batches.getLast().waitingCompletions.addAll(completions);
        }
    }

    /** Completes the first batch and returns its queues, or returns null for another record. */
    long @Nullable [] applied(BatchRecord record, Consumer<Runnable> responseRunner) {
        Batch first = batches.peekFirst();
        if (first == null || first.position != record.position()) {
            return null;
        }
        long[] queues = removed(batches.removeFirst());
        if (!first.waitingCompletions.isEmpty()) {
            responseRunner.accept(first::commit);
        }
        return queues;
    }

    /** Acknowledges the sends of the batches that end at or before a position. */
    void acknowledge(long position, Consumer<Runnable> responseRunner) {
        for (Batch batch : batches) {
            if (batch.position + batch.length > position) {
                break;
            }
            if (markResponded(batch)) {
                responseRunner.accept(batch::acknowledge);
            }
        }
    }

    /** Stops counting the batches that end at or before a position as awaiting a response. */
    void awaitMirror(long position) {
        for (Batch batch : batches) {
            if (batch.position + batch.length > position) {
                break;
            }
            markResponded(batch);
        }
    }

    Stream<Completion> completions() {
        return batches.stream().flatMap(batch -> batch.waitingCompletions.stream());
    }

    /** Removes and returns all waiting completions. The batches remain. */
    List<Completion> takeCompletions() {
        List<Completion> taken = new ArrayList<>();
        for (Batch batch : batches) {
            markResponded(batch);
            taken.addAll(batch.waitingCompletions);
            batch.waitingCompletions = new ArrayList<>();
        }
        return taken;
    }

    /** Removes all batches, and returns their waiting completions. */
    List<Completion> clear() {
        List<Completion> taken = takeCompletions();
        batches.clear();
        count = 0;
        bytes = 0;
        return taken;
    }

    private long[] removed(Batch batch) {
        markResponded(batch);
        count = batches.size();
        bytes -= batch.length;
        return batch.queues;
    }

    /**
     * Records that the sends of a batch no longer await a response.
     *
     * @return false if this was already recorded
     */
    private boolean markResponded(Batch batch) {
        if (batch.isResponded) {
            return false;
        }
        batch.isResponded = true;
        awaitingResponse--;
        listener.finished(batch.proposedNs, batch.waitingCompletions.size());
        return true;
    }
}
