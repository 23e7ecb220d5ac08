package io.waystation.store.lmdb.segment;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.env.StoreHealth;

import org.jspecify.annotations.Nullable;
import org.lmdbjava.LmdbException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The directory of a store's segments, which a crash can leave out of step with the state's segment
 * list. Not thread-safe.
 */
final class SegmentDirectory {
    private static final Logger log = LoggerFactory.getLogger(SegmentDirectory.class);

    /**
     * The maximum size of a data file whose creation was interrupted by a crash. A larger file that
     * cannot be opened is reported as damaged. The value is twice LMDB's largest page size.
     */
    private static final long UNFINISHED_BYTES_MAX = 64 << 10;

    private final Path directory;
    private final long mapBytes;
    private final StoreHealth health;

    SegmentDirectory(Path directory, long mapBytes, StoreHealth health) {
        this.directory = directory;
        this.mapBytes = mapBytes;
        this.health = health;
    }

    /** Returns the listed segments and the later ones, oldest first, and deletes all others. */
    List<Segment> recover(List<SegmentRow> rows) {
        Directories.create(directory);
        List<Segment> found = new ArrayList<>();
        for (SegmentRow row : rows) {
            found.add(segment(row));
        }
        adoptUnlisted(found);
        deleteUnlisted(found);
        return found;
    }

    Segment segment(SegmentRow row) {
        return segment(row, health);
    }

    private Segment segment(SegmentRow row, StoreHealth owner) {
        return new Segment(directory, row, mapBytes, owner);
    }

    /**
     * Adds the segments that exist on disk but are missing from the state's segment list. This
     * happens after a crash between a segment's first commit and the following commit of the state.
     */
    private void adoptUnlisted(List<Segment> found) {
        long lastListedBase = found.isEmpty() ? -1 : found.getLast().basePosition();
        for (Path path : Directories.list(directory)) {
            long base = basePosition(path);
            if (base <= lastListedBase) {
                continue;
            }
            if (SegmentRow.of(path).isSparse()) {
                throw health.damaged("The state is missing or older than segment " + path);
            }
            SegmentMeta meta = tryOpen(segment(new SegmentRow(base, 0, 0), StoreHealth.ofCopy()));
            if (meta == null && basePosition(Directories.list(directory).getLast()) > base) {
                throw health.damaged("Segment " + path + " is empty, but later segments exist");
            } else if (meta == null) {
                log.info("Removing {}: it was being created when the node stopped", path);
                Directories.delete(path);
            } else {
                Segment adopted =
                        segment(
                                new SegmentRow(
                                        meta.basePosition(),
                                        meta.firstIndex(),
                                        meta.firstTimeMs()));
                found.add(adopted);
                fsyncDirectories(adopted);
            }
        }
    }

    private static @Nullable SegmentMeta tryOpen(Segment segment) {
        try {
            return segment.openForWriting();
        } catch (LmdbException | StoreDamagedException unfinished) {
            if (segment.bytesOnDisk() > UNFINISHED_BYTES_MAX) {
                throw new StoreDamagedException(
                        Category.FATAL,
                        "Segment " + segment + " cannot be opened: " + unfinished.getMessage());
            }
            log.info("{} cannot be opened: {}", segment, unfinished.getMessage());
            return null;
        } finally {
            segment.close();
        }
    }

    /**
     * Deletes the segment directories that are not in the segment list. They remain if the process
     * crashed between dropping a segment and deleting its files, or during a rewrite.
     */
    void deleteUnlisted(List<Segment> found) {
        if (found.stream().anyMatch(segment -> segment.bytesOnDisk() == 0)) {
            // The list may be outdated, and an unlisted rewrite the only copy of the missing data.
            return;
        }
        Set<Path> listed = found.stream().map(Segment::directory).collect(Collectors.toSet());
        for (Path path : Directories.list(directory)) {
            if (!listed.contains(path)) {
                Directories.delete(path);
            }
        }
    }

    /**
     * Parses a segment's base position from its directory name, or returns -1 if the name is not a
     * segment's.
     */
    private static long basePosition(Path path) {
        return SegmentRow.of(path).basePosition();
    }

    /**
     * Fsyncs a segment's directory and its parent, so that the state never lists a segment that a
     * power failure could remove.
     */
    void fsyncDirectories(Segment segment) {
        Directories.fsync(segment.directory());
        Directories.fsync(directory);
    }
}
