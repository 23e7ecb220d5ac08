package io.waystation.store.lmdb.env;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Folders as a crash leaves them. */
public final class Folders {

    private Folders() {}

    /**
     * Makes a folder with its parents where they do not exist, durably: also what somebody else
     * made just before.
     */
    public static void make(Path folder) {
        try {
            Files.createDirectories(folder);
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.FATAL, "Cannot create the directory " + folder, failed);
        }
        Path above = folder.toAbsolutePath().getParent();
        while (above != null && Files.isWritable(above)) {
            force(above);
            above = above.getParent();
        }
    }

    /**
     * Makes durable that a file or folder was made in, renamed in or removed from a folder, or,
     * given a file, its bytes.
     */
    public static void force(Path path) {
        try {
            DurableFiles.fsync(path);
        } catch (IOException failed) {
            throw new WaystationException(Category.FATAL, "Cannot fsync " + path, failed);
        }
    }

    /** The folder that holds a file or folder. */
    public static Path parent(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        return parent == null ? path : parent;
    }

    /** Removes a folder of files, if it is there. */
    public static void delete(Path folder) {
        try {
            for (Path file : list(folder)) {
                if (Files.isDirectory(file)) {
                    delete(file);
                } else {
                    Files.deleteIfExists(file);
                }
            }
            Files.deleteIfExists(folder);
        } catch (IOException failed) {
            throw new WaystationException(Category.FATAL, "Cannot delete " + folder, failed);
        }
    }

    /** What a folder holds, by name; nothing when it is not there. */
    public static List<Path> list(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return new ArrayList<>(files.sorted().toList());
        } catch (NoSuchFileException notThere) {
            return new ArrayList<>();
        } catch (IOException failed) {
            throw new WaystationException(Category.FATAL, "Cannot list " + folder, failed);
        }
    }
}
