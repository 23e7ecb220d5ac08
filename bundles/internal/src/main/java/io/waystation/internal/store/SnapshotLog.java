package io.waystation.internal.store;

import io.waystation.spi.log.LogFrame;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Read-only access to the log in a {@linkplain GroupStore#snapshot snapshot}, which may be on
 * another node. Index ranges include both ends. Methods block, and fail with {@code ERROR} if the
 * snapshot is damaged or deleted. Not thread-safe.
 */
@ProviderType
public interface SnapshotLog extends AutoCloseable {
    /**
     * The part of the log that a snapshot holds.
     *
     * @param startPosition the position before which the log is trimmed, or reclaimed
     * @param statePosition the position up to which the snapshot's state reflects the log
     * @param lastIndex the index of the last frame, which may lie beyond that position
     */
    record Extent(long startPosition, long statePosition, long lastIndex) {}

    /**
     * A description of a range of frames.
     *
     * @param records the number of frames that hold a record
     * @param bytes the total length of the payloads
     * @param digest a hash of each frame's index, term, kind, length and position
     */
    record Summary(long records, long bytes, String digest) {}

    /**
     * The offsets in {@code [from, to)}, which a queue skipped before its message at {@code to}.
     */
    record OffsetGap(long queue, long from, long to) {}

    /**
     * Consecutive frames, with the information that is needed to index their messages.
     *
     * @param gaps the offset gaps that end at a message in these frames
     */
    record Batch(List<LogFrame> frames, List<OffsetGap> gaps) {}

    /** The positions in {@code [from, to)}, whose records take {@code bytes} on disk. */
    record Range(long from, long to, long bytes) {}

    /** Returns the part of the log that the snapshot holds. */
    Extent extent();

    /**
     * Returns the index of the first record that ends after a position, or the index after the last
     * frame if there is no such record.
     */
    long indexAfter(long position);

    /** Describes the frames of a range that the snapshot holds, without reading their records. */
    Summary summarize(long fromIndex, long toIndex);

    /**
     * Reads and verifies at least the first frame of a range.
     *
     * @param bytesMax the size limit; the frame that reaches it is the last one returned
     */
    Batch read(long fromIndex, long toIndex, int bytesMax);

    /**
     * Returns the untrimmed part of the log before the extent's start, as adjacent ranges of about
     * one segment each. They hold the live entries, but no frames.
     */
    List<Range> reclaimed();

    /**
     * Reads what remains of the records that end in {@code (from, to]}, within one {@linkplain
     * #reclaimed reclaimed} range. The frames have no index or term, and there are none at the end.
     *
     * @param bytesMax the size limit, as for {@link #read}
     */
    Batch readReclaimed(long from, long to, int bytesMax);

    /** Returns a value of the snapshot's state table; empty if there is none or it is unknown. */
    Optional<ByteBuffer> state(byte[] key);

    @Override
    void close();
}
