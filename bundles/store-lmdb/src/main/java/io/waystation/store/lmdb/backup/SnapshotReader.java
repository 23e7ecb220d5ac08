package io.waystation.store.lmdb.backup;

import io.waystation.internal.store.BackupLog;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.index.FirstOffsets;
import io.waystation.store.lmdb.segment.ReadOnlySegment;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.StoredEnd;
import io.waystation.store.lmdb.state.LmdbStateTable;
import io.waystation.store.lmdb.state.StateEnvironment;
import io.waystation.store.lmdb.state.StateMeta;

import org.lmdbjava.LmdbException;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/**
 * Read-only access to the files of a snapshot or backup. It does not open them as a store, and
 * modifies nothing.
 */
final class SnapshotReader {
    private final Path directory;
    private final List<Path> segments;
    private final Consumer<Path> loader;

    SnapshotReader(Path directory) {
        this(directory, Directories.list(directory.resolve("segments")), _ -> {});
    }

    /**
     * Creates a reader of files that may be absent until they are needed.
     *
     * @param segments the segments' directories, in order
     * @param loader provides the state's or a segment's directory until its next call
     */
    SnapshotReader(Path directory, List<Path> segments, Consumer<Path> loader) {
        this.directory = directory;
        this.segments = segments;
        this.loader = loader;
    }

    /** Returns the log position up to which the snapshot is complete (exclusive). */
    long endPosition() {
        return end().position();
    }

    StoredEnd end() {
        // Open only the last segment, because opening a segment checks all its pages.
        return segments.isEmpty() ? state().end() : open(segments.getLast()).end();
    }

    /** Returns the store time of the snapshot's last record, or empty if it has no record. */
    OptionalLong lastTimeMs() {
        return segments.reversed().stream()
                .mapToLong(segment -> open(segment).lastTimeMs())
                .filter(time -> time > 0)
                .findFirst();
    }

    /** Returns the part of the log that is complete, including any unapplied frames. */
    BackupLog log() {
        if (segments.isEmpty()) {
            return BackupLog.UNKNOWN;
        }
        ReadOnlySegment last = open(segments.getLast());
        long[] lastRecordMs = {Math.max(0, last.lastTimeMs())};
        LogTail.visitRecords(directory, record -> lastRecordMs[0] = record.storeTimeMs());
        List<Path> complete = SegmentRow.consecutive(segments);
        return new BackupLog(
                complete.isEmpty()
                        ? last.endPosition()
                        : SegmentRow.of(complete.getFirst()).basePosition(),
                lastRecordMs[0]);
    }

    /**
     * Visits the consecutive frames starting at an index, until the visitor returns false.
     *
     * @param position a log position that the first frame does not end before
     */
    void visit(long fromIndex, long position, Predicate<LogFrame> visitor) {
        for (Path segment : from(position, SegmentRow.consecutive(segments))) {
            if (!open(segment).visit(fromIndex, visitor)) {
                return;
            }
        }
    }

    /** Returns the frame with an index, which does not end before a position. */
    Optional<LogFrame> frame(long index, long position) {
        List<LogFrame> first = new ArrayList<>();
        visit(
                index,
                position,
                frame -> {
                    first.add(frame);
                    return false;
                });
        return first.stream().filter(frame -> frame.index() == index).findFirst();
    }

    /**
     * Verifies and visits the records of the segments that reach a position.
     *
     * @throws WaystationException if any data is missing or corrupt
     */
    void visitRecords(StateMeta state, long fromPosition, Consumer<BatchRecord> visitor) {
        long position = -1;
        for (Path path : from(fromPosition, segments)) {
            ReadOnlySegment segment = open(path);
            if (position >= 0 && segment.basePosition() != position) {
                throw damaged("between positions " + position + " and " + segment.basePosition());
            }
            segment.visitRecords(visitor);
            position = segment.endPosition();
        }
        if (position < state.end().position() && state.end().position() > state.trimmedPosition()) {
            throw damaged("from position " + position + " to " + state.end().position());
        }
    }

    /** Omits the segments that end before a position, which their names tell. */
    private static List<Path> from(long position, List<Path> segments) {
        int first = 0;
        while (first + 1 < segments.size()
                && SegmentRow.of(segments.get(first + 1)).basePosition() < position) {
            first++;
        }
        return segments.subList(first, segments.size());
    }

    /**
     * Reads and verifies all frames, all of which must be present.
     *
     * @return the number of messages that retention has not deleted
     * @throws WaystationException if any data is missing or corrupt
     */
    long countMessages() {
        return readState(this::countMessages);
    }

    private long countMessages(StateMeta state, StateTable table) {
        Map<Long, Long> firstOffsets = new HashMap<>();
        Function<Long, Long> lookUp =
                queue -> FirstOffsets.decode(table.get(FirstOffsets.key(queue)));
        long[] messages = {0};
        visitRecords(
                state,
                0,
                liveMessages(
                        state,
                        queue -> firstOffsets.computeIfAbsent(queue, lookUp),
                        _ -> messages[0]++));
        return messages[0];
    }

    /** Returns a visitor of records that passes on the messages that a state has not deleted. */
    static Consumer<BatchRecord> liveMessages(
            StateMeta state, LongUnaryOperator firstOffset, Consumer<BatchRecord.Entries> visitor) {
        return record -> {
            BatchRecord.Entries entry = record.entries();
            while (entry.next()) {
                if (entry.kind() == EntryKind.MESSAGE
                        && entry.position() >= state.trimmedPosition()
                        && MessageEntry.offset(entry)
                                >= firstOffset.applyAsLong(MessageEntry.queue(entry))) {
                    visitor.accept(entry);
                }
            }
        };
    }

    private WaystationException damaged(String where) {
        return new WaystationException(
                Category.ERROR, "A part of the log is missing in " + directory + ": " + where);
    }

    StateMeta state() {
        return readState((meta, _) -> meta);
    }

    /** Opens the state for the duration of a call. */
    <T> T readState(BiFunction<StateMeta, StateTable, T> reader) {
        loader.accept(directory.resolve("state"));
        StateEnvironment state = StateEnvironment.openForReading(directory.resolve("state"));
        try {
            return reader.apply(state.meta(), new LmdbStateTable(state));
        } finally {
            state.close();
        }
    }

    private ReadOnlySegment open(Path segment) {
        loader.accept(segment);
        try {
            return ReadOnlySegment.of(segment);
        } catch (LmdbException e) {
            throw new WaystationException(
                    Category.ERROR, segment + " cannot be opened: " + e.getMessage(), e);
        }
    }
}
