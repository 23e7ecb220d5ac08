package io.waystation.store.lmdb.segment;

import io.waystation.spi.log.BatchRecord;

import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Picks entries of a sealed segment with a probability that is proportional to their size, and
 * reads only the chunks that hold them. Not thread-safe.
 */
public final class EntrySampler {
    /** With this many samples, an estimated share has a standard error below 5 points. */
    private static final int SAMPLES = 128;

    private static final int STEP_CHUNKS = 256;

    private final Segment segment;
    private final long strideBytes;
    private final SplittableRandom random;
    private long position;
    private long passedBytes;
    private long samples;
    private long nextSampleAt;

    /**
     * Creates a sampler.
     *
     * @param endPosition where the next segment starts. Any other end is reported as damage,
     *     because a rewrite would hide that a segment is missing
     */
    public EntrySampler(Segment segment, long endPosition) {
        this.segment = segment;
        this.position = segment.basePosition();
        this.random = new SplittableRandom(position);
        try (SegmentView view = segment.readOrThrow()) {
            SegmentMeta meta = view.requireMeta();
            if (meta.endPosition() != endPosition) {
                throw segment.damaged(
                        "it ends at "
                                + meta.endPosition()
                                + ", but the log continues at "
                                + endPosition);
            }
            // The positions can include a failover's gap, which takes no space.
            long bytes =
                    meta.isSparse()
                            ? meta.excerptBytes()
                            : Math.min(meta.endPosition() - position, segment.recordedBytes());
            this.strideBytes = Math.max(1, bytes / SAMPLES);
        }
        advance();
    }

    /**
     * Each sample has a random place in its stride, so that periodic traffic cannot bias the
     * result.
     */
    private void advance() {
        nextSampleAt = samples++ * strideBytes + random.nextLong(strideBytes);
    }

    /**
     * Passes on the next samples, in log order. A large entry can be picked several times. A sample
     * is valid only during the call.
     *
     * @return false at the segment's end
     */
    public boolean step(Consumer<BatchRecord.Entries> sink) {
        try (SegmentView view = segment.readOrThrow()) {
            for (int i = 0; i < STEP_CHUNKS; i++) {
                SegmentView.Chunk chunk = view.chunkFrom(position);
                if (chunk == null) {
                    return false;
                }
                position = chunk.endPosition();
                passedBytes += chunk.bytes().limit();
                if (nextSampleAt < passedBytes) {
                    view.recordsInPlace(chunk).forEach(record -> sample(record, sink));
                    break;
                }
            }
            return true;
        }
    }

    private void sample(BatchRecord record, Consumer<BatchRecord.Entries> sink) {
        BatchRecord.Entries entries = record.entries();
        while (entries.next()) {
            long bytesAfter = position - (entries.position() + entries.length());
            // Counting a dead entry that must stay would have its segment rewritten for ever.
            boolean mayHaveToStay =
                    segment.isSparse()
                            && Excerpts.isTooShortToCut(entries.length())
                            && entries.position() > record.position() + BatchRecord.HEADER_LENGTH;
            for (; nextSampleAt < passedBytes - bytesAfter; advance()) {
                if (!mayHaveToStay) {
                    sink.accept(entries);
                }
            }
        }
    }
}
