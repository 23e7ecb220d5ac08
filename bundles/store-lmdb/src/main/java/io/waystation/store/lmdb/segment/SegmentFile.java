package io.waystation.store.lmdb.segment;

import io.waystation.internal.store.SnapshotLog;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.env.StoreHealth;

import org.lmdbjava.LmdbException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * An open segment of a snapshot, which no store writes. Its methods throw a {@link
 * WaystationException} if the segment is damaged. Not thread-safe.
 */
public final class SegmentFile implements AutoCloseable {
    /** A nominal map size. LMDB raises it to the size of the data. */
    private static final long MAP_BYTES = 1;

    private final Segment segment;
    private final SegmentMeta meta;

    /** A callback that receives the description of a frame. */
    @FunctionalInterface
    public interface HeaderVisitor {
        /**
         * Receives one frame.
         *
         * @param position the position of the frame's record, or 0 if it has none
         */
        void visit(long index, long term, FrameKind kind, int length, long position);
    }

    /** Opens the segment in a directory. */
    public SegmentFile(Path directory) {
        segment =
                new Segment(
                        Directories.parent(directory),
                        SegmentRow.of(directory),
                        MAP_BYTES,
                        StoreHealth.ofCopy());
        try {
            SegmentMeta found = withView(view -> Optional.ofNullable(view.meta())).orElse(null);
            if (found == null || found.basePosition() != segment.basePosition()) {
                throw segment.damaged("its metadata is missing or belongs to another segment");
            }
            meta = found;
        } catch (WaystationException failed) {
            segment.close();
            throw failed;
        }
        segment.updateRow(meta);
    }

    public SegmentRow row() {
        return segment.row();
    }

    /** Returns the index, end position and term of the last frame. */
    public StoredEnd end() {
        return new StoredEnd(meta.lastIndex(), meta.endPosition(), meta.lastTerm());
    }

    /**
     * Returns the end of the state by which a sparse segment's entries were judged; otherwise 0.
     */
    public long judgedPosition() {
        return meta.judgedPosition();
    }

    /** Returns the store time of the last record; not positive if there is none. */
    public long lastTimeMs() {
        return meta.lastTimeMs();
    }

    public boolean isSealed() {
        return segment.isSealed() && meta.isSealed();
    }

    public long bytesOnDisk() {
        return segment.bytesOnDisk();
    }

    /** Starts a verification of all pages, indexes and records. */
    public StoreScrub scrub() {
        return new SegmentScrub(segment, meta.lastIndex());
    }

    /** Hard-links this sealed segment into a directory of segments. */
    public void linkInto(Path segments) throws IOException {
        segment.copyTo(segments);
    }

    /**
     * Returns the index of the first record that ends after a position, which must be less than the
     * segment's end position.
     */
    public long indexAfter(long position) {
        return withView(view -> {
            SegmentView.Chunk chunk = view.chunkFrom(position);
            long index = chunk == null ? -1 : view.indexOf(Math.max(position, chunk.position()));
            if (index < 0) {
                throw segment.damaged("the record after " + position + " is missing");
            }
            return index;
        });
    }

    /** Visits the frames of a range that this segment holds, without reading their records. */
    public void visitHeaders(long fromIndex, long toIndex, HeaderVisitor visitor) {
        long first = Math.max(fromIndex, meta.firstIndex());
        long last = Math.min(toIndex, meta.lastIndex());
        withView(view -> {
            long index = first;
            while (index <= last) {
                index = visitTable(view.frameTable(index), index, last, visitor);
            }
            return index;
        });
    }

    private static long visitTable(FrameTable table, long first, long last, HeaderVisitor visitor) {
        long position = table.chunkPosition();
        for (int i = 0; i < table.count(); i++) {
            long index = table.firstIndex() + i;
            boolean isRecord = table.kind(i) == FrameKind.RECORD;
            if (index >= first && index <= last) {
                visitor.visit(
                        index,
                        table.term(i),
                        table.kind(i),
                        table.length(i),
                        isRecord ? position : 0);
            }
            position += isRecord ? table.length(i) : 0;
        }
        return table.firstIndex() + table.count();
    }

    /** Reads frames as {@link SnapshotLog#read} does, but not beyond this segment. */
    public SnapshotLog.Batch read(long fromIndex, long toIndex, int bytesMax) {
        long last = Math.min(toIndex, meta.lastIndex());
        return withView(view -> {
            List<LogFrame> frames = new ArrayList<>();
            long bytes = 0;
            for (long index = fromIndex; index <= last && bytes < bytesMax; index++) {
                LogFrame frame = view.frame(index);
                if (frame == null) {
                    throw segment.damaged("frame " + index + " is missing");
                }
                frames.add(frame);
                bytes += ChunkWriter.FRAME_LENGTH + frame.payload().remaining();
            }
            return new SnapshotLog.Batch(frames, offsetGaps(view, frames));
        });
    }

    /** Reads records or excerpts as {@link SnapshotLog#readReclaimed} does. */
    public SnapshotLog.Batch readReclaimed(long from, long to, int bytesMax) {
        List<LogFrame> frames = new ArrayList<>();
        long bytes = 0;
        for (BatchRecord record : new RecordScan(segment, from).next()) {
            if (record.endPosition() <= to && bytes < bytesMax) {
                frames.add(new LogFrame(0, Term.NONE, FrameKind.RECORD, record.bytes()));
                bytes += record.length();
            }
        }
        return withView(view -> new SnapshotLog.Batch(frames, offsetGaps(view, frames)));
    }

    /** Looks up the gaps in the queue index, because the records do not say where a gap starts. */
    private List<SnapshotLog.OffsetGap> offsetGaps(SegmentView view, List<LogFrame> frames) {
        List<SnapshotLog.OffsetGap> gaps = new ArrayList<>();
        Map<Long, Long> lastOffsets = new HashMap<>();
        for (LogFrame frame : frames) {
            if (frame.kind() != FrameKind.RECORD) {
                continue;
            }
            BatchRecord.Entries entries = BatchRecord.of(frame.payload()).entries();
            while (entries.next()) {
                if (entries.kind() == EntryKind.MESSAGE) {
                    long queue = MessageEntry.queue(entries);
                    long offset = MessageEntry.offset(entries);
                    Long last = lastOffsets.put(queue, offset);
                    long from =
                            last != null && last == offset - 1
                                    ? offset
                                    : view.endBefore(queue, offset);
                    if (from != offset) {
                        gaps.add(new SnapshotLog.OffsetGap(queue, from, offset));
                    }
                }
            }
        }
        return gaps;
    }

    private <T> T withView(Function<SegmentView, T> work) {
        try (SegmentView view = segment.read()) {
            if (view == null) {
                throw new WaystationException(Category.ERROR, "Segment " + this + " is closed");
            }
            return work.apply(view);
        } catch (LmdbException failed) {
            throw new WaystationException(
                    Category.ERROR,
                    "Segment " + this + " cannot be read: " + failed.getMessage(),
                    failed);
        }
    }

    @Override
    public void close() {
        segment.close();
    }

    @Override
    public String toString() {
        return segment.toString();
    }
}
