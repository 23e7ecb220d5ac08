package io.waystation.replication.masterslave;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.LogEnd;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.LongStream;

/**
 * This replica's log, with its durable index and term lookups. Confined to the group's executor,
 * except that fsync completions arrive on any thread.
 */
final class LocalLog {
    private final MessageLog log;
    private final Runnable onDurable;
    private final Runnable onVerified;
    private boolean isVerified;
    private long durableIndex;
    private int truncations;
    private boolean isFsyncRequested;

    /** The end of the log just before this replica last started a term as master. */
    private LogEnd beforeNewestTerm = LogEnd.EMPTY;

    /**
     * Wraps a replica's message log.
     *
     * @param onDurable called on any thread when {@link #durableIndex} has advanced
     * @param onVerified called when this log first contains everything that a master has committed
     */
    LocalLog(MessageLog log, Runnable onDurable, Runnable onVerified) {
        this.onVerified = onVerified;
        this.log = log;
        this.onDurable = onDurable;
    }

    LogBounds bounds() {
        return log.bounds();
    }

    long lastIndex() {
        return log.bounds().lastIndex();
    }

    /** Returns whether the frame at the index has been trimmed. */
    boolean isTrimmed(long index) {
        return index < log.bounds().firstIndex();
    }

    /**
     * Returns whether this log has contained all committed frames at some point since it was
     * opened. Until then it may be an outdated copy.
     */
    boolean isVerified() {
        return isVerified;
    }

    void markVerified() {
        if (!isVerified) {
            isVerified = true;
            onVerified.run();
        }
    }

    /**
     * Returns the checksum of the record that ends exactly at the position, or 0 for position 0.
     * The result is empty if there is no such record at or before {@code indexMax}.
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

    /**
     * Returns whether any retained frame in the range {@code (afterIndex, throughIndex]} is a
     * record.
     */
    boolean hasRecord(long afterIndex, long throughIndex) {
        long first = Math.max(afterIndex + 1, bounds().firstIndex());
        return LongStream.rangeClosed(first, throughIndex)
                .mapToObj(log::read)
                .anyMatch(frame -> frame != null && frame.kind() == FrameKind.RECORD);
    }

    /** Returns the store time of the last record, or 0 if there is none or it is damaged. */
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
     * Requests an fsync unless one has been requested since the log was opened or truncated.
     * Existing frames do not count as durable before that, because the previous process may not
     * have fsynced them.
     */
    void ensureInitialFsync() {
        if (!isFsyncRequested) {
            fsync();
        }
    }

    /**
     * Appends frames. They are readable when this method returns, and become durable some time
     * after {@link #fsync}.
     *
     * @throws WaystationException as {@link MessageLog#append(List)} does
     */
    void append(List<LogFrame> frames) {
        log.append(frames);
    }

    /** Appends the first frames of a master's term, as {@link #append} does. */
    void beginTerm(List<LogFrame> frames) {
        LogEnd before = LogEnd.of(log.bounds());
        log.append(frames);
        beforeNewestTerm = before;
    }

    /**
     * Requests an asynchronous fsync of all appended frames.
     *
     * @throws WaystationException as {@link MessageLog#force} does
     */
    void fsync() {
        long last = lastIndex();
        int truncationsAtRequest = truncations;
        log.force(() -> onFsynced(last, truncationsAtRequest));
        isFsyncRequested = true;
    }

    private void onFsynced(long index, int truncationsAtRequest) {
        synchronized (this) {
            // Ignore the completion of an fsync that was requested before the log was truncated,
            // because its index may now hold a different frame.
            if (truncationsAtRequest != truncations || index <= durableIndex) {
                return;
            }
            durableIndex = index;
        }
        onDurable.run();
    }

    /** Truncates all frames after the given index. */
    void truncateAfter(long lastIndexKept) {
        log.truncateSuffix(lastIndexKept);
        beforeNewestTerm = LogEnd.EMPTY;
        synchronized (this) {
            truncations++;
            durableIndex = Math.min(durableIndex, lastIndexKept);
        }
        isFsyncRequested = false;
        ensureInitialFsync();
    }

    /** Returns the applied index. Applied frames are committed and cannot be truncated. */
    long appliedIndex() {
        return log.appliedIndex();
    }

    @Nullable LogFrame read(long index) {
        return log.read(index);
    }

    /** Returns the frames after the given index, up to the end of the log. */
    Iterable<LogFrame> framesAfter(long index) {
        return log.behind(index);
    }

    /** Returns the term of the frame at the index, or null if that frame is not in the log. */
    @Nullable Term termAt(long index) {
        LogBounds bounds = log.bounds();
        if (index == bounds.lastIndex()) {
            return bounds.lastTerm();
        }
        try {
            LogFrame frame = log.read(index);
            return frame != null ? frame.term() : index == 0 ? Term.NONE : null;
        } catch (StoreDamagedException e) {
            // The frame is damaged, so use its cached term if there is one. Log matching can then
            // still succeed, which lets a replica with an intact copy follow this master and later
            // take over.
            if (index == beforeNewestTerm.index()) {
                return beforeNewestTerm.term();
            }
            throw e;
        }
    }

    /**
     * Returns the highest index at or below {@code limit} whose term is at most {@code term}. It
     * uses a binary search, because terms never decrease along the log.
     */
    long lastIndexUpTo(long limit, Term term) {
        LogBounds bounds = log.bounds();
        long low = bounds.firstIndex() - 1;
        long high = Math.min(limit, bounds.lastIndex());
        // Try the upper bound first. It is the usual result, in which case no older frame has to be
        // read.
        for (long middle = high; low < high; middle = (low + high + 1) >>> 1) {
            Term middleTerm = termAt(middle);
            if (middleTerm == null || middleTerm.compareTo(term) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return Math.min(low, limit);
    }
}
