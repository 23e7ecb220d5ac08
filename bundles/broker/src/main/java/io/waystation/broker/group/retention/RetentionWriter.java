package io.waystation.broker.group.retention;

import static io.waystation.broker.group.retention.RetentionLimits.NO_TRIM;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.ReclaimEntry;
import io.waystation.broker.group.format.RetentionCheckpoint;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Writes {@linkplain RetentionPlan plans} and {@linkplain RetentionCheckpoint checkpoints} to the
 * log, and accounts for what they delete. Used by the master, on the group's executor.
 */
final class RetentionWriter {
    /**
     * Interval between retention checkpoints. A recent checkpoint shows that a group without new
     * messages was idle rather than down.
     */
    private static final long CHECKPOINT_MS = TimeUnit.MINUTES.toMillis(10);

    private static final int QUEUES_PER_ENTRY_MAX = 32_768;
    private static final int CHECKPOINT_ROOM =
            2 * BatchRecord.ENTRY_HEADER_LENGTH + RetentionCheckpoint.LENGTH;

    private final GroupStore store;
    private final BatchPipeline pipeline;
    private final NodeEnvironment environment;
    private final ClockGuard clockGuard;
    private final RemovalCounter counter;
    private final RemovalLog records;
    private final RetentionAlarms alarms;
    private final TrimReporter report;
    private RetentionCheckpoint saved = new RetentionCheckpoint(0, 0, 0, 0);
    private volatile long unreadDeleted;

    /** Like {@link #unreadDeleted}, but including the writes in flight. */
    private long unreadWritten;

    private int writesInFlight;

    RetentionWriter(
            RetentionService.Parts parts,
            NodeEnvironment environment,
            ClockGuard clockGuard,
            RemovalCounter counter,
            RetentionAlarms alarms,
            TrimReporter report) {
        this.store = parts.store();
        this.pipeline = parts.pipeline();
        this.environment = environment;
        this.clockGuard = clockGuard;
        this.counter = counter;
        this.records = parts.removals();
        this.alarms = alarms;
        this.report = report;
    }

    /**
     * Continues from the last checkpoint.
     *
     * @param lastTimeMs the store time of the last record, or 0
     */
    void start(long lastTimeMs) {
        long activeMs = lastTimeMs == 0 ? environment.clock().wallMs() : lastTimeMs;
        saved =
                Objects.requireNonNullElse(
                        RetentionCheckpoint.read(store.state()),
                        RetentionCheckpoint.readLocal(store.log().meta(), activeMs));
        unreadDeleted = saved.unreadDeleted();
        unreadWritten = unreadDeleted;
        clockGuard.start(saved);
    }

    /** Returns how many unread messages the group has deleted. Thread-safe. */
    long unreadDeleted() {
        return unreadDeleted;
    }

    /** Returns whether the applied state reflects all that was written. */
    boolean isIdle() {
        return writesInFlight == 0;
    }

    /** Appends the entries of a plan, if it has any. */
    void write(RetentionPlan plan) {

        if (!plan.deletes()) {
            writeReclaim(plan);
            return;
        }
        int queues = Math.min(plan.cuts().firstOffsets.size(), QUEUES_PER_ENTRY_MAX);
        write(plan, ReclaimEntry.length(queues), () -> writeReclaim(plan));
    }

    /** Accounts for a plan whose cuts the caller appends, in an entry of the given length. */
    void write(RetentionPlan plan, int length, Runnable appendCuts) {
        Removals removals = counter.count(plan);
        Runnable reported = report.reportTask(plan, removals);
        record(removals, Long.BYTES + length + CHECKPOINT_ROOM + BatchRecord.ENTRY_HEADER_LENGTH);
        if (plan.trimPosition() != NO_TRIM) {
            append(EntryKind.TRIM, Long.BYTES, out -> out.putLong(plan.trimPosition()));
        }
        appendCuts.run();
        long total = unreadWritten + removals.unread().messages();
        afterCommit(() -> {
            unreadDeleted = total;
            removals.causes()
                    .forEach(cause ->
                            alarms.deleted(removals.unread(cause::equals), cause.toString()));
            reportLosses();
            reported.run();
        });
        if (total > unreadWritten) {
            unreadWritten = total;
            write(clockGuard.checkpoint(total));
        }
    }

    /**
     * Makes the alarms about deleted unread messages follow their records, which a new master has
     * too.
     */
    void reportLosses() {
        alarms.lost(records.recentLosses(environment.clock().wallMs()));
    }

    /** Records the messages of a deleted topic. The caller then makes its deletion final. */
    void recordRest(TopicSettings deleted) {
        record(counter.countRest(deleted), Long.BYTES);
        afterCommit(() -> {});
    }

    private void record(Removals removals, int followingBytes) {
        records.add(
                Stream.concat(
                                removals.counts().stream(),
                                removals.losses().stream().map(RemovalLog.Loss::count))
                        .toList(),
                followingBytes);
        counter.written(removals);
    }

    private void writeReclaim(RetentionPlan plan) {
        Iterator<Map.Entry<Long, Long>> rest = plan.cuts().firstOffsets.entrySet().iterator();
        boolean isDue = rest.hasNext() || plan.reclaimPosition() > 0;
        while (isDue) {
            Map<Long, Long> offsets = new TreeMap<>();
            while (rest.hasNext() && offsets.size() < QUEUES_PER_ENTRY_MAX) {
                Map.Entry<Long, Long> next = rest.next();
                offsets.put(next.getKey(), next.getValue());
            }
            write(new ReclaimEntry(plan.reclaimPosition(), plan.cuts().lastPosition, offsets));
            isDue = rest.hasNext();
        }
    }

    /** Makes a later plan advance the reclaim position, as far as the holds allow. */
    void requestReclaim(long position) {
        write(new ReclaimEntry(0, position, Map.of()));
    }

    void write(ReclaimEntry entry) {
        append(EntryKind.RECLAIM, entry.length(), entry::encode);
        afterCommit(() -> {});
    }

    /** Ends a pause of age retention. */
    void resume() {
        long wallMs = clockGuard.poll();
        if (clockGuard.isPaused()) {
            write(new RetentionCheckpoint(wallMs, 0, 0, unreadWritten));
            afterCommit(() -> {
                clockGuard.resume();
                alarms.notPaused();
            });
        }
    }

    void checkpointIfDue(boolean hasAgeLimit) {
        RetentionCheckpoint now = clockGuard.checkpoint(unreadWritten);
        boolean isDue =
                now.gapMs() != saved.gapMs()
                        || Math.abs(now.wallMs() - saved.wallMs()) >= CHECKPOINT_MS;
        // Keep renewing an existing checkpoint even without an age limit. An outdated checkpoint
        // would be mistaken for downtime at the next start.
        if (isDue && (hasAgeLimit || RetentionCheckpoint.read(store.state()) != null)) {
            write(now);
        }
    }

    private void write(RetentionCheckpoint checkpoint) {
        append(EntryKind.RETENTION, RetentionCheckpoint.LENGTH, checkpoint::encode);
        afterCommit(() -> saved = checkpoint);
    }

    /**
     * Appends an entry, and leaves room in its batch for the checkpoint that counts its deletions.
     */
    private void append(int kind, int length, Consumer<ByteBuffer> body) {
        int room = kind == EntryKind.RETENTION ? 0 : CHECKPOINT_ROOM;
        BatchBuilder batch = pipeline.open(length + room);
        body.accept(batch.beginEntry(kind, EntryCodec.VERSION, length));
        batch.endEntry();
    }

    /**
     * Runs an action once everything written so far is committed. If the write fails, the action is
     * skipped and a later check repeats the write, on this or the next master.
     */
    private void afterCommit(Runnable action) {
        writesInFlight++;
        pipeline.completeAfterCommit(
                new Completion() {
                    @Override
                    public void committed() {
                        ended();
                        action.run();
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        ended();
                        unreadWritten = unreadDeleted;
                    }
                });
    }

    private void ended() {
        if (--writesInFlight == 0) {
            counter.settled();
        }
    }
}
