package io.waystation.broker.group;

import io.waystation.broker.group.Refusal.Reason;
import io.waystation.broker.group.site.MasterReplica;
import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.replication.Replica;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A master's way into the log: the open batch, which takes entries, and those proposed that are not
 * committed yet, each with who waits for it. A batch is what was queued on the executor while the
 * one before it was written. For the executor.
 */
final class BatchPipeline {
    private static final int BUILDER_BYTES = 256 << 10;

    /** The open batch is sealed before it grows beyond this; a single command may be larger. */
    private static final int BATCH_BYTES_MAX = 1 << 20;

    private static final int EMPTY_LENGTH = BatchRecord.HEADER_LENGTH;
    private static final int UNCOMMITTED_BYTES_MAX = 64 << 20;
    private static final int UNCOMMITTED_BATCHES_MAX = 1024;

    /**
     * With as many that somebody waits for, a batch smaller than {@link #SMALL_BYTES} waits for one
     * of them.
     */
    private static final int SMALL_BATCHES_MAX = 2;

    private static final int SMALL_BYTES = 64 << 10;

    /** So long does a batch that nobody waits for stay open for others. */
    private static final long LEISURE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** How often a batch that waits for a hand-over checks whether that has failed. */
    private static final long HAND_OVER_POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final Overlay overlay;
    private final OpenOffsets offsets;
    private final Consumer<WaystationException> failure;
    private final BooleanSupplier isDiskFull;
    private final BooleanSupplier isHandingOver;
    private final BatchBuilder builder = new BatchBuilder(BUILDER_BYTES);
    private final ArrayDeque<Uncommitted> uncommitted = new ArrayDeque<>();
    private List<Completion> waiting = new ArrayList<>();
    private @Nullable Replica replica;
    private Term term = Term.NONE;
    private boolean isOpen;

    /** Whether the open batch goes as soon as it may. */
    private boolean isUrgent;

    /** Whether the open batch waits for the throttle of a DR link, or for a hand-over. */
    private boolean isDelayed;

    /** Whether the log has taken what was proposed last. */
    private boolean isTaking = true;

    private long number;
    private long endPosition;
    private long lastTimeMs;
    private long uncommittedBytes;

    /** Uncommitted batches whose senders wait for an answer. */
    private int unanswered;

    private volatile int uncommittedCount;

    /** A proposed batch, with the queues that it writes messages to. */
    private static final class Uncommitted {
        final long position;
        final int length;
        final long[] queues;
        List<Completion> waiting;
        boolean isAnswered;

        Uncommitted(BatchRecord record, long[] queues, List<Completion> waiting) {
            this.position = record.position();
            this.length = record.length();
            this.queues = queues;
            this.waiting = waiting;
        }

        /** Answers all who still wait. */
        void commit() {
            for (int i = 0; i < waiting.size(); i++) {
                waiting.get(i).committed();
            }
        }

        /** Answers senders; whatever else waits, waits for the commit. */
        void acknowledge() {
            List<Completion> others = new ArrayList<>();
            List<Completion> answered = waiting;
            waiting = others;
            for (Completion completion : answered) {
                if (completion instanceof SendCommand send && !send.needsCommit()) {
                    completion.committed();
                } else {
                    others.add(completion);
                }
            }
        }
    }

    /**
     * @param failure told when the replica breaks
     * @param isDiskFull whether want of space is why the replica takes nothing
     * @param isHandingOver whether the open batch must wait, so that the successor gets the whole
     *     log
     */
    BatchPipeline(
            SerialExecutor executor,
            NodeClock clock,
            Overlay overlay,
            OpenOffsets offsets,
            Consumer<WaystationException> failure,
            BooleanSupplier isDiskFull,
            BooleanSupplier isHandingOver) {
        this.executor = executor;
        this.clock = clock;
        this.overlay = overlay;
        this.offsets = offsets;
        this.failure = failure;
        this.isDiskFull = isDiskFull;
        this.isHandingOver = isHandingOver;
    }

    /**
     * Mastership begins.
     *
     * @param position where the log ends
     * @param timeMs of the last record
     */
    void start(Replica master, Term newTerm, long position, long timeMs) {
        Check.that(uncommitted.isEmpty() && !isOpen, "became master with batches in flight");
        replica = master;
        term = newTerm;
        endPosition = position;
        lastTimeMs = timeMs;
    }

    /** Mastership ends: everything that waits is refused; what is proposed stays in doubt. */
    void stop(Refusal refusal) {
        replica = null;
        isOpen = false;
        List<Completion> doubted = new ArrayList<>();
        uncommitted.forEach(batch -> doubted.addAll(batch.waiting));
        List<Completion> refused = waiting;
        uncommitted.clear();
        uncommittedCount = 0;
        uncommittedBytes = 0;
        unanswered = 0;
        waiting = new ArrayList<>();
        offsets.clear();
        Refusal doubt = refusal.inDoubt();
        doubted.forEach(completion -> completion.refused(doubt));
        refused.forEach(completion -> completion.refused(refusal));
    }

    /** Whether nothing more can be taken before something is committed. */
    boolean isFull() {
        return uncommittedBytes >= UNCOMMITTED_BYTES_MAX
                || uncommitted.size() >= UNCOMMITTED_BATCHES_MAX;
    }

    /**
     * Sees to it that there is an open batch with room, as far as batches may grow.
     *
     * @throws WaystationException ({@code RETRY}) when mastership is over
     */
    BatchBuilder open(int bytes) {
        ensureOpen(bytes);
        hurry();
        return builder;
    }

    /**
     * The same for an entry that nobody waits for: it goes with what is written soon after it, and
     * the end of the process may take it away.
     */
    BatchBuilder openAtLeisure(int bytes) {
        ensureOpen(bytes);
        if (!isUrgent && builder.entryCount() == 0) {
            long opened = number;
            executor.schedule(LEISURE_NS, () -> sealAfterLeisure(opened));
        }
        return builder;
    }

    private void hurry() {
        if (isUrgent || isDelayed) {
            return;
        }
        long delayNs = replica instanceof MasterReplica master ? master.delayNs() : 0;
        if (delayNs > 0) {
            delay(delayNs);
        } else {
            isUrgent = true;
            executor.execute(this::sealUnlessItMayGrow);
        }
    }

    private void delay(long delayNs) {
        long delayed = number;
        isUrgent = false;
        isDelayed = true;
        executor.schedule(delayNs, () -> endDelay(delayed));
    }

    private void endDelay(long delayed) {
        if (number == delayed) {
            isUrgent = true;
            sealUnlessItMayGrow();
        }
    }

    private void ensureOpen(int bytes) {
        if (isOpen && openLength() + bytes > BATCH_BYTES_MAX && openLength() > EMPTY_LENGTH) {
            seal();
        }
        if (replica == null) {
            throw new WaystationException(Category.RETRY, "The group has just lost its master");
        }
        if (!isOpen) {
            lastTimeMs = Math.max(lastTimeMs, clock.wallMs());
            long epochId = replica instanceof MasterReplica master ? master.epochId() : 0;
            builder.begin(endPosition, lastTimeMs, epochId);
            isOpen = true;
            isUrgent = false;
            isDelayed = false;
            number++;
        }
    }

    /** Whether an entry that nobody waits for is likely to get into the log. */
    boolean isTaking() {
        return isTaking;
    }

    /** Takes back the open batch, which something unforeseen has spoilt. */
    void abandon(Refusal refusal) {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        offsets.clear();
        overlay.undoBatch(endPosition, overlay.keepBatch());
        List<Completion> refused = waiting;
        waiting = new ArrayList<>();
        refused.forEach(completion -> completion.refused(refusal));
    }

    /** Tells batches apart. */
    long batchNumber() {
        return number;
    }

    /** Completes with the open batch. */
    void complete(Completion completion) {
        Check.that(isOpen, "no batch is open");
        waiting.add(completion);
    }

    /** Completes when everything decided so far is committed. */
    void completeLater(Completion completion) {
        if (isOpen) {
            waiting.add(completion);
            hurry();
        } else if (!uncommitted.isEmpty()) {
            uncommitted.getLast().waiting.add(completion);
        } else {
            completion.committed();
        }
    }

    /** Proposes what is open. */
    void seal() {
        if (!isOpen) {
            return;
        }
        offsets.write(builder, overlay);
        isOpen = false;
        List<Completion> completions = waiting;
        waiting = new ArrayList<>(Math.max(8, completions.size()));
        if (builder.entryCount() == 0) {
            overlay.keepBatch();
            completeBehind(completions);
            return;
        }
        propose(builder.finish(), completions);
    }

    /**
     * A record was applied.
     *
     * @param answers runs what answers all who waited for it
     * @return the queues that it wrote to, when it is ours; else null
     */
    long @Nullable [] applied(BatchRecord record, Consumer<Runnable> answers) {
        Uncommitted first = uncommitted.peekFirst();
        if (first == null || first.position != record.position()) {
            return null;
        }
        uncommitted.removeFirst();
        answered(first);
        uncommittedCount = uncommitted.size();
        uncommittedBytes -= first.length;
        if (!first.waiting.isEmpty()) {
            answers.accept(first::commit);
        }
        sealUnlessItMayGrow();
        return first.queues;
    }

    /**
     * Senders of records that end at or before a position are answered before the commit.
     *
     * @param answers runs what answers them
     */
    void acknowledged(long position, Consumer<Runnable> answers) {
        for (Uncommitted batch : uncommitted) {
            if (batch.position + batch.length > position) {
                break;
            }
            if (answered(batch)) {
                answers.accept(batch::acknowledge);
            }
        }
        sealUnlessItMayGrow();
    }

    /**
     * Nobody waits for the answer to a batch's sends any more.
     *
     * @return whether somebody did
     */
    private boolean answered(Uncommitted batch) {
        boolean isNews = !batch.isAnswered;
        batch.isAnswered = true;
        unanswered -= isNews ? 1 : 0;
        return isNews;
    }

    /**
     * Who waits for what is proposed is refused; the batches stay, and are applied if they commit.
     * What is open waits for none of them.
     */
    void doubt(Refusal refusal) {
        List<Completion> refused = new ArrayList<>();
        for (Uncommitted batch : uncommitted) {
            answered(batch);
            refused.addAll(batch.waiting);
            batch.waiting = new ArrayList<>();
        }
        refused.forEach(completion -> completion.refused(refusal));
        seal();
    }

    /** How many batches are proposed and not committed; for any thread. */
    int uncommittedBatches() {
        return uncommittedCount;
    }

    /** Whether nothing is open or under way. */
    boolean isIdle() {
        return !isOpen && uncommitted.isEmpty();
    }

    private int openLength() {
        return builder.length() + offsets.length();
    }

    private void sealAfterLeisure(long opened) {
        if (number == opened) {
            hurry();
        }
    }

    private void sealUnlessItMayGrow() {
        boolean mayGrow =
                !isUrgent || (unanswered >= SMALL_BATCHES_MAX && openLength() < SMALL_BYTES);
        if (!isOpen || mayGrow) {
            return;
        }
        if (isHandingOver.getAsBoolean()) {
            delay(HAND_OVER_POLL_NS);
        } else {
            seal();
        }
    }

    private void propose(BatchRecord record, List<Completion> completions) {
        Replica master = replica;
        if (master == null) {
            throw new IllegalStateException("an open batch without a replica");
        }
        uncommitted.addLast(new Uncommitted(record, overlay.keepBatch(), completions));
        uncommittedCount = uncommitted.size();
        uncommittedBytes += record.length();
        unanswered++;
        try {
            master.propose(term, record);
            isTaking = true;
            endPosition = record.endPosition();
        } catch (WaystationException e) {
            proposalFailed(record, completions, e);
        } catch (RuntimeException e) {
            proposalFailed(
                    record,
                    completions,
                    new WaystationException(
                            Category.FATAL, "The replication strategy failed: " + e, e));
        }
    }

    private void proposalFailed(
            BatchRecord record, List<Completion> completions, WaystationException cause) {
        if (cause.category() != Category.RETRY) {
            failure.accept(cause);
            return;
        }
        isTaking = false;
        Uncommitted last = uncommitted.removeLast();
        answered(last);
        uncommittedCount = uncommitted.size();
        uncommittedBytes -= last.length;
        overlay.undoBatch(record.position(), last.queues);
        Reason reason = isDiskFull.getAsBoolean() ? Reason.DISK_FULL : Reason.BUSY;
        Refusal refusal = new Refusal(reason, String.valueOf(cause.getMessage()));
        completions.forEach(completion -> completion.refused(refusal));
    }

    private void completeBehind(List<Completion> completions) {
        if (uncommitted.isEmpty()) {
            completions.forEach(Completion::committed);
        } else {
            uncommitted.getLast().waiting.addAll(completions);
        }
    }
}
