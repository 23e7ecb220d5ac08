package io.waystation.store.lmdb.segment;

import io.waystation.spi.log.BatchRecord;
import io.waystation.store.lmdb.env.ValueScrub;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads the records of a segment, or the excerpts of a sparse one, in steps. It verifies each, and
 * that none is missing. Not thread-safe.
 */
public final class RecordScan {
    private final Segment segment;
    private final boolean isFromStart;
    private long position;
    private long scannedBytes;

    /**
     * Creates a scan of the records that end after a position. Only a scan from the segment's start
     * can notice a missing excerpt.
     */
    public RecordScan(Segment segment, long fromPosition) {
        this.segment = segment;
        this.isFromStart = fromPosition <= segment.basePosition();
        this.position = Math.max(fromPosition, segment.basePosition());
    }

    /**
     * Returns copies of the next records, about 1 MiB of them, or none at the segment's end.
     *
     * @throws WaystationException if the segment is damaged or closed
     */
    public List<BatchRecord> next() {
        try (SegmentView view = segment.readOrThrow()) {
            return next(view, view::records);
        }
    }

    /** Like {@link #next()}, but the records are valid only until the segment's view is closed. */
    public List<BatchRecord> nextInPlace(SegmentView view) {
        return next(view, view::recordsInPlace);
    }

    private List<BatchRecord> next(
            SegmentView view, Function<SegmentView.Chunk, List<BatchRecord>> reader) {
        List<BatchRecord> records = new ArrayList<>();

        long limit = scannedBytes + ValueScrub.STEP_BYTES;
        while (scannedBytes < limit) {
            SegmentView.Chunk chunk = view.chunkFrom(position);
            if (chunk == null) {
                checkEnd(view.requireMeta());
                break;
            }
            if (chunk.position() > position && !segment.isSparse()) {
                checkGap(view, chunk);
            }
            for (BatchRecord record : reader.apply(chunk)) {
                if (record.endPosition() > position) {
                    records.add(record);
                }
            }
            scannedBytes += chunk.bytes().limit();
            position = chunk.endPosition();
        }
        return records;
    }

    /** Checks that the positions before a chunk are a gap in the log, to which no frame refers. */
    private void checkGap(SegmentView view, SegmentView.Chunk next) {
        if (view.indexOf(position) >= 0 || view.indexOf(next.position() - 1) >= 0) {
            throw segment.damaged("a record before " + next.position() + " is missing");
        }
    }

    private void checkEnd(SegmentMeta meta) {
        boolean isIncomplete =
                meta.isSparse()
                        ? isFromStart && scannedBytes != meta.excerptBytes()
                        : position < meta.endPosition();
        if (isIncomplete) {
            throw segment.damaged("a record before " + meta.endPosition() + " is missing");
        }
    }
}
