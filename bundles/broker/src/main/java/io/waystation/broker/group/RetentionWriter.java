package io.waystation.broker.group;

import io.waystation.broker.group.Trimmed.Cause;
import io.waystation.broker.group.retention.TrimHolds;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.StoreStatus;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Decides which part of the log may go, and writes that. For the executor. */
final class RetentionWriter {
    /** What was trimmed for want of space needs this long until the disk shows it. */
    private static final long DISK_PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    /** Ages are rounded up to this, so that no more than one trim for age is written in it. */
    private static final long AGE_STEP_MS = TimeUnit.MINUTES.toMillis(1);

    private static final long NOTHING = -1;

    /** Of messages that wait, copied for one trim: more of them, more trims. */
    private static final long COPY_BYTES_MAX = 4 << 20;

    private final Supplier<GroupSetup.Retention> current;
    private final long keptBytesMax;
    private final PendingState pending;
    private final GroupEvents events;
    private final GroupStore store;
    private final BatchPipeline pipeline;
    private final NodeClock clock;
    private final TrimReport report;
    private final TrimHolds holds = new TrimHolds();
    private GroupSetup.Retention rules = GroupSetup.Retention.FOREVER;
    private long trimmedForSpaceNs;
    private boolean hasTrimmedForSpace;
    private boolean isCutShort;

    /**
     * @param current rules, which may be others each time
     */
    RetentionWriter(
            GroupSetup setup,
            Supplier<GroupSetup.Retention> current,
            PendingState pending,
            GroupEvents events,
            GroupStore store,
            BatchPipeline pipeline,
            NodeClock clock) {
        this.current = current;
        this.keptBytesMax = setup.pending().keptBytesMax();
        this.pending = pending;
        this.events = events;
        this.store = store;
        this.pipeline = pipeline;
        this.clock = clock;
        this.report = new TrimReport(events, store, clock);
    }

    TrimHolds holds() {
        return holds;
    }

    /** Writes a trim if it is time for one. */
    void check(DiskUsage disk) {
        StoreStatus status = store.status();
        rules = current.get();
        isCutShort = false;
        report.look();
        long byAge = byAge();
        long bySize = bySize();
        long to = Math.max(byAge, Math.max(bySize, byDisk(status, disk)));
        if (to > status.trimmedPosition()) {
            Cause cause = to == byAge ? Cause.AGE : to == bySize ? Cause.SIZE : Cause.DISK;
            long position = write(to, cause == Cause.DISK);
            if (position != NOTHING && mayHaveMessages(status.trimmedPosition(), position)) {
                pipeline.complete(report.of(position - status.trimmedPosition(), cause));
            }
        }
    }

    /** Whether a part of the log may have messages, not only what was noted beside them. */
    private boolean mayHaveMessages(long from, long to) {
        MessageLog log = store.log();
        long index = log.indexOf(from);
        for (LogFrame frame = log.read(index); frame != null; frame = log.read(index)) {
            if (frame.kind() == FrameKind.RECORD) {
                BatchRecord record = BatchRecord.of(frame.payload());
                if (record.endPosition() > to) {
                    return false;
                }
                if (record.contains(EntryKind.MESSAGE)) {
                    return true;
                }
            }
            index++;
        }
        return index <= log.bounds().lastIndex();
    }

    /** Whether the last trim did not go as far as it was to, and the next can go on at once. */
    boolean isCutShort() {
        return isCutShort;
    }

    void trim(long position, Completion completion) {
        if (position > store.status().trimmedPosition()) {
            long unused = write(Math.min(position, store.status().appliedPosition()), false);
        }
        pipeline.completeLater(completion);
    }

    private long byAge() {
        if (rules.ageMsMax() == 0) {
            return NOTHING;
        }
        long cutoffMs = clock.wallMs() - rules.ageMsMax();
        return store.finder().positionAt(cutoffMs - Math.floorMod(cutoffMs, AGE_STEP_MS));
    }

    private long bySize() {
        return rules.bytesMax() == 0 ? NOTHING : store.finder().positionKeeping(rules.bytesMax());
    }

    /** Trims nothing when others have filled the disk, so that it would not help. */
    private long byDisk(StoreStatus status, DiskUsage disk) {
        if (rules.diskPercentMax() >= 100) {
            return NOTHING;
        }
        long excess = disk.bytesOver(rules.diskPercentMax());
        long kept =
                status.appliedPosition() - status.trimmedPosition() - status.holeBytes() - excess;
        long now = clock.monotonicNs();
        boolean isPause = hasTrimmedForSpace && now - trimmedForSpaceNs < DISK_PAUSE_NS;
        if (excess <= 0 || kept < 0 || isPause) {
            return NOTHING;
        }
        hasTrimmedForSpace = true;
        trimmedForSpaceNs = now;
        return store.finder().positionKeeping(kept);
    }

    /**
     * Trims to there, or as far as the messages that wait let it in one step.
     *
     * @return how far; {@link #NOTHING} when they hold it
     */
    private long write(long wanted, boolean isDiskPressure) {
        long to = holds.limit(wanted, isDiskPressure).position();
        if (to <= store.status().trimmedPosition()) {
            return NOTHING;
        }
        long position = pending.trimLimit(to, COPY_BYTES_MAX, keptBytesMax);
        boolean isHeld = position <= store.status().trimmedPosition();
        isCutShort = position < to && !isHeld;
        if (isHeld) {
            events.onTrimHeld(pending.copiedBytes());
            return NOTHING;
        }
        BatchBuilder batch = pipeline.open(Long.BYTES);
        batch.beginEntry(EntryKind.TRIM, EntryCodec.VERSION, Long.BYTES).putLong(position);
        batch.endEntry();
        return position;
    }
}
