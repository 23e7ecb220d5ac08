package io.waystation.store.lmdb.env;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Directory operations for crash-safe storage. I/O errors are thrown as {@code FATAL} exceptions.
 */
public final class Directories {

    private Directories() {}

    /**
     * Creates a directory and its missing parents, and fsyncs all writable ancestors. The directory
     * is therefore durable even if another process has just created it.
     */
    public static void create(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException failed) {
            throw new WaystationException(
                    Category.FATAL, "Cannot create the directory " + directory, failed);
        }
        Path ancestor = directory.toAbsolutePath().getParent();
        while (ancestor != null && Files.isWritable(ancestor)) {
            fsync(ancestor);
            ancestor = ancestor.getParent();
        }
    }

    /** Fsyncs a file's content, or the creations, renames and deletions in a directory. */
    public static void fsync(Path path) {
        try {
            DurableFiles.fsync(path);
        } catch (IOException failed) {
            throw new WaystationException(Category.FATAL, "Cannot fsync " + path, failed);
        }
    }

    /** Returns the parent directory of a path, or the path itself if it is a root. */
    public static Path parent(Path path) {
        Path parent = path.toAbsolutePath().getParent();
        return parent == null ? path : parent;
    }

    /** Returns the path in a directory that has the prefix and the lowest unused number. */
    public static Path firstUnused(Path directory, String prefix) {
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> directory.resolve(prefix + number))
                .filter(path -> !Files.exists(path))
                .findFirst()
                .orElseThrow();
    }

    /** Deletes a directory recursively, if it exists. */
    public static void delete(Path directory) {
        try {
            for (Path file : list(directory)) {
                if (Files.isDirectory(file)) {
                    delete(file);
                } else {
                    Files.deleteIfExists(file);
                }
            }
            Files.deleteIfExists(directory);
        } catch (IOException failed) {
            throw new WaystationException(Category.FATAL, "Cannot delete " + directory, failed);
        }
    }

    /** Returns a directory's entries sorted by name, or an empty list if it does not exist. */
    public static List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return new ArrayList<>(files.sorted().toList());
        } catch (NoSuchFileException absent) {
            return new ArrayList<>();
        } catch (IOException failed) {
            throw new WaystationException(Category.FATAL, "Cannot list " + directory, failed);
        }
    }
}
