package io.waystation.store.lmdb;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentView;
import io.waystation.store.lmdb.segment.SegmentView.Chunk;
import io.waystation.store.lmdb.segment.StoredRun;
import io.waystation.store.lmdb.tail.TailBlock;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * Reads the log by position on behalf of one caller. The reader pins the in-memory tail block or
 * the segment view that it is reading, so that its memory is not freed. Returned buffers are valid
 * only until the reader moves to another block or view, or is closed. Not thread-safe.
 */
final class LogReader implements AutoCloseable {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /**
     * The maximum number of lookup attempts. A lookup can miss data that a concurrent flush moves
     * from the journal to LMDB. Data moves only once, so the second attempt finds it; the third is
     * a safety margin.
     */
    private static final int ATTEMPTS_MAX = 3;

    private static final int QUEUE_AT = BatchRecord.ENTRY_HEADER_LENGTH;
    private static final int OFFSET_AT = QUEUE_AT + Long.BYTES;

    private final LogSources sources;
    private @Nullable TailBlock block;
    private @Nullable SegmentView view;
    private long viewEnd;

    /** The currently loaded part of the log, which consists of complete records. */
    private ByteBuffer region = EMPTY;

    private long regionPosition;
    private boolean isRegionStored;

    LogReader(LogSources sources) {
        this.sources = sources;
    }

    /**
     * Loads the part of the log that contains a position. Returns false if the log does not contain
     * the position.
     */
    boolean seek(long position) {
        if (position >= regionPosition && position < regionPosition + region.limit()) {
            return true;
        }
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            if (seekTail(position)) {
                return true;
            }
            if (position < sources.segments().end().position()) {
                return seekSegment(position);
            }
            if (seekJournal(position)) {
                return true;
            }
        }
        return false;
    }

    private boolean seekTail(long position) {
        TailBlock current = block;
        int ordinal = current == null ? -1 : current.find(position);
        if (ordinal < 0) {
            releaseBlock();
            current = sources.tail().pinPosition(position);
            block = current;
            ordinal = current == null ? -1 : current.find(position);
        }
        if (current == null || ordinal < 0) {
            return false;
        }
        setRegion(current.payload(ordinal), current.position(ordinal), false);
        return true;
    }

    private boolean seekSegment(long position) {
        SegmentView current = viewAt(position);
        Chunk chunk = current == null ? null : current.chunkAt(position);
        if (chunk == null) {
            return false;
        }
        setRegion(chunk.bytes(), chunk.position(), true);
        return true;
    }

    /**
     * Returns a segment view that is recent enough to contain a position, or null if no segment
     * covers it.
     */
    private @Nullable SegmentView viewAt(long position) {
        Segment segment = sources.segments().at(position);
        return segment == null ? null : viewOf(segment, position);
    }

    private @Nullable SegmentView viewOf(Segment segment, long position) {
        SegmentView current = view;
        if (current == null || current.segment() != segment || position >= viewEnd) {
            releaseView();
            viewEnd = sources.segments().end().position();
            current = segment.read();
            view = current;
        }
        return current;
    }

    private boolean seekJournal(long position) {
        long index = sources.journal().indexOf(position);
        LogFrame frame = index < 0 ? null : sources.readJournal(index);
        if (frame == null || !frame.covers(position)) {
            return false;
        }
        BatchRecord record = BatchRecord.of(frame.payload());
        setRegion(record.bytes(), record.position(), false);
        return true;
    }

    private void setRegion(ByteBuffer bytes, long position, boolean isStored) {
        region = bytes;
        regionPosition = position;
        isRegionStored = isStored;
    }

    /**
     * Returns the record that contains a position, or null if there is none. Only the record's
     * header is validated.
     */
    @Nullable BatchRecord recordAt(long position) {
        if (!seek(position)) {
            return null;
        }
        int at = 0;
        while (true) {
            int length = at + Integer.BYTES <= region.limit() ? region.getInt(at) : 0;
            if (length < BatchRecord.HEADER_LENGTH || length > region.limit() - at) {
                throw damaged(regionPosition + at);
            }
            if (position < regionPosition + at + length) {
                return record(at, length);
            }
            at += length;
        }
    }

    private BatchRecord record(int at, int length) {
        BatchRecord record;
        try {
            record = BatchRecord.of(region.slice(at, length));
        } catch (WaystationException notARecord) {
            throw damaged(regionPosition + at);
        }
        if (record.position() != regionPosition + at) {
            throw damaged(regionPosition + at);
        }
        return record;
    }

    /** Returns the first applied record at or after a position, or null if there is none. */
    @Nullable BatchRecord recordFrom(long position) {
        long applied = sources.progress().appliedPosition();
        if (position >= applied) {
            return null;
        }
        BatchRecord record = recordAt(position);
        if (record != null) {
            return record.position() >= position ? record : recordFrom(record.endPosition());
        }
        long next = nextPositionAfter(position);
        return next < 0 ? null : recordFrom(next);
    }

    /**
     * Returns the next readable log position, or -1 if there is none.
     *
     * @param position a position in a gap or before the start of the log
     */
    private long nextPositionAfter(long position) {
        // Read the list first. In a later list, a merge may have removed the segment's end.
        Segment[] all = sources.segments().all();
        Segment segment = sources.segments().at(position);
        long next;
        if (segment == null) {
            next =
                    all.length > 0
                            ? all[0].basePosition()
                            : sources.journal().bounds().startPosition();
        } else {
            SegmentView current = viewOf(segment, position);
            Chunk chunk = current == null ? null : current.chunkFrom(position);
            next = chunk != null ? chunk.position() : nextBase(all, position);
        }
        return next > position ? next : sources.gaps().endAfter(position);
    }

    private static long nextBase(Segment[] all, long position) {
        for (Segment candidate : all) {
            if (candidate.basePosition() > position) {
                return candidate.basePosition();
            }
        }
        return -1;
    }

    /**
     * Returns the message entry at a position taken from a queue's index, or null if it has since
     * been deleted.
     *
     * @throws WaystationException ({@code ERROR}) if the entry is missing, corrupt or belongs to
     *     another queue or offset
     */
    @Nullable ByteBuffer message(long position, LmdbQueueIndex queue, long offset) {
        boolean isFound = seek(position);
        // Check after the seek, because the message may have been reclaimed just before it.
        if (offset < queue.firstOffset()) {
            return null;
        }
        if (!isFound) {
            if (position < sources.progress().trimmedPosition()) {
                return null;
            }
            throw damaged(position);
        }
        ByteBuffer entry = entryAt(position, EntryKind.MESSAGE);
        if (entry.getLong(QUEUE_AT) != queue.queue() || entry.getLong(OFFSET_AT) != offset) {
            throw damaged(position);
        }
        return entry;
    }

    /**
     * Returns the entry at a position in the current region, after checking its integrity and kind.
     */
    private ByteBuffer entryAt(long position, int expectedKind) {
        int at = (int) (position - regionPosition);
        int rest = region.limit() - at;
        int lengthMin =
                expectedKind == EntryKind.MESSAGE
                        ? OFFSET_AT + Long.BYTES
                        : BatchRecord.ENTRY_HEADER_LENGTH;
        int length = rest < lengthMin ? 0 : region.getInt(at);
        if (length < lengthMin || length > rest) {
            throw damaged(position);
        }
        ByteBuffer entry = region.slice(at, length);
        // Verify the checksum only for entries read from LMDB. Other entries were verified when
        // they were appended.
        int kind = isRegionStored ? BatchRecord.kindOfIntactEntry(entry) : entry.get(4);
        if (kind != expectedKind) {
            throw damaged(position);
        }
        return entry;
    }

    /**
     * Returns the entry of the given kind that starts at a position in an applied record, or null
     * if there is none.
     */
    @Nullable ByteBuffer entryOf(int kind, long position, EntryHints hints) {
        if (position < sources.progress().trimmedPosition()
                || position >= sources.progress().appliedPosition()) {
            return null;
        }
        BatchRecord record = recordAt(position);
        if (record == null) {
            return null;
        }
        BatchRecord.Entries entries = hints.entriesUpTo(record, position);
        while (nextEntry(entries, record)) {
            if (entries.position() == position) {
                hints.found(record, position);
                return entries.kind() == kind ? entryAt(position, kind) : null;
            }
            if (entries.position() > position) {
                return null;
            }
        }
        return null;
    }

    /** Moves to the next entry of a record that may come from a damaged segment. */
    boolean nextEntry(BatchRecord.Entries entries, BatchRecord record) {
        try {
            return entries.next();
        } catch (WaystationException outOfRecord) {
            throw damaged(record.position());
        }
    }

    /**
     * Searches LMDB for the run of a queue's index entries that contains an offset. If there is
     * none, returns the first run after the offset, or null.
     */
    @Nullable StoredRun runFrom(long queue, long offset, @Nullable Segment hint) {
        try {
            return searchRun(queue, offset, hint);
        } catch (StoreDamagedException damaged) {
            // Search each segment separately, so that damage in one segment does not hide index
            // entries in another.
            for (Segment segment : sources.segments().all()) {
                StoredRun run = intactRunAt(segment, queue, offset);
                if (run != null && offset < run.endOffset()) {
                    return run;
                }
            }
            throw damaged;
        }
    }

    private @Nullable StoredRun intactRunAt(Segment segment, long queue, long offset) {
        try {
            return runAt(segment, queue, offset);
        } catch (StoreDamagedException recorded) {
            return null;
        }
    }

    private @Nullable StoredRun searchRun(long queue, long offset, @Nullable Segment hint) {
        Segment[] all = sources.segments().all();
        StoredRun candidate = null;
        StoredRun hinted = hint == null ? null : runAt(hint, queue, offset);
        if (hinted != null && offset < hinted.endOffset()) {
            return hinted;
        }
        StoredRun probed = probeRun(queue, offset);
        if (probed != null) {
            return probed;
        }
        for (int i = all.length - 1; i >= 0; i--) {
            StoredRun run = runAt(all[i], queue, offset);
            if (run != null && offset < run.endOffset()) {
                return run;
            }
            SegmentView current = view;
            StoredRun next =
                    current == null
                            ? null
                            : current.runFrom(queue, run == null ? offset : run.endOffset());
            candidate = next == null ? candidate : next;
            if (run != null) {
                break;
            }
        }
        return candidate;
    }

    /**
     * Looks for the run that contains an offset in a logarithmic number of segments, with an
     * exponential search from the newest. Null proves nothing, because a segment without the queue
     * does not show on which side the offset lies.
     */
    @Nullable StoredRun probeRun(long queue, long offset) {
        Segment[] all = sources.segments().all();
        int low = 0;
        int high = all.length - 1;
        boolean hasSeenQueue = false;
        for (long stride = 1; low <= high; stride *= 2) {
            int probe = (int) Math.max((low + high) / 2, high + 1 - stride);
            StoredRun run = intactRunAt(all[probe], queue, offset);
            if (run != null && offset < run.endOffset()) {
                return run;
            }
            boolean hasOnlyLater =
                    run == null && intactRunAt(all[probe], queue, Long.MAX_VALUE) != null;
            hasSeenQueue |= run != null || hasOnlyLater;
            if (hasOnlyLater || !hasSeenQueue) {
                high = probe - 1;
            } else {
                low = probe + 1;
            }
        }
        return null;
    }

    private @Nullable StoredRun runAt(Segment segment, long queue, long offset) {
        SegmentView current = viewOf(segment, sources.segments().end().position() - 1);
        return current == null ? null : current.runAt(queue, offset);
    }

    /**
     * Returns the segment that this reader accessed last, or null if it has no open segment view.
     */
    @Nullable Segment viewedSegment() {
        SegmentView current = view;
        return current == null ? null : current.segment();
    }

    /** Returns an up-to-date view of a segment, or null if the segment has been dropped. */
    @Nullable SegmentView viewOf(Segment segment) {
        return viewOf(segment, sources.segments().end().position() - 1);
    }

    private WaystationException damaged(long position) {
        Segment segment = sources.segments().at(position);
        return sources.health()
                .damaged(
                        "The log is damaged at position "
                                + position
                                + (segment == null ? "" : ", in segment " + segment));
    }

    private void releaseBlock() {
        TailBlock current = block;
        if (current != null) {
            clearRegion();
            block = null;
            current.close();
        }
    }

    private void releaseView() {
        SegmentView current = view;
        if (current != null) {
            clearRegion();
            view = null;
            current.close();
        }
    }

    private void clearRegion() {
        region = EMPTY;
        regionPosition = 0;
    }

    @Override
    public void close() {
        releaseBlock();
        releaseView();
    }
}
