package io.waystation.store.lmdb.segment;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.store.StoreScrub;
import io.waystation.store.lmdb.env.ValueScrub;

/**
 * Verifies the indexes and then the records of a segment, unless retention drops it first. Not
 * thread-safe.
 */
public final class SegmentScrub implements StoreScrub {
    private final Segment segment;
    private final ValueScrub indexes;
    private final long lastIndex;
    private long nextIndex;

    /** Creates a pass that ignores frames after {@code lastIndex}, so that it ends under load. */
    public SegmentScrub(Segment segment, long lastIndex) {
        this.segment = segment;
        this.indexes = new ValueScrub(segment.folder(), SegmentKeys.FIRST_UNCHECKED_TAG);
        this.lastIndex = lastIndex;
        this.nextIndex = segment.row().firstIndex();
    }

    @Override
    public long step() {
        try (SegmentView view = segment.read()) {
            if (view == null) {
                return DONE;
            }
            long bytes = view.verify(indexes);
            return bytes == DONE ? verifyFrames(view) : bytes;
        }
    }

    private long verifyFrames(SegmentView view) {
        SegmentMeta meta = view.meta();
        if (meta == null) {
            throw missing("its description");
        }
        long bytes = 0;
        while (nextIndex <= Math.min(lastIndex, meta.lastIndex())
                && bytes < ValueScrub.STEP_BYTES) {
            LogFrame frame = view.frame(nextIndex);
            if (frame == null) {
                throw missing("frame " + nextIndex);
            }
            bytes += ChunkWriter.FRAME_LENGTH + frame.payload().remaining();
            nextIndex++;
        }
        return bytes == 0 ? DONE : bytes;
    }

    private WaystationException missing(String part) {
        return new WaystationException(
                Category.ERROR, "Segment " + segment + " is damaged: " + part + " is missing");
    }
}
