package io.waystation.store.lmdb.assembly;

import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.Check;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentFile;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.StoredEnd;
import io.waystation.store.lmdb.state.StateEnvironment;
import io.waystation.store.lmdb.state.StateMeta;

import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds a snapshot's log from the {@link CommonLog} and the source. Each common segment is
 * verified, and then hard-linked, or copied if it is unsealed or extends beyond the common records.
 * The records before, between and after these segments come from the source. A {@link
 * ReclaimedAssembly} then adds what lies before the reclaim position. Not thread-safe.
 *
 * <p>Two sites have the same records under different frame indexes and terms. With {@link
 * SnapshotAssembly.Numbering#LOCAL}, the source's records are therefore renumbered to fit the
 * reused segments, and unused indexes become {@code NO_OP} frames.
 */
public final class LogAssembly implements SnapshotAssembly {
    private static final int READ_BYTES = 8 << 20;

    private final Target target;
    private final SnapshotLog source;
    private final SnapshotLog.Extent extent;
    private final Numbering numbering;
    private final CommonLog common;
    private final ReclaimedAssembly reclaimed;
    private final long totalBytes;
    private final Deque<Task> tasks = new ArrayDeque<>();
    private @Nullable LogWriter writer;

    /** The local log that has provided the first frames, or null if the source has. */
    private @Nullable Path firstFramesOrigin;

    private long reusedBytes;
    private long transferredBytes;

    /** The bytes of the segments that are still expected to be hard-linked. */
    private long linkableBytes;

    /** The snapshot's directory, and the size limits of the store that will open it. */
    public record Target(Path directory, long segmentBytes, long stateBytesMax) {}

    /** A part of the work. It sends its requests first, so that it can be repeated if they fail. */
    @FunctionalInterface
    private interface Task {
        /** Returns whether the task is finished. */
        boolean step() throws IOException;
    }

    /**
     * The frames of a verified segment that are reused.
     *
     * @param firstNeeded the index of the first record that the source has not trimmed
     */
    private record Piece(SegmentFile segment, long firstNeeded, long lastIndex, long firstTerm) {}

    private LogAssembly(
            Target target,
            SnapshotLog source,
            Numbering numbering,
            CommonLog common,
            ReclaimedAssembly reclaimed) {
        this.target = target;
        this.source = source;
        this.extent = source.extent();
        this.numbering = numbering;
        this.common = common;
        this.reclaimed = reclaimed;
        long first = source.indexAfter(extent.startPosition());
        this.totalBytes =
                source.summarize(first, extent.lastIndex()).bytes() + reclaimed.totalBytes();
        for (SegmentFile segment : common.segments()) {
            if (segment.end().position() > extent.startPosition()) {
                long linkable = linkableBytes(segment);
                linkableBytes += linkable;
                tasks.add(verifyAndReuse(segment));
                tasks.add(() -> {
                    linkableBytes -= linkable;
                    return true;
                });
            }
        }
        tasks.add(this::planRest);
    }

    private long linkableBytes(SegmentFile segment) {
        long end = segment.end().position();
        if (!segment.isSealed() || end > common.endPosition()) {
            return 0;
        }
        // The positions can include a failover's gap, which takes no space.
        long start = Math.max(segment.row().basePosition(), extent.startPosition());
        return Math.min(end - start, segment.bytesOnDisk());
    }

    /** Starts an assembly, or returns empty if no local record is proven to be in the source. */
    public static Optional<SnapshotAssembly> start(
            Target target,
            Reusable local,
            long provenPosition,
            SnapshotLog source,
            Numbering numbering) {
        CommonLog best =
                CommonLog.find(local.ownLog(), segment -> true, local.commonPosition(), source);
        long ownPosition = Math.max(best.endPosition(), provenPosition);
        ReclaimedAssembly reclaimed = null;
        try {
            // An interrupted download may have left an unsealed segment incomplete.
            CommonLog earlier =
                    CommonLog.find(
                            local.earlierAttempt(),
                            segment -> Files.exists(segment.resolve(Segment.SEALED_FILE)),
                            Long.MAX_VALUE,
                            source);
            if (earlier.endPosition() > best.endPosition()) {
                best.close();
                best = earlier;
            } else {
                earlier.close();
            }
            Path segments = target.directory.resolve(StoredLog.SEGMENTS);
            reclaimed =
                    ownPosition > 0
                            ? new ReclaimedAssembly(segments, source, local.ownLog(), ownPosition)
                            : new ReclaimedAssembly(
                                    segments,
                                    source,
                                    local.earlierAttempt(),
                                    earlier.endPosition());
            return best.endPosition() == 0 && !reclaimed.reusesAnything()
                    ? Optional.empty()
                    : Optional.of(new LogAssembly(target, source, numbering, best, reclaimed));
        } catch (RuntimeException failed) {
            best.close();
            if (reclaimed != null) {
                reclaimed.close();
            }
            throw failed;
        }
    }

    @Override
    public boolean builds(String relativePath) {
        return Path.of(relativePath).startsWith(StoredLog.SEGMENTS);
    }

    @Override
    public boolean step() {
        Task task = tasks.peekFirst();
        try {
            if (task != null && task.step()) {
                tasks.removeFirstOccurrence(task);
            }
        } catch (IOException | LmdbException failed) {
            throw cannotWrite(failed);
        }
        return tasks.isEmpty();
    }

    private WaystationException cannotWrite(Exception cause) {
        return new WaystationException(
                Category.ERROR,
                "Cannot write the snapshot to " + target.directory + ": " + cause.getMessage(),
                cause);
    }

    private Task verifyAndReuse(SegmentFile segment) {
        StoreScrub scrub = segment.scrub();
        return () -> {
            Piece piece;
            try {
                if (scrub.step() != StoreScrub.DONE) {
                    return false;
                }
                piece = pieceOf(segment);
            } catch (WaystationException | LmdbException damaged) {
                CommonLog.reportDamage(segment, damaged);
                return true;
            }
            plan(piece);
            return true;
        };
    }

    private Piece pieceOf(SegmentFile segment) {
        long first = segment.row().firstIndex();
        return new Piece(
                segment,
                segment.row().basePosition() >= extent.startPosition()
                        ? first
                        : segment.indexAfter(extent.startPosition()),
                segment.end().position() <= common.endPosition()
                        ? segment.end().index()
                        : segment.indexAfter(common.endPosition() - 1),
                segment.read(first, first, 1).frames().getFirst().term().value());
    }

    /** Schedules the reuse of a piece, after the transfer of the frames that precede it. */
    private void plan(Piece piece) {
        SnapshotLog.Summary own =
                StoredLog.summarize(List.of(piece.segment), piece.firstNeeded, piece.lastIndex);
        if (numbering == Numbering.SOURCE
                && !own.equals(source.summarize(piece.firstNeeded, piece.lastIndex))) {
            return;
        }
        SegmentRow row = piece.segment.row();
        long position = writer == null ? extent.startPosition() : writer.end().position();
        Task before = () -> true;
        if (position >= row.basePosition()) {
            if (writer == null) {
                startLog(new StoredEnd(row.firstIndex() - 1, row.basePosition(), 0));
                firstFramesOrigin = common.directory();
            }
        } else if (numbering == Numbering.SOURCE) {
            before = fetchUnchanged(row.firstIndex() - 1);
        } else {
            long from = source.indexAfter(position);
            long to = source.indexAfter(row.basePosition() - 1);
            if (writer == null) {
                long index = row.firstIndex() - 1 - source.summarize(from, to).records();
                if (index < 0) {
                    // There are too few indexes before this segment for the older records.
                    return;
                }
                startLog(new StoredEnd(index, startOf(from), piece.firstTerm));
            }
            before = fetch(from, to, Numbering.LOCAL);
        }
        tasks.addFirst(() -> {
            reusedBytes += own.bytes();
            return true;
        });
        tasks.addFirst(reuse(piece));
        tasks.addFirst(pad(row.firstIndex() - 1));
        tasks.addFirst(before);
    }

    private Task reuse(Piece piece) {
        SegmentFile segment = piece.segment;
        return () -> {
            if (segment.isSealed() && piece.lastIndex == segment.end().index()) {
                write(log -> log.link(segment));
            } else {
                SnapshotLog.Batch batch =
                        segment.read(log().end().index() + 1, piece.lastIndex, READ_BYTES);
                write(log -> log.append(batch.frames(), batch.gaps()));
            }
            return log().end().index() == piece.lastIndex;
        };
    }

    private Task pad(long lastIndex) {
        return () -> {
            while (numbering == Numbering.LOCAL && log().end().index() < lastIndex) {
                StoredEnd end = log().end();
                LogFrame filler =
                        new LogFrame(
                                end.index() + 1,
                                new Term(end.term()),
                                FrameKind.NO_OP,
                                ByteBuffer.allocate(0));
                write(log -> log.append(List.of(filler), List.of()));
            }
            return true;
        };
    }

    private boolean planRest() {
        if (numbering == Numbering.SOURCE || writer == null) {
            tasks.add(fetchUnchanged(extent.lastIndex()));
            tasks.add(() -> planReclaimed(false));
        } else {
            // End the log where the state ends, so that the state's index is the last one.
            long from = source.indexAfter(writer.end().position());
            long to = source.indexAfter(extent.statePosition() - 1);
            tasks.add(fetch(from, to, Numbering.LOCAL));
            tasks.add(() -> planReclaimed(true));
        }
        return true;
    }

    private Task fetchUnchanged(long toIndex) {
        if (writer == null) {
            long first = source.indexAfter(extent.startPosition());
            startLog(new StoredEnd(first - 1, startOf(first), 0));
        }
        return fetch(log().end().index() + 1, toIndex, Numbering.SOURCE);
    }

    /** Returns the base position of a log that starts with the given record of the source. */
    private long startOf(long index) {
        LogFrame frame = source.read(index, index, 1).frames().getFirst();
        return Math.min(extent.startPosition(), BatchRecord.of(frame.payload()).position());
    }

    private Task fetch(long fromIndex, long toIndex, Numbering wanted) {
        long[] next = {fromIndex};
        return () -> {
            if (next[0] <= toIndex) {
                SnapshotLog.Batch batch = source.read(next[0], toIndex, READ_BYTES);
                List<LogFrame> frames =
                        wanted == Numbering.LOCAL ? renumber(batch.frames()) : batch.frames();
                write(log -> log.append(frames, batch.gaps()));
                next[0] = batch.frames().getLast().index() + 1;
                batch.frames().forEach(frame -> transferredBytes += frame.payload().remaining());
            }
            return next[0] > toIndex;
        };
    }

    private List<LogFrame> renumber(List<LogFrame> frames) {
        StoredEnd end = log().end();
        List<LogFrame> records = new ArrayList<>();
        for (LogFrame frame : frames) {
            if (frame.kind() == FrameKind.RECORD) {
                long index = end.index() + records.size() + 1;
                records.add(
                        new LogFrame(index, new Term(end.term()), frame.kind(), frame.payload()));
            }
        }
        return records;
    }

    /** Ends the frames. They are written first, because their writer deletes any other segment. */
    private boolean planReclaimed(boolean isRenumbered) throws IOException {
        List<SegmentRow> rows = new ArrayList<>();
        write(log -> rows.addAll(log.finish()));
        reclaimed.endAt(rows.getFirst().basePosition(), firstFramesOrigin);
        tasks.add(reclaimed::step);
        tasks.add(() ->
                finish(
                        Stream.concat(reclaimed.rows().stream(), rows.stream()).toList(),
                        isRenumbered));
        return true;
    }

    /** Makes the source's state describe the new segments. */
    private boolean finish(List<SegmentRow> rows, boolean isRenumbered) {
        StoredEnd end = log().end();
        StateEnvironment state =
                StateEnvironment.open(
                        target.directory.resolve(StoredLog.STATE),
                        target.stateBytesMax,
                        StoreHealth.ofCopy());
        try {
            StateMeta meta = state.meta();
            Check.input(
                    isRenumbered
                            ? end.position() == meta.end().position()
                            : end.index() >= meta.end().index(),
                    "The snapshot's log ends at %s, but its state at %s",
                    end,
                    meta.end());

            long start =
                    Math.max(meta.trimmedPosition(), state.segments().getFirst().basePosition());
            Check.input(
                    rows.getFirst().basePosition() <= start,
                    "The snapshot's log lacks the messages from position %s",
                    start);
            state.replaceSegments(rows, isRenumbered ? meta.withEnd(end) : meta);
        } finally {
            state.close();
        }
        return true;
    }

    private void startLog(StoredEnd start) {
        writer =
                new LogWriter(
                        target.directory.resolve(StoredLog.SEGMENTS), target.segmentBytes, start);
    }

    private LogWriter log() {
        return Objects.requireNonNull(writer);
    }

    @FunctionalInterface
    private interface Write {
        void to(LogWriter log) throws IOException;
    }

    /** Runs a write. It may have had a partial effect, so no failure is reported as retriable. */
    private void write(Write write) throws IOException {
        try {
            write.to(log());
        } catch (WaystationException failed) {
            throw cannotWrite(failed);
        }
    }

    @Override
    public long totalBytes() {
        return tasks.isEmpty() ? reusedBytes() + transferredBytes() : totalBytes;
    }

    @Override
    public long reusedBytes() {
        return reusedBytes + reclaimed.reusedBytes();
    }

    @Override
    public long transferredBytes() {
        return transferredBytes + reclaimed.transferredBytes();
    }

    @Override
    public long unwrittenBytes() {
        return Math.max(
                0,
                totalBytes()
                        - reusedBytes()
                        - transferredBytes()
                        - linkableBytes
                        - reclaimed.linkableBytes());
    }

    @Override
    public void close() {
        if (writer != null) {
            writer.close();
        }
        common.close();
        reclaimed.close();
    }
}
