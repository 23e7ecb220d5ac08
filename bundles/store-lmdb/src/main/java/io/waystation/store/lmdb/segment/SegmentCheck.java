package io.waystation.store.lmdb.segment;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.env.Folders;
import io.waystation.store.lmdb.env.StoreHealth;

import java.nio.file.Path;
import java.util.function.Predicate;

/** A segment that nobody writes, to be checked: no byte of it changes. For one thread. */
public final class SegmentCheck {
    /** LMDB takes what map it needs to read a file. */
    private static final long MAP_BYTES = 1;

    private final Path folder;
    private final SegmentMeta meta;

    private SegmentCheck(Path folder, SegmentMeta meta) {
        this.folder = folder;
        this.meta = meta;
    }

    /**
     * Reads what a segment says of itself.
     *
     * @throws WaystationException when it is damaged
     */
    public static SegmentCheck of(Path folder) {
        Segment segment = open(folder);
        try (SegmentView view = segment.read()) {
            SegmentMeta meta = view == null ? null : view.meta();
            if (meta == null) {
                throw new WaystationException(Category.ERROR, "Segment " + folder + " is empty");
            }
            return new SegmentCheck(folder, meta);
        } finally {
            segment.close();
        }
    }

    private static Segment open(Path folder) {
        long base = Segments.basePosition(folder);
        return new Segment(
                Folders.parent(folder),
                new SegmentRow(base, 0, 0),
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
     * Reads every frame.
     *
     * @return how many messages stand at or behind a position
     * @throws WaystationException when a frame is missing or not what was written
     */
    public long countMessages(long fromPosition) {
        long[] messages = {0};
        visit(
                0,
                frame -> {
                    if (frame.kind() == FrameKind.RECORD) {
                        messages[0] += count(BatchRecord.of(frame.payload()), fromPosition);
                    }
                    return true;
                });
        return messages[0];
    }

    /** Visits the frames from an index on, and returns false as soon as the visitor does. */
    public boolean visit(long fromIndex, Predicate<LogFrame> visitor) {
        Segment segment = open(folder);
        try (SegmentView view = segment.read()) {
            for (long index = Math.max(fromIndex, meta.firstIndex());
                    index <= meta.lastIndex();
                    index++) {
                LogFrame frame = view == null ? null : view.frame(index);
                if (frame == null) {
                    throw new WaystationException(
                            Category.ERROR, "Segment " + folder + " lacks frame " + index);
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

    /** Returns the last frame's coordinates. */
    public StoredEnd end() {
        return new StoredEnd(meta.lastIndex(), meta.endPosition(), meta.lastTerm());
    }

    /** Returns the store time of the last record; not positive if there is none. */
    public long lastTimeMs() {
        return meta.lastTimeMs();
    }

    private static long count(BatchRecord record, long fromPosition) {
        long messages = 0;
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            if (entries.kind() == EntryKind.MESSAGE && entries.position() >= fromPosition) {
                messages++;
            }
        }
        return messages;
    }
}
