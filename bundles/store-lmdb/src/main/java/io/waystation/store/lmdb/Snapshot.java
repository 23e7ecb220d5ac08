package io.waystation.store.lmdb;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.state.StateEnvironment;

import org.lmdbjava.LmdbException;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Copies a store while it is being written. Sealed segments are hard-linked, and LMDB makes a
 * point-in-time copy of the key-value state and of each unsealed segment. The state is copied
 * first, so the segments may be ahead of it, as they can be after a crash. Frames that the state
 * does not reflect yet are applied when the copy is opened.
 */
final class Snapshot {
    private static final String NEW_SUFFIX = ".new";

    /**
     * The marker file of a snapshot that has never been opened and therefore has no journal yet.
     */
    private static final String MARKER_FILE = "snapshot";

    private final Segments segments;
    private final StateEnvironment state;
    private final SegmentMaintenance maintenance;

    Snapshot(Segments segments, StateEnvironment state, SegmentMaintenance maintenance) {
        this.segments = segments;
        this.state = state;
        this.maintenance = maintenance;
    }

    void writeTo(Path target) {
        maintenance.runExclusively(() -> {
            try {
                write(target);
            } catch (IOException | LmdbException failed) {
                throw new WaystationException(
                        Category.ERROR, "Cannot write the snapshot " + target, failed);
            }
        });
    }

    /**
     * Writes the snapshot to a temporary directory and renames it, so that the target is either
     * absent or complete.
     */
    private void write(Path target) throws IOException {
        if (Files.exists(target)) {
            throw new FileAlreadyExistsException(target.toString());
        }
        Path temporary = temporaryPath(target);
        Directories.delete(temporary);
        Directories.create(temporary);
        // The copied state may list a segment that retention drops before the segments are copied.
        // That segment is still copied, because its files are not deleted until the snapshot is
        // complete.
        state.copyTo(temporary.resolve("state"));
        segments.copyTo(temporary.resolve("segments"));
        Files.createFile(temporary.resolve(MARKER_FILE));
        Directories.fsync(temporary);
        DurableFiles.move(temporary, target);
    }

    private static Path temporaryPath(Path target) {
        return target.resolveSibling(target.getFileName() + NEW_SUFFIX);
    }

    /** Deletes a snapshot, including any temporary directory that a crash left behind. */
    static void remove(Path target) {
        Directories.delete(temporaryPath(target));
        Directories.delete(target);
    }

    /** Returns whether a directory contains a snapshot that has never been opened. */
    static boolean isIn(Path directory) {
        return Files.exists(directory.resolve(MARKER_FILE));
    }

    /** Removes the snapshot marker once the store has its own journal. */
    static void clearMarker(Path directory) {
        try {
            if (Files.deleteIfExists(directory.resolve(MARKER_FILE))) {
                Directories.fsync(directory);
            }
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.FATAL, "Cannot delete " + directory.resolve(MARKER_FILE), failed);
        }
    }
}
