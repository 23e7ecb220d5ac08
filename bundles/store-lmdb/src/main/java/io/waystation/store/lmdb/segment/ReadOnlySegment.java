package io.waystation.store.lmdb.segment;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.env.StoreHealth;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Read-only access to a segment of a snapshot or backup, for verification and restore. It modifies
 * nothing. Not thread-safe.
 */
public final class ReadOnlySegment {
    /** A nominal map size. LMDB raises it to the size of the data. */
    private static final long MAP_BYTES = 1;

    private final Path directory;
    private final SegmentMeta meta;

    private ReadOnlySegment(Path directory, SegmentMeta meta) {
        this.directory = directory;
        this.meta = meta;
    }

    /**
     * Reads the metadata of the segment in a directory.
     *
     * @throws WaystationException if the segment is damaged
     */
    public static ReadOnlySegment of(Path directory) {
        Segment segment = open(directory);
        try (SegmentView view = segment.read()) {
            SegmentMeta meta = view == null ? null : view.meta();
            if (meta == null) {
                throw new WaystationException(Category.ERROR, "Segment " + directory + " is empty");
            }
            return new ReadOnlySegment(directory, meta);
        } finally {
            segment.close();
        }
    }

    private static Segment open(Path directory) {

        return new Segment(
                Directories.parent(directory),
                SegmentRow.of(directory),
                MAP_BYTES,
                StoreHealth.ofCopy());
    }

    public long basePosition() {
        return meta.basePosition();
    }

    public long endPosition() {
        return meta.endPosition();
    }

    /**
     * Verifies and visits every record, or every excerpt of a sparse segment.
     *
     * @throws WaystationException if a frame is missing or corrupt
     */
    public void visitRecords(Consumer<BatchRecord> visitor) {
        if (meta.isSparse()) {
            visitExcerpts(visitor);
            return;
        }
        visit(
                0,
                frame -> {
                    if (frame.kind() == FrameKind.RECORD) {
                        visitor.accept(BatchRecord.of(frame.payload()));
                    }
                    return true;
                });
    }

    private void visitExcerpts(Consumer<BatchRecord> visitor) {
        Segment segment = open(directory);
        try {
            Stream.generate(new RecordScan(segment, 0)::next)
                    .takeWhile(excerpts -> !excerpts.isEmpty())
                    .flatMap(List::stream)
                    .forEach(visitor);
        } finally {
            segment.close();
        }
    }

    /** Visits the frames starting at an index, and returns false as soon as the visitor does. */
    public boolean visit(long fromIndex, Predicate<LogFrame> visitor) {
        Segment segment = open(directory);
        try (SegmentView view = segment.read()) {
            for (long index = Math.max(fromIndex, meta.firstIndex());
                    index <= meta.lastIndex();
                    index++) {
                LogFrame frame = view == null ? null : view.frame(index);
                if (frame == null) {
                    throw new WaystationException(
                            Category.ERROR, "Segment " + directory + " lacks frame " + index);
                }
                if (!visitor.test(frame)) {
                    return false;
                }
            }
            return true;
        } finally {
            segment.close();
        }
    }

    /** Returns the index, end position and term of the last frame. */
    public StoredEnd end() {
        return new StoredEnd(meta.lastIndex(), meta.endPosition(), meta.lastTerm());
    }

    /** Returns the store time of the last record; not positive if there is none. */
    public long lastTimeMs() {
        return meta.lastTimeMs();
    }
}
