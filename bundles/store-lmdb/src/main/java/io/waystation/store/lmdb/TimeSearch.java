package io.waystation.store.lmdb;

import io.waystation.spi.log.BatchRecord;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentView;

import org.jspecify.annotations.Nullable;

/**
 * Finds records by store time, which never decreases along the log. A search selects a segment,
 * looks up a position in that segment's sparse time index, and scans the records from there.
 */
final class TimeSearch {
    private final LogSources sources;

    TimeSearch(LogSources sources) {
        this.sources = sources;
    }

    /**
     * Returns the position of the first applied record stored at or after a time, or -1 if there is
     * none.
     */
    long positionAt(long timeMs) {
        try (LogReader reader = new LogReader(sources)) {
            BatchRecord record = reader.recordFrom(startBefore(reader, timeMs));
            while (record != null && record.storeTimeMs() < timeMs) {
                record = reader.recordFrom(record.endPosition());
            }
            return record == null ? -1 : record.position();
        }
    }

    /**
     * Returns a position shortly before the first record with the given time, from which to scan.
     */
    private long startBefore(LogReader reader, long timeMs) {
        long inMemory = sources.tail().positionBefore(timeMs);
        if (inMemory >= 0) {
            return inMemory;
        }
        Segment segment = segmentBefore(timeMs);
        SegmentView view = segment == null ? null : reader.viewOf(segment);
        if (segment == null || view == null) {
            return 0;
        }
        long mark = view.markBefore(timeMs);
        return mark < 0 ? segment.basePosition() : mark;
    }

    private @Nullable Segment segmentBefore(long timeMs) {
        Segment[] all = sources.segments().all();
        for (int i = all.length - 1; i >= 0; i--) {
            if (all[i].row().firstTimeMs() < timeMs) {
                return all[i];
            }
        }
        return null;
    }
}
