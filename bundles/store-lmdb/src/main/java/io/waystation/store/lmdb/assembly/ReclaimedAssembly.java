package io.waystation.store.lmdb.assembly;

import io.waystation.internal.store.SnapshotLog;
import io.waystation.internal.store.SnapshotLog.Range;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentFile;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.SparseWriter;

import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Builds the part of a snapshot's log before the reclaim position. Replicas rewrite that part
 * differently, but any version of a range will do that has all its live entries. Intact local
 * segments are therefore linked, and the ranges between them become sparse segments with the
 * source's entries. Not thread-safe.
 */
final class ReclaimedAssembly implements AutoCloseable {
    private static final int READ_BYTES = 1 << 20;

    private final Path directory;
    private final Path local;
    private final SnapshotLog source;
    private final long statePosition;
    private final List<Range> ranges;

    /** The local segments that are still to be verified and linked. */
    private final Deque<SegmentFile> reusable = new ArrayDeque<>();

    private final List<SegmentRow> rows = new ArrayList<>();
    private final OffsetGaps gaps = new OffsetGaps();
    private @Nullable StoreScrub scrub;
    private @Nullable SparseWriter writer;
    private long position;
    private long endPosition;
    private long lastTimeMs;
    private long linkableBytes;
    private long reusedBytes;
    private long transferredBytes;

    /**
     * Selects the reusable segments.
     *
     * @param directory the snapshot's directory of segments
     * @param local the directory of a log that equals the source's up to {@code commonPosition}
     */
    ReclaimedAssembly(Path directory, SnapshotLog source, Path local, long commonPosition) {
        this.directory = directory;
        this.local = local;
        this.source = source;
        SnapshotLog.Extent extent = source.extent();
        statePosition = extent.statePosition();
        ranges = source.reclaimed();
        endPosition = extent.startPosition();
        position = ranges.isEmpty() ? endPosition : ranges.getFirst().from();
        long limit = ranges.isEmpty() ? 0 : Math.min(commonPosition, endPosition);
        List<Path> paths =
                Directories.list(local.resolve(StoredLog.SEGMENTS)).stream()
                        .filter(path ->
                                SegmentRow.of(path).basePosition() < limit
                                        && Files.exists(path.resolve(Segment.SEALED_FILE)))
                        .toList();
        for (SegmentFile segment : CommonLog.open(paths)) {
            // A rewrite after a fork may have dropped entries that are live at the source.
            if (segment.judgedPosition() <= commonPosition
                    && segment.end().position() <= limit
                    && follows(segment)) {
                reusable.add(segment);
                linkableBytes += sourceBytes(segment);
            } else {
                segment.close();
            }
        }
    }

    /** A store that crashed during a rewrite has two versions of a range. */
    private boolean follows(SegmentFile segment) {
        return reusable.isEmpty()
                ? segment.end().position() > position
                : segment.row().basePosition() >= reusable.getLast().end().position();
    }

    /** Estimates the size of a local segment's range at the source. */
    private long sourceBytes(SegmentFile segment) {
        double bytes = 0;
        for (Range range : ranges) {
            double shared =
                    Math.min(range.to(), segment.end().position())
                            - Math.max(range.from(), segment.row().basePosition());
            bytes += Math.max(0, shared) / (range.to() - range.from()) * range.bytes();
        }
        return (long) bytes;
    }

    boolean reusesAnything() {
        return !reusable.isEmpty();
    }

    /**
     * Sets the position at which the rest of the log starts. Call it before the first step.
     *
     * @param framesOrigin the local log that has provided the first frames there, if any. Unless it
     *     is this one, they need not continue its indexes, so only a sparse segment may precede
     *     them
     */
    void endAt(long framesPosition, @Nullable Path framesOrigin) {
        endPosition = framesPosition;
        while (!reusable.isEmpty() && reusable.getLast().end().position() > endPosition) {
            release(reusable.removeLast());
        }
        SegmentFile last = reusable.peekLast();
        if (last != null
                && !local.equals(framesOrigin)
                && !last.row().isSparse()
                && last.end().position() == endPosition) {
            release(reusable.removeLast());
        }
    }

    /** Does a bounded amount of work, and returns whether this part of the log is complete. */
    boolean step() throws IOException {
        SegmentFile next = reusable.peekFirst();
        if (next != null && next.row().basePosition() <= position) {
            verifyAndLink(next);
        } else if (position < endPosition) {
            fetch(next == null ? endPosition : next.row().basePosition());
        }
        return position >= endPosition;
    }

    private void verifyAndLink(SegmentFile segment) throws IOException {
        scrub = scrub == null ? segment.scrub() : scrub;
        boolean isIntact = true;
        try {
            if (scrub.step() != StoreScrub.DONE) {
                return;
            }
        } catch (WaystationException | LmdbException damaged) {
            CommonLog.reportDamage(segment, damaged);
            isIntact = false;
        }
        if (isIntact) {
            segment.linkInto(directory);
            rows.add(segment.row());
            position = segment.end().position();
            lastTimeMs = Math.max(lastTimeMs, segment.lastTimeMs());
            reusedBytes += sourceBytes(segment);
        }
        scrub = null;
        release(reusable.removeFirst());
    }

    private void release(SegmentFile segment) {
        linkableBytes -= sourceBytes(segment);
        segment.close();
    }

    /**
     * Fetches the next entries. New segments end where a local one or one of the source does, so
     * that no replica's segments ever divide a record.
     */
    private void fetch(long limit) throws IOException {
        Range range =
                ranges.stream().filter(each -> each.to() > position).findFirst().orElseThrow();
        long to = Math.min(limit, range.to());
        SnapshotLog.Batch batch = source.readReclaimed(position, to, READ_BYTES);
        gaps.add(batch.gaps());
        try {
            batch.frames().forEach(frame -> add(BatchRecord.of(frame.payload()), range));
            if (batch.frames().isEmpty() || position == to) {
                try (SparseWriter complete = writer(range)) {
                    writer = null;
                    rows.add(complete.finish(to, statePosition));
                }
                position = to;
            }
        } catch (WaystationException partlyWritten) {
            // Unlike a failed request, this must not be retried.
            throw new IOException(partlyWritten.getMessage(), partlyWritten);
        }
    }

    private void add(BatchRecord record, Range range) {
        Check.input(record.isIntact(), "The %s is damaged", record);
        if (writer == null && rows.isEmpty()) {
            // The trim position can lie inside the first record.
            position = Math.min(position, record.position());
        }
        lastTimeMs = record.storeTimeMs();
        writer(range).add(record, _ -> true, gaps::takeEndBefore);
        position = record.endPosition();
        transferredBytes += record.length();
    }

    private SparseWriter writer(Range range) {
        if (writer == null) {
            writer =
                    new SparseWriter(
                            directory, new SegmentRow(position, 0, lastTimeMs, 1), range.bytes());
        }
        return writer;
    }

    /** Returns the finished segments, oldest first. */
    List<SegmentRow> rows() {
        return rows;
    }

    long totalBytes() {
        return ranges.stream().mapToLong(Range::bytes).sum();
    }

    long linkableBytes() {
        return linkableBytes;
    }

    long reusedBytes() {
        return reusedBytes;
    }

    long transferredBytes() {
        return transferredBytes;
    }

    @Override
    public void close() {
        reusable.forEach(SegmentFile::close);
        if (writer != null) {
            writer.close();
        }
    }
}
