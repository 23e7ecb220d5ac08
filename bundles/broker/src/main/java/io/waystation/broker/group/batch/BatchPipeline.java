package io.waystation.broker.group.batch;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusable;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Refusal.Reason;
import io.waystation.broker.group.site.MasterReplica;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.env.SerialExecutor.Scheduled;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.replication.Replica;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The master's write path into the log. It holds the open batch, which accepts new entries, and the
 * proposed batches that are not committed yet, each with its waiting completions. A batch collects
 * the commands that were queued on the executor while the previous batch was written (group
 * commit). Confined to the group's executor.
 */
public final class BatchPipeline {
    private static final int BUILDER_BYTES = 256 << 10;

    /**
     * Maximum batch size in bytes. The open batch is sealed before it would exceed this size, but a
     * single command may be larger.
     */
    private static final int BATCH_BYTES_MAX = 1 << 20;

    private static final int EMPTY_LENGTH = BatchRecord.HEADER_LENGTH;

    /** A smaller batch may wait for earlier ones; see {@link #isWorthProposing}. */
    private static final int SMALL_BYTES = 64 << 10;

    /** How long a batch that no caller waits for stays open to collect more entries. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /**
     * Polling interval while a mastership hand-over delays the open batch. The batch is proposed if
     * the hand-over fails.
     */
    private static final long HAND_OVER_POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final Overlay overlay;
    private final BatchedOffsets offsets;
    private final Consumer<WaystationException> onFailure;
    private final BooleanSupplier isDiskFull;
    private final BooleanSupplier isHandingOver;
    private final BatchBuilder builder = new BatchBuilder(BUILDER_BYTES);
    private final UncommittedBatches uncommitted = new UncommittedBatches(this::finished);
    private final CommitDelay commitDelay = new CommitDelay();
    private List<Completion> waitingCompletions = new ArrayList<>();
    private @Nullable Replica replica;
    private Term term = Term.NONE;
    private boolean isOpen;

    /** Ends the wait of the open batch for more commands. */
    private @Nullable Scheduled growthTimer;

    /** True if the open batch is to be proposed as soon as possible, without lingering. */
    private boolean isUrgent;

    /**
     * True while the proposal of the open batch is delayed, either by disaster-recovery throttling
     * or by a mastership hand-over.
     */
    private boolean isDelayed;

    /** True if the replica accepted the most recent proposal. */
    private boolean isLastProposalAccepted = true;

    private long batchNumber;
    private long endPosition;
    private long lastTimeMs;

    /**
     * Creates a pipeline that accepts entries after {@link #start}.
     *
     * @param onFailure called when the replica fails fatally
     * @param isDiskFull returns whether a rejected proposal is due to a full disk
     * @param isHandingOver returns whether a mastership hand-over is in progress. The open batch
     *     waits meanwhile, so that the next master can catch up with the whole log
     */
    public BatchPipeline(
            SerialExecutor executor,
            NodeClock clock,
            Overlay overlay,
            BatchedOffsets offsets,
            Consumer<WaystationException> onFailure,
            BooleanSupplier isDiskFull,
            BooleanSupplier isHandingOver) {
        this.executor = executor;
        this.clock = clock;
        this.overlay = overlay;
        this.offsets = offsets;
        this.onFailure = onFailure;
        this.isDiskFull = isDiskFull;
        this.isHandingOver = isHandingOver;
    }

    /**
     * Starts accepting entries when this node becomes master.
     *
     * @param position the end position of the log
     * @param timeMs the store time of the last record
     */
    public void start(Replica master, Term newTerm, long position, long timeMs) {
        Check.that(uncommitted.isEmpty() && !isOpen, "became master with batches in flight");
        replica = master;
        term = newTerm;
        endPosition = position;
        lastTimeMs = timeMs;
    }

    /**
     * Stops accepting entries when mastership ends. Completions of the open batch are refused with
     * the given refusal, and those of proposed batches with {@code IN_DOUBT}.
     */
    public void stop(Refusal refusal) {
        replica = null;
        isOpen = false;
        List<Completion> inFlight = uncommitted.clear();
        List<Completion> refused = waitingCompletions;
        waitingCompletions = new ArrayList<>();
        offsets.clear();
        Refusal inDoubt = refusal.inDoubt();
        inFlight.forEach(completion -> completion.refused(inDoubt));
        refused.forEach(completion -> completion.refused(refusal));
    }

    /**
     * Returns whether the limit on uncommitted bytes or batches is reached, so that new writes must
     * wait for a commit.
     */
    public boolean isFull() {
        return uncommitted.isFull();
    }

    /**
     * Returns the open batch and schedules its proposal. If the given number of bytes would exceed
     * the batch size limit, the current batch is sealed first and a new one is opened.
     *
     * @throws WaystationException ({@code RETRY}) if this node is no longer master
     */
    public BatchBuilder open(int bytes) {
        ensureOpen(bytes);
        scheduleSeal();
        return builder;
    }

    /**
     * Like {@link #open}, but for an entry that no caller waits for. The batch stays open briefly
     * to collect later entries, so the entry can be lost if the process exits.
     */
    public BatchBuilder openLingering(int bytes) {
        ensureOpen(bytes);
        if (!isUrgent && builder.entryCount() == 0) {
            long openedBatch = batchNumber;
            executor.schedule(LINGER_NS, () -> sealAfterLinger(openedBatch));
        }
        return builder;
    }

    private void scheduleSeal() {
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
        long delayedBatch = batchNumber;
        isUrgent = false;
        isDelayed = true;
        executor.schedule(delayNs, () -> endDelay(delayedBatch));
    }

    private void endDelay(long delayedBatch) {
        if (batchNumber == delayedBatch) {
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
            builder.begin(endPosition, lastTimeMs, epochId());
            isOpen = true;
            isUrgent = false;
            isDelayed = false;
            batchNumber++;
        }
    }

    /**
     * Returns whether a caller that can tolerate the loss of its entry may respond before the
     * commit. The replica must have accepted the most recent batch, so that the entry is likely to
     * reach the log too, and the link to a mirror site must not be synchronous.
     */
    public boolean mayRespondEarly() {
        return isLastProposalAccepted
                && !(replica instanceof MasterReplica master && master.isSynchronous());
    }

    /**
     * Discards the open batch after an unexpected exception, rolls back its overlay changes and
     * refuses its completions.
     */
    public void abandon(Refusal refusal) {
        if (!isOpen) {
            return;
        }
        isOpen = false;
        offsets.clear();
        overlay.undoBatch(endPosition, overlay.finishBatch());
        List<Completion> refused = waitingCompletions;
        waitingCompletions = new ArrayList<>();
        refused.forEach(completion -> completion.refused(refusal));
    }

    /** Returns the {@linkplain MasterReplica#epochId lineage epoch id} of new batches, or 0. */
    public long epochId() {
        return replica instanceof MasterReplica master ? master.epochId() : 0;
    }

    /** Returns the sequence number of the most recently opened batch. */
    public long batchNumber() {
        return batchNumber;
    }

    /** Registers a completion with the open batch. */
    public void complete(Completion completion) {
        Check.that(isOpen, "no batch is open");
        waitingCompletions.add(completion);
        if (isUrgent && hasJustGrownEnough()) {
            executor.execute(this::sealUnlessItMayGrow);
        }
    }

    private boolean hasJustGrownEnough() {
        int commands = waitingCompletions.size();
        return (growthTimer != null && commands == commitDelay.expectedCommands())
                || (uncommitted.awaitingResponse() == 1
                        && commands == uncommitted.lastCommandCount());
    }

    /**
     * Registers a completion that runs once everything written so far is committed. It runs
     * immediately if no batch is open or in flight.
     */
    public void completeAfterCommit(Completion completion) {
        if (isOpen) {
            waitingCompletions.add(completion);
            scheduleSeal();
        } else {
            uncommitted.completeAfterLast(List.of(completion));
        }
    }

    /**
     * Returns whether this pipeline will report an outcome to the given receiver. It searches all
     * waiting completions, so use it only after a failure.
     */
    @SuppressWarnings("ReferenceEquality") // equal receivers can belong to different commands
    public boolean owesOutcomeTo(Refusable command) {
        return Stream.concat(waitingCompletions.stream(), uncommitted.completions())
                .anyMatch(completion -> completion.target() == command.target());
    }

    /** Closes the open batch, if there is one, and proposes it unless it is empty. */
    public void seal() {
        if (!isOpen) {
            return;
        }
        cancelGrowthTimer();
        offsets.write(builder, overlay);
        isOpen = false;
        List<Completion> completions = waitingCompletions;
        waitingCompletions = new ArrayList<>(Math.max(8, completions.size()));
        if (builder.entryCount() == 0) {
            overlay.finishBatch();
            uncommitted.completeAfterLast(completions);
            return;
        }
        propose(builder.finish(), completions);
    }

    /**
     * Proposes a record that contains only what the writer adds. Call {@link #seal} first.
     *
     * @return why the record was not proposed, or null if it was
     */
    public @Nullable String proposeAlone(int bytes, Consumer<BatchBuilder> writer) {
        // The completion of a refused batch may have opened the next one.
        if (isOpen) {
            return "the group is busy";
        }
        ensureOpen(bytes);
        writer.accept(builder);
        seal();
        return isLastProposalAccepted ? null : "the group cannot commit writes now";
    }

    /**
     * Completes the batch of a record that has just been applied.
     *
     * @param responseRunner runs the task that completes the batch's waiting commands
     * @return the queues that the record wrote to, or null if this pipeline did not propose it
     */
    public long @Nullable [] applied(BatchRecord record, Consumer<Runnable> responseRunner) {
        long[] queues = uncommitted.applied(record, responseRunner);
        if (queues != null) {
            sealUnlessItMayGrow();
        }
        return queues;
    }

    /**
     * Acknowledges, before the commit, the sends of all records that end at or before the given
     * position.
     *
     * @param responseRunner runs the task that completes those sends
     */
    public void acknowledged(long position, Consumer<Runnable> responseRunner) {
        uncommitted.acknowledge(position, responseRunner);
        sealUnlessItMayGrow();
    }

    /**
     * Reports that the records up to a position wait only for the mirror site. They no longer delay
     * small batches, so a send does not wait for the round trips of earlier ones.
     */
    public void awaitMirror(long position) {
        uncommitted.awaitMirror(position);
        sealUnlessItMayGrow();
    }

    /**
     * Refuses the completions of all proposed batches. The batches stay in flight and are applied
     * if they commit. The open batch is proposed without waiting for them.
     */
    public void failInFlight(Refusal refusal) {
        uncommitted.takeCompletions().forEach(completion -> completion.refused(refusal));
        seal();
    }

    /** Returns the number of batches that are proposed but not committed. Thread-safe. */
    public int uncommittedBatches() {
        return uncommitted.count();
    }

    /** Returns whether no batch is open or in flight. */
    public boolean isIdle() {
        return !isOpen && uncommitted.isEmpty();
    }

    private int openLength() {
        return builder.length() + offsets.length();
    }

    private void sealAfterLinger(long openedBatch) {
        if (batchNumber == openedBatch) {
            scheduleSeal();
        }
    }

    private void sealUnlessItMayGrow() {
        if (!isOpen || !isUrgent || !isWorthProposing()) {
            return;
        }
        if (isHandingOver.getAsBoolean()) {
            delay(HAND_OVER_POLL_NS);
            return;
        }
        long waitNs = commitDelay.remainingNs(waitingCompletions.size(), clock.monotonicNs());
        if (waitNs == 0 || openLength() >= SMALL_BYTES) {
            seal();
        } else if (growthTimer == null) {
            growthTimer = executor.schedule(waitNs, this::endGrowth);
        }
    }

    private void endGrowth() {
        growthTimer = null;
        sealUnlessItMayGrow();
    }

    private void cancelGrowthTimer() {
        if (growthTimer != null) {
            growthTimer.cancel();
            growthTimer = null;
        }
    }

    private void finished(long proposedNs, int commands) {
        commitDelay.finished(proposedNs, clock.monotonicNs(), commands + waitingCompletions.size());
    }

    /**
     * Each batch costs an fsync and several thread wake-ups on every replica. A small one therefore
     * follows a batch in flight only if it has as many commands, and never follows two.
     */
    private boolean isWorthProposing() {
        int inFlight = uncommitted.awaitingResponse();
        return inFlight == 0
                || openLength() >= SMALL_BYTES
                || (inFlight == 1 && waitingCompletions.size() >= uncommitted.lastCommandCount());
    }

    private void propose(BatchRecord record, List<Completion> completions) {
        Replica master = replica;
        if (master == null) {
            throw new IllegalStateException("an open batch without a replica");
        }
        long nowNs = clock.monotonicNs();
        commitDelay.proposed(nowNs);
        uncommitted.add(record, overlay.finishBatch(), completions, nowNs);
        try {
            master.propose(term, record);
            isLastProposalAccepted = true;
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
            onFailure.accept(cause);
            return;
        }
        isLastProposalAccepted = false;
        overlay.undoBatch(record.position(), uncommitted.removeLast());
        Reason reason = isDiskFull.getAsBoolean() ? Reason.DISK_FULL : Reason.BUSY;
        Refusal refusal = new Refusal(reason, String.valueOf(cause.getMessage()));
        completions.forEach(completion -> completion.refused(refusal));
    }
}
