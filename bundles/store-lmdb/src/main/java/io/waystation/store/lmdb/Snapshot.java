package io.waystation.store.lmdb;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;
import io.waystation.store.lmdb.env.Folders;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.state.StateEnvironment;

import org.lmdbjava.LmdbException;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Copies a store while it is written: sealed segments are linked, the state and the segments that
 * are written are copied by LMDB, each as of one moment. The state comes first: segments ahead of
 * it are what a crash can leave, too, and hold the frames that are to be applied to it.
 */
final class Snapshot {
    private static final String NEW_SUFFIX = ".new";

    /** Tells that a store is a copy that was never opened: it has no journal yet. */
    private static final String MARK = "snapshot";

    private final Segments segments;
    private final StateEnvironment state;
    private final Upkeep upkeep;

    Snapshot(Segments segments, StateEnvironment state, Upkeep upkeep) {
        this.segments = segments;
        this.state = state;
        this.upkeep = upkeep;
    }

    void writeTo(Path target) {
        upkeep.alone(
                () -> {
                    try {
                        write(target);
                    } catch (IOException | LmdbException failed) {
                        throw new WaystationException(
                                Category.ERROR, "Cannot write the snapshot " + target, failed);
                    }
                });
    }

    /** Made aside and renamed: a folder of this name is whole. */
    private void write(Path target) throws IOException {
        if (Files.exists(target)) {
            throw new FileAlreadyExistsException(target.toString());
        }
        Path aside = aside(target);
        Folders.delete(aside);
        Folders.make(aside);
        // What the copy of the state knows of may be dropped from the list before it is copied: its
        // files stay until this has ended.
        state.copyTo(aside.resolve("state"));
        segments.copyTo(aside.resolve("segments"));
        Files.createFile(aside.resolve(MARK));
        Folders.force(aside);
        DurableFiles.move(aside, target);
    }

    private static Path aside(Path target) {
        return target.resolveSibling(target.getFileName() + NEW_SUFFIX);
    }

    /** Removes one that is not wanted any more, or what a crash has left of it. */
    static void remove(Path target) {
        Folders.delete(aside(target));
        Folders.delete(target);
    }

    /** Whether a folder holds a copy that was never opened. */
    static boolean isIn(Path folder) {
        return Files.exists(folder.resolve(MARK));
    }

    /** The store has a journal of its own from now on. */
    static void opened(Path folder) {
        try {
            if (Files.deleteIfExists(folder.resolve(MARK))) {
                Folders.force(folder);
            }
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.FATAL, "Cannot delete " + folder.resolve(MARK), failed);
        }
    }
}
