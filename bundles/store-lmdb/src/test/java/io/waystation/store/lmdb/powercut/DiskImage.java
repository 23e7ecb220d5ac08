package io.waystation.store.lmdb.powercut;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * The content of a disk at one point in time.
 *
 * @param files the content of each file by path, which must not be modified
 * @param directories the directories, including empty ones; the ancestors of a file need not be
 *     listed
 */
public record DiskImage(Map<Path, byte[]> files, Set<Path> directories) {

    public static final DiskImage EMPTY = new DiskImage(Map.of());

    /** Creates an image without empty directories. */
    public DiskImage(Map<Path, byte[]> files) {
        this(files, Set.of());
    }

    /**
     * Writes the files and directories below {@code from} to a real directory.
     *
     * @param to the target directory, which is created with its parents if necessary
     */
    public void writeTo(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (Path directory : directories) {
            if (directory.startsWith(from)) {
                Files.createDirectories(to.resolve(from.relativize(directory).toString()));
            }
        }
        for (var file : files.entrySet()) {
            if (file.getKey().startsWith(from)) {
                Path target = to.resolve(from.relativize(file.getKey()).toString());
                Files.createDirectories(target.resolveSibling("."));
                Files.write(target, file.getValue());
            }
        }
    }
}
