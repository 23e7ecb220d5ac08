package io.waystation.replication.masterslave;

import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.store.StoreDamagedException;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.LongStream;

/**
 * This replica's log: how far it is durable, and where its terms begin. For the group's executor,
 * but that durability is told on any thread.
 */
final class LocalLog {
    private final MessageLog log;
    private final Runnable whenDurable;
    private final Runnable whenVerified;
    private boolean isVerified;
    private long durableIndex;
    private int cuts;
    private boolean isAsked;

    /** Where the log ended when this replica last began a term as master. */
    private LogEnd beforeNewestTerm = LogEnd.EMPTY;

    /**
     * @param whenDurable called on any thread when {@link #durableIndex} has grown
     * @param whenVerified called when this log first has all that a master has committed
     */
    LocalLog(MessageLog log, Runnable whenDurable, Runnable whenVerified) {
        this.whenVerified = whenVerified;
        this.log = log;
        this.whenDurable = whenDurable;
    }

    LogBounds bounds() {
        return log.bounds();
    }

    long lastIndex() {
        return log.bounds().lastIndex();
    }

    /** Whether this log has had all committed frames since it was opened; it may be an old copy. */
    boolean isVerified() {
        return isVerified;
    }

    void markVerified() {
        if (!isVerified) {
            isVerified = true;
            whenVerified.run();
        }
    }

    /**
     * Returns the checksum of the record that ends at a position, if it is at or before an index; 0
     * at the start of the log.
     */
    OptionalInt crcOfRecordEndingAt(long position, long indexMax) {
        if (position == 0) {
            return OptionalInt.of(0);
        }
        long index = log.indexOf(position - 1);
        LogFrame frame = index < 0 || index > indexMax ? null : log.read(index);
        BatchRecord record = frame == null ? null : BatchRecord.of(frame.payload());
        return record == null || record.endPosition() != position
                ? OptionalInt.empty()
                : OptionalInt.of(record.crc());
    }

    /** Whether a retained frame after one index and up to another is a record. */
    boolean hasRecord(long afterIndex, long throughIndex) {
        long first = Math.max(afterIndex + 1, bounds().firstIndex());
        return LongStream.rangeClosed(first, throughIndex)
                .mapToObj(log::read)
                .anyMatch(frame -> frame != null && frame.kind() == FrameKind.RECORD);
    }

    /** Store time of the last record; 0 without one, or if it is damaged. */
    long lastTimeMs() {
        try {
            long index = log.indexOf(log.bounds().endPosition() - 1);
            LogFrame last = index < 0 ? null : log.read(index);
            return last == null ? 0 : BatchRecord.of(last.payload()).storeTimeMs();
        } catch (StoreDamagedException recorded) {
            return 0;
        }
    }

    synchronized long durableIndex() {
        return durableIndex;
    }

    /**
     * What was there before is durable when the log says so: the life before may not have waited.
     */
    void askForDurability() {
        if (!isAsked) {
            force();
        }
    }

    /**
     * Can be read when this returns, and is durable some time after {@link #force}.
     *
     * @throws WaystationException as {@link MessageLog#append(List)}
     */
    void append(List<LogFrame> frames) {
        log.append(frames);
    }

    /** Appends a master's first frames, as {@link #append} does. */
    void beginTerm(List<LogFrame> frames) {
        LogEnd before = LogEnd.of(log.bounds());
        log.append(frames);
        beforeNewestTerm = before;
    }

    /**
     * Asks for all that was appended to be durable.
     *
     * @throws WaystationException as {@link MessageLog#force}
     */
    void force() {
        long last = lastIndex();
        int cut = cuts;
        log.force(() -> forced(last, cut));
        isAsked = true;
    }

    private void forced(long index, int cut) {
        synchronized (this) {
            // What was cut off meanwhile is not what stands there now.
            if (cut != cuts || index <= durableIndex) {
                return;
            }
            durableIndex = index;
        }
        whenDurable.run();
    }

    /** Forgets everything behind an index. */
    void cut(long lastIndexKept) {
        log.truncateSuffix(lastIndexKept);
        beforeNewestTerm = LogEnd.EMPTY;
        synchronized (this) {
            cuts++;
            durableIndex = Math.min(durableIndex, lastIndexKept);
        }
        isAsked = false;
        askForDurability();
    }

    /** What was applied was committed, and cannot be cut off. */
    long appliedIndex() {
        return log.appliedIndex();
    }

    @Nullable LogFrame read(long index) {
        return log.read(index);
    }

    /** The frames behind an index, to the end. */
    Iterable<LogFrame> behind(long index) {
        return log.behind(index);
    }

    /** Of the frame at an index; null when it is no longer known. */
    @Nullable Term termAt(long index) {
        LogBounds bounds = log.bounds();
        if (index == bounds.lastIndex()) {
            return bounds.lastTerm();
        }
        try {
            LogFrame frame = log.read(index);
            return frame != null ? frame.term() : index == 0 ? Term.NONE : null;
        } catch (StoreDamagedException e) {
            // A replica with the same log can thus follow a damaged master, and take over.
            if (index == beforeNewestTerm.index()) {
                return beforeNewestTerm.term();
            }
            throw e;
        }
    }

    /**
     * The last index, up to a limit, whose frame has a term that is not later: terms never go down.
     */
    long lastIndexUpTo(long limit, Term term) {
        LogBounds bounds = log.bounds();
        long low = bounds.firstIndex() - 1;
        long high = Math.min(limit, bounds.lastIndex());
        // The limit is the usual result, and is tried first so that no older frame is read.
        for (long middle = high; low < high; middle = (low + high + 1) >>> 1) {
            Term there = termAt(middle);
            if (there == null || there.compareTo(term) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return Math.min(low, limit);
    }
}
