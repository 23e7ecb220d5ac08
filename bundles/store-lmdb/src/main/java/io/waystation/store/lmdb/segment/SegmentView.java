package io.waystation.store.lmdb.segment;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.env.ReadView;
import io.waystation.store.lmdb.env.ValueScrub;
import io.waystation.store.lmdb.segment.SegmentMeta.KeyRun;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * A point-in-time view of a segment. The chunks that it returns refer to LMDB's memory and are
 * valid until the view is closed. Only one thread at a time may use it.
 */
public final class SegmentView implements AutoCloseable {
    private final Segment segment;
    private final ReadView view;

    SegmentView(Segment segment, ReadView view) {
        this.segment = segment;
        this.view = view;
    }

    public Segment segment() {
        return segment;
    }

    long verify(ValueScrub values) {
        return values.step(view);
    }

    /** Returns the metadata of a segment that is known to have been committed. */
    SegmentMeta requireMeta() {
        SegmentMeta meta = meta();
        if (meta == null || meta.isSparse() != segment.isSparse()) {
            throw damaged("its metadata is missing or belongs to another segment");
        }
        return meta;
    }

    @Nullable SegmentMeta meta() {
        return SegmentMeta.read(view, segment);
    }

    /** Returns the chunk that contains a position, or null if there is none. */
    public @Nullable Chunk chunkAt(long position) {
        if (segment.isSparse()) {
            Chunk excerpt = ExcerptPack.from(view, position);
            return excerpt != null && excerpt.position() <= position ? excerpt : null;
        }
        ByteBuffer key = SegmentKeys.chunk(view.newKey(), position);
        if (!view.floor(key, SegmentKeys.TAG_LENGTH)) {
            return null;
        }
        Chunk chunk = chunk();
        return position < chunk.endPosition() ? chunk : null;
    }

    /**
     * Returns the chunk that contains a position, otherwise the first chunk after it, or null if
     * there is neither.
     */
    public @Nullable Chunk chunkFrom(long position) {
        if (segment.isSparse()) {
            return ExcerptPack.from(view, position);
        }
        Chunk chunk = chunkAt(position);
        if (chunk != null) {
            return chunk;
        }
        ByteBuffer key = SegmentKeys.chunk(view.newKey(), position);
        return view.ceiling(key, SegmentKeys.TAG_LENGTH) ? chunk() : null;
    }

    /** Returns verified copies of the records in a chunk. */
    List<BatchRecord> records(Chunk chunk) {
        ByteBuffer copy =
                ByteBuffer.allocate(chunk.bytes().limit()).put(chunk.bytes().duplicate()).flip();
        return recordsInPlace(new Chunk(chunk.position(), copy));
    }

    /** Returns the verified records in a chunk. They are valid only as long as the chunk. */
    List<BatchRecord> recordsInPlace(Chunk chunk) {
        List<BatchRecord> records = new ArrayList<>();
        ByteBuffer rest = chunk.bytes().duplicate();

        do {
            int at = rest.position();
            int length = rest.remaining() < Integer.BYTES ? 0 : rest.getInt(at);
            ByteBuffer record = rest.slice(at, Math.clamp(length, 0, rest.remaining()));
            if (!isIntact(record, chunk.position() + at)) {
                throw damaged("the record at " + (chunk.position() + at) + " is corrupt");
            }
            records.add(BatchRecord.of(record));
            rest.position(at + length);
        } while (rest.hasRemaining());
        return records;
    }

    /** Returns the offset after the message that precedes the given one in its queue. */
    public long endBefore(long queue, long offset) {
        StoredRun run = runAt(queue, offset);
        if (run == null || offset >= run.endOffset()) {
            throw damaged("the index entry of offset " + offset + " is missing");
        }
        return run.firstOffset() == offset ? run.previousEndOffset() : offset;
    }

    private Chunk chunk() {
        return new Chunk(SegmentKeys.firstNumber(view.key()), view.value().slice());
    }

    /**
     * Returns the last run of a queue's index entries that starts at or before an offset, or null
     * if there is none.
     */
    public @Nullable StoredRun runAt(long queue, long offset) {
        ByteBuffer key = SegmentKeys.run(view.newKey(), queue, offset);
        return view.floor(key, SegmentKeys.QUEUE_PREFIX_LENGTH) ? StoredRun.of(view) : null;
    }

    /**
     * Returns the first run of a queue's index entries that starts at or after an offset, or null
     * if there is none.
     */
    public @Nullable StoredRun runFrom(long queue, long offset) {
        ByteBuffer key = SegmentKeys.run(view.newKey(), queue, offset);
        return view.ceiling(key, SegmentKeys.QUEUE_PREFIX_LENGTH) ? StoredRun.of(view) : null;
    }

    /**
     * Returns the offset of a queue's first message at or after a position, or -1 if there is none.
     */
    public long offsetFrom(long queue, long position) {
        StoredRun run = runFrom(queue, 0);
        StoredRun last = runAt(queue, Long.MAX_VALUE);
        if (run == null || last == null || last.position(last.count() - 1) < position) {
            return -1;
        }
        // Binary-search the queue's offsets for the last run of index entries that starts at or
        // before the log position.
        long low = run.firstOffset();
        long high = last.firstOffset();
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            StoredRun probe = runAt(queue, middle);
            if (probe != null && probe.position(0) <= position) {
                low = Math.max(middle, probe.firstOffset());
            } else {
                high = (probe == null ? middle : probe.firstOffset()) - 1;
            }
        }
        StoredRun found = runAt(queue, low);
        while (found != null && found.ordinalFrom(position) == found.count()) {
            found = runFrom(queue, found.endOffset());
        }
        return found == null ? -1 : found.firstOffset() + found.ordinalFrom(position);
    }

    /**
     * Returns the log position of the last time index entry before the given time, or -1 if there
     * is none.
     */
    public long markBefore(long timeMs) {
        ByteBuffer key = SegmentKeys.time(view.newKey(), timeMs, 0);
        return view.floor(key, SegmentKeys.TAG_LENGTH) ? SegmentKeys.secondNumber(view.key()) : -1;
    }

    /**
     * Visits the log positions in {@code [from, to)} of the messages with the given key hash,
     * newest first.
     *
     * @param keyHash the hash as returned by {@link io.waystation.store.lmdb.index.KeyList#fold}
     * @return false if the visitor stopped the iteration
     */
    public boolean walkKeys(int keyHash, long from, long to, LongPredicate visitor) {
        SegmentMeta meta = meta();
        if (meta == null || !KeyFilter.mightContain(view, meta.filterPages(), keyHash)) {
            return true;
        }
        List<KeyRun> runs = meta.keyRuns();
        for (int i = runs.size() - 1; i >= 0; i--) {
            if (!KeyBlocks.walk(view, runs.get(i).number(), keyHash, from, to, visitor)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the index of the frame whose record contains a position, or -1 if there is none. */
    public long indexOf(long position) {
        SegmentMeta meta = meta();
        if (meta == null || position >= meta.endPosition() || position < meta.basePosition()) {
            return -1;
        }
        long low = meta.firstIndex();
        long high = meta.lastIndex();
        // Binary-search for the last frame table whose records start at or before the position.
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            FrameTable table = FrameTable.at(view, middle);
            if (table == null) {
                throw damaged("the table of frame " + middle + " is missing");
            }
            if (table.chunkPosition() <= position) {
                low = Math.max(middle, table.firstIndex());
            } else {
                high = table.firstIndex() - 1;
            }
        }
        FrameTable table = FrameTable.at(view, low);
        return table == null ? -1 : table.indexOf(position);
    }

    /** Returns the table that lists a frame, which must be in this segment. */
    FrameTable frameTable(long index) {
        FrameTable table = FrameTable.at(view, index);
        if (table == null || index >= table.firstIndex() + table.count()) {
            throw damaged("the table of frame " + index + " is missing");
        }
        return table;
    }

    /** Returns a copy of a frame, or null if the segment does not contain it. */
    public @Nullable LogFrame frame(long index) {
        FrameTable table = FrameTable.at(view, index);
        if (table == null || index >= table.firstIndex() + table.count()) {
            return null;
        }
        int ordinal = (int) (index - table.firstIndex());
        FrameKind kind = table.kind(ordinal);
        ByteBuffer payload =
                kind == FrameKind.RECORD ? record(table, ordinal) : table.payload(ordinal);
        ByteBuffer copy = ByteBuffer.allocate(payload.remaining()).put(payload).flip();
        if (kind == FrameKind.RECORD && !isIntact(copy, table.position(ordinal))) {
            throw damaged("the record at " + table.position(ordinal) + " is corrupt");
        }
        return new LogFrame(index, new Term(table.term(ordinal)), kind, copy);
    }

    private static boolean isIntact(ByteBuffer bytes, long position) {
        try {
            BatchRecord record = BatchRecord.of(bytes);
            return record.isIntact() && record.position() == position;
        } catch (WaystationException invalidHeader) {
            return false;
        }
    }

    private ByteBuffer record(FrameTable table, int ordinal) {
        long position = table.position(ordinal);
        Chunk chunk = chunkAt(position);
        if (chunk == null || position + table.length(ordinal) > chunk.endPosition()) {
            throw damaged("the record at " + position + " is missing");
        }
        return chunk.bytes().slice((int) (position - chunk.position()), table.length(ordinal));
    }

    private WaystationException damaged(String problem) {
        return view.damaged(problem);
    }

    @Override
    public void close() {
        view.close();
    }

    /**
     * A contiguous range of the log.
     *
     * @param position the position at which the range starts
     * @param bytes the records, in LMDB's memory
     */
    public record Chunk(long position, ByteBuffer bytes) {
        public long endPosition() {
            return position + bytes.limit();
        }
    }
}
