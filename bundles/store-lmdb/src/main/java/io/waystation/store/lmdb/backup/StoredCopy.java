package io.waystation.store.lmdb.backup;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.env.Folders;
import io.waystation.store.lmdb.segment.SegmentCheck;
import io.waystation.store.lmdb.segment.StoredEnd;
import io.waystation.store.lmdb.state.StateEnvironment;
import io.waystation.store.lmdb.state.StateMeta;

import org.lmdbjava.LmdbException;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** A snapshot of a store, read without being opened for use: no byte of it changes. */
final class StoredCopy {
    private final Path folder;

    StoredCopy(Path folder) {
        this.folder = folder;
    }

    /** Everything before it is in the copy. */
    long endPosition() {
        return end().position();
    }

    StoredEnd end() {
        // Opening a segment checks its pages, so the others are left alone.
        List<Path> segments = Folders.list(folder.resolve("segments"));
        return segments.isEmpty() ? state().end() : SegmentCheck.of(segments.getLast()).end();
    }

    /** Returns the store time of the last record, if the copy holds a record. */
    OptionalLong lastTimeMs() {
        return segments().stream()
                .mapToLong(SegmentCheck::lastTimeMs)
                .filter(time -> time > 0)
                .max();
    }

    /** Visits the frames from an index on, until the visitor returns false. */
    void visit(long fromIndex, Predicate<LogFrame> visitor) {
        for (SegmentCheck segment : segments()) {
            if (!segment.visit(fromIndex, visitor)) {
                return;
            }
        }
    }

    Optional<LogFrame> frame(long index) {
        List<LogFrame> first = new ArrayList<>();
        visit(
                index,
                frame -> {
                    first.add(frame);
                    return false;
                });
        return first.stream().filter(frame -> frame.index() == index).findFirst();
    }

    /**
     * Reads all of it.
     *
     * @return how many messages it holds that were not trimmed
     * @throws WaystationException when anything is missing or not what was written
     */
    long countMessages() {
        StateMeta state = state();
        long messages = 0;
        long position = -1;
        for (SegmentCheck segment : segments()) {
            if (position >= 0 && segment.basePosition() != position) {
                throw damaged("between positions " + position + " and " + segment.basePosition());
            }
            messages += segment.countMessages(state.trimmedPosition());
            position = segment.endPosition();
        }
        if (position < state.end().position() && state.end().position() > state.trimmedPosition()) {
            throw damaged("from position " + position + " to " + state.end().position());
        }
        return messages;
    }

    private WaystationException damaged(String where) {
        return new WaystationException(
                Category.ERROR, "A part of the log is missing in " + folder + ": " + where);
    }

    private StateMeta state() {
        StateEnvironment state = StateEnvironment.openForReading(folder.resolve("state"));
        try {
            return state.meta();
        } finally {
            state.close();
        }
    }

    private List<SegmentCheck> segments() {
        List<SegmentCheck> segments = new ArrayList<>();
        for (Path segment : Folders.list(folder.resolve("segments"))) {
            try {
                segments.add(SegmentCheck.of(segment));
            } catch (LmdbException e) {
                throw new WaystationException(
                        Category.ERROR, segment + " cannot be opened: " + e.getMessage(), e);
            }
        }
        return segments;
    }
}
