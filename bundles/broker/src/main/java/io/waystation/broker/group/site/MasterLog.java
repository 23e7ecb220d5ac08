package io.waystation.broker.group.site;

import io.waystation.internal.site.LogPoint;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.replication.Replica;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Wraps the replica for the duration of one mastership; all writes go through it. Local writers use
 * it as their {@link Replica}. Records mirrored from the other site and {@code SITE} records are
 * passed to {@link #submit}. Confined to the group's executor.
 */
final class MasterLog implements MasterReplica {
    /**
     * Maximum number of records proposed per executor task. A strategy may fsync each record, so
     * yielding keeps its heartbeats on time.
     */
    private static final int RECORDS_PER_TASK = 8;

    private static final int UNCOMMITTED_RECORDS_MAX = 256;
    private static final int SUBMISSIONS_MAX = 256;

    /** Maximum throttling delay of a batch, well below the 3 s send timeout of RocketMQ clients. */
    private static final long DELAY_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Replica replica;
    private final Term term;
    private final SiteState state;
    private final SiteFence fence;
    private final SyncWriter sync;
    private final NodeEnvironment environment;
    private final SerialExecutor executor;
    private final Consumer<WaystationException> failure;
    private final ArrayDeque<BatchRecord> queued = new ArrayDeque<>();
    private final ArrayDeque<Long> uncommittedEnds = new ArrayDeque<>();
    private final ArrayDeque<Submission> submissions = new ArrayDeque<>();
    private final WriteProgress progress;
    private long proposedEnd;
    private long epochId;

    /** The end of the last record with which the local writers made the log synchronous. */
    private long requiredEnd;

    private boolean isScheduled;

    private record Submission(long end, CompletableFuture<LogPoint> result) {}

    MasterLog(
            Replica replica,
            Term term,
            SiteGate gate,
            NodeEnvironment environment,
            SerialExecutor executor,
            Consumer<WaystationException> failure) {
        this.replica = replica;
        this.term = term;
        this.state = gate.state();
        this.fence = gate.fence();
        this.sync = gate.sync();
        this.environment = environment;
        this.executor = executor;
        this.failure = failure;
        this.proposedEnd = state.committed().position();
        this.progress = new WriteProgress(environment.clock().monotonicNs());
    }

    Term term() {
        return term;
    }

    /** Returns where the log ends once everything in flight is committed. */
    long end() {
        return queued.isEmpty() ? proposedEnd : queued.getLast().endPosition();
    }

    /** Returns whether the whole log is applied. */
    boolean isIdle() {
        return end() <= state.point().position();
    }

    /** Returns whether the whole log is committed. Records may still wait for the mirror site. */
    boolean isCommitted() {
        return end() <= state.committed().position();
    }

    boolean hasSubmissions() {
        return !submissions.isEmpty();
    }

    @Override
    public boolean isSynchronous() {
        return state.isSynchronous() || state.point().position() < requiredEnd;
    }

    /** Returns why the strategy would refuse a write, or an empty string if it would accept one. */
    String refusal() {
        try {
            replica.checkWritable(term);
            return "";
        } catch (WaystationException e) {
            return String.valueOf(e.getMessage());
        }
    }

    void checkProgress() {
        progress.report(
                environment.clock().monotonicNs(),
                state.committed().position(),
                isCommitted(),
                refusal());
    }

    /**
     * Returns why this master has been unable to write, or an empty string if its writes are not
     * stalled. Thread-safe.
     */
    String stallReason() {
        return progress.stallReason(environment.clock().monotonicNs());
    }

    /**
     * Makes the next locally written record start a new epoch in the log's lineage (history of
     * epochs).
     */
    void startEpoch() {
        epochId = 0;
    }

    @Override
    public long epochId() {
        while (epochId == 0) {
            epochId = environment.random().nextLong();
        }
        return epochId;
    }

    @Override
    public long delayNs() {
        return (long) (DELAY_NS_MAX * fence.throttling(state.point().bytes()));
    }

    @Override
    public void propose(Term inTerm, BatchRecord record) {
        String refusal = fence.writeRefusal();
        if (refusal != null) {
            throw new WaystationException(Category.RETRY, refusal);
        }
        SyncEntry entry = SyncEntry.in(record);
        if (entry == null) {
            checkMirror(record);
        }
        replica.propose(inTerm, record);
        proposedEnd = record.endPosition();
        if (SyncEntry.REQUIRED.equals(entry)) {
            requiredEnd = proposedEnd;
        }
    }

    private void checkMirror(BatchRecord record) {
        if (sync.isOverdue()) {
            throw new WaystationException(Category.RETRY, SyncWriter.OVERDUE);
        }
        LogPoint applied = state.point();
        if (applied.bytes() + record.endPosition() - applied.position() > fence.bytesLimit()) {
            throw new WaystationException(
                    Category.RETRY,
                    "the mirror site is further behind than dr.lag.bytesMax allows");
        }
    }

    /**
     * Queues records to be appended at the end of the log, and completes {@code result} when all of
     * them are applied.
     */
    void submit(List<BatchRecord> records, CompletableFuture<LogPoint> result) {
        checkSubmissions();
        queued.addAll(records);
        submissions.add(new Submission(end(), result));
        schedule();
    }

    /** Completes {@code result} when the records that are in flight now are applied. */
    void whenApplied(CompletableFuture<LogPoint> result) {
        checkSubmissions();
        submissions.add(new Submission(end(), result));
    }

    private void checkSubmissions() {
        if (submissions.size() == SUBMISSIONS_MAX) {
            throw new WaystationException(
                    Category.RETRY, "Too many mirrored records are uncommitted");
        }
    }

    /** Completes the results of {@link #submit} whose records have all been applied. */
    void applied() {
        LogPoint point = state.point();
        while (!uncommittedEnds.isEmpty() && uncommittedEnds.getFirst() <= point.position()) {
            uncommittedEnds.removeFirst();
        }
        while (!submissions.isEmpty() && submissions.getFirst().end <= point.position()) {
            submissions.removeFirst().result.complete(point);
        }
        schedule();
    }

    /**
     * Fails all pending calls to {@link #submit}. Records that are already proposed may still
     * commit.
     */
    void abort(WaystationException cause) {
        queued.clear();
        while (!submissions.isEmpty()) {
            submissions.removeFirst().result.completeExceptionally(cause);
        }
    }

    private boolean canPropose() {
        return !queued.isEmpty() && uncommittedEnds.size() < UNCOMMITTED_RECORDS_MAX;
    }

    private void schedule() {
        if (!isScheduled && canPropose()) {
            isScheduled = executor.execute(this::proposeQueued);
        }
    }

    private void proposeQueued() {
        isScheduled = false;
        try {
            for (int i = 0; i < RECORDS_PER_TASK && canPropose(); i++) {
                BatchRecord record = queued.removeFirst();
                replica.propose(term, record);
                proposedEnd = record.endPosition();
                uncommittedEnds.add(proposedEnd);
            }
            schedule();
        } catch (WaystationException e) {
            abort(e);
            if (e.category() != Category.RETRY) {
                failure.accept(e);
            }
        }
    }

    @Override
    public void start() {
        replica.start();
    }

    @Override
    public void receive(NodeId from, ByteBuffer message) {
        replica.receive(from, message);
    }

    @Override
    public void close() {
        replica.close();
    }
}
