package io.waystation.store.lmdb.segment;

import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.env.ValueScrub;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;

/**
 * Verifies a segment, unless it is dropped or replaced first. It checks the pages and blocks with
 * ordinary file I/O before it reads the indexes and records through LMDB. Not thread-safe.
 */
public final class SegmentScrub implements StoreScrub {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentScrub.class);

    private final Segment segment;
    private final StoreScrub pages;
    private final boolean isSealed;
    private final ValueScrub indexes;
    private final long lastIndex;
    private final RecordScan excerpts;
    private long nextIndex;
    private @Nullable BlockChecksums blocks;

    /**
     * Creates a verification pass. In an unsealed segment it ignores frames after {@code
     * lastIndex}, so that it finishes even while the segment keeps growing.
     */
    public SegmentScrub(Segment segment, long lastIndex) {
        this.segment = segment;
        this.pages = segment.guard().scrub();
        this.isSealed = segment.isSealed();
        this.indexes = new ValueScrub(SegmentKeys.FIRST_UNCHECKED_TAG);
        this.lastIndex = isSealed ? Long.MAX_VALUE : lastIndex;
        this.excerpts = new RecordScan(segment, 0);
        this.nextIndex = segment.row().firstIndex();
    }

    @Override
    public long step() {
        try (SegmentView view = segment.read()) {
            if (view == null || view.segment() != segment) {
                return DONE;
            }
            long bytes = pages.step();
            bytes = bytes == DONE ? verifyBlocks() : bytes;
            bytes = bytes == DONE ? view.verify(indexes) : bytes;
            if (bytes == DONE) {
                bytes = segment.isSparse() ? verifyExcerpts() : verifyFrames(view);
            }
            if (bytes == DONE && blocks != null) {
                save(blocks);
            }
            return bytes;
        } catch (WaystationException failed) {
            if (segment.guard().isClosed()) {
                return DONE;
            }
            throw failed;
        }
    }

    private long verifyBlocks() {
        if (isSealed && blocks == null) {
            blocks = new BlockChecksums(segment);
        }
        return blocks == null ? DONE : blocks.step();
    }

    /**
     * Saves the block checksums of a verified segment. Segments that an earlier release sealed have
     * no checksum file yet.
     */
    private void save(BlockChecksums checksums) {
        try {
            checksums.save();
        } catch (IOException e) {
            LOG.warn("Cannot write the checksums of segment {}: {}", segment, e.toString());
        }
    }

    private long verifyExcerpts() {
        long bytes = excerpts.next().stream().mapToLong(BatchRecord::length).sum();
        return bytes == 0 ? DONE : bytes;
    }

    private long verifyFrames(SegmentView view) {
        SegmentMeta meta = view.requireMeta();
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
        return segment.damaged(part + " is missing");
    }
}
