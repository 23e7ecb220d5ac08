package io.waystation.store.lmdb.assembly;

import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.Check;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.index.MessageIndexes;
import io.waystation.store.lmdb.segment.FrameSource;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentFile;
import io.waystation.store.lmdb.segment.SegmentPart;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.segment.StoredEnd;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the segments of a snapshot from existing segments and from frames, in log order. It
 * refuses anything that does not continue the log. Not thread-safe.
 */
final class LogWriter implements AutoCloseable {
    /** The amount of data that is written in one transaction, unless segments are smaller. */
    private static final long PART_BYTES = 8 << 20;

    private final Path directory;
    private final long segmentBytes;
    private final List<SegmentRow> rows = new ArrayList<>();
    private final List<LogFrame> pending = new ArrayList<>();
    private final OffsetGaps pendingGaps = new OffsetGaps();
    private long pendingBytes;
    private @Nullable Segments segments;
    private StoredEnd written;
    private StoredEnd end;

    /** Creates a writer whose first frame follows {@code start}. */
    LogWriter(Path directory, long segmentBytes, StoredEnd start) {
        this.directory = directory;
        this.segmentBytes = segmentBytes;
        this.written = start;
        this.end = start;
    }

    /** Returns the end of the log so far. */
    StoredEnd end() {
        return end;
    }

    /** Appends frames and indexes their messages. */
    void append(List<LogFrame> frames, List<SnapshotLog.OffsetGap> gaps) {
        pendingGaps.add(gaps);
        frames.forEach(this::append);
    }

    private void append(LogFrame frame) {
        Check.input(
                frame.index() == end.index() + 1 && frame.term().value() >= end.term(),
                "Frame %s does not continue the snapshot's log, which ends at %s",
                frame.index(),
                end);
        long position = end.position();
        if (frame.kind() == FrameKind.RECORD) {
            BatchRecord record = BatchRecord.of(frame.payload());
            Check.input(
                    record.isIntact() && record.follows(position),
                    "The record of frame %s is damaged or does not follow position %s",
                    frame.index(),
                    position);
            // Start a part only at a record. A part may start a segment, and a segment without a
            // record would have the same name as the next one.
            if (pendingBytes >= Math.min(PART_BYTES, segmentBytes)) {
                flush();
            }
            position = record.endPosition();
            pendingBytes += record.length();
        }
        pending.add(frame);
        end = new StoredEnd(frame.index(), position, frame.term().value());
    }

    /** Appends a sealed segment as a hard link. */
    void link(SegmentFile segment) throws IOException {
        SegmentRow row = segment.row();
        Check.input(
                row.firstIndex() == end.index() + 1 && row.basePosition() == end.position(),
                "Segment %s does not continue the snapshot's log, which ends at %s",
                segment,
                end);
        finish();
        Files.createDirectories(directory);
        segment.linkInto(directory);
        rows.add(row);
        end = segment.end();
        written = end;
    }

    /** Writes the pending frames, closes the last segment and returns the list of segments. */
    List<SegmentRow> finish() {
        flush();
        if (segments != null) {
            rows.clear();
            for (Segment segment : segments.all()) {
                rows.add(segment.row());
            }
            close();
        }
        return rows;
    }

    private void flush() {
        if (pending.isEmpty()) {
            return;
        }
        if (segments == null) {
            segments = new Segments(directory, segmentBytes, rows, written, StoreHealth.ofCopy());
        }
        segments.write(indexPending(), this::visitPending);
        segments.unsealed().forEach(segments::seal);
        written = end;
        pending.clear();
        pendingBytes = 0;
    }

    private void visitPending(long fromIndex, long toIndex, FrameSource.Visitor visitor) {
        for (LogFrame frame : pending) {
            if (frame.index() >= fromIndex && frame.index() <= toIndex) {
                visitor.visit(frame.index(), frame.term().value(), frame.kind(), frame.payload());
            }
        }
    }

    private SegmentPart indexPending() {
        MessageIndexes indexes = new MessageIndexes();
        for (LogFrame frame : pending) {
            if (frame.kind() == FrameKind.RECORD) {
                BatchRecord.Entries entries = BatchRecord.of(frame.payload()).entries();
                while (entries.next()) {
                    if (entries.kind() == EntryKind.MESSAGE) {
                        indexes.add(entries, pendingGaps::takeEndBefore);
                    }
                }
            }
        }
        return new SegmentPart(
                written.index() + 1, end.index(), end.position(), indexes.runs(), indexes.keys());
    }

    @Override
    public void close() {
        if (segments != null) {
            segments.close();
            segments = null;
        }
    }
}
