package io.waystation.management.recovery.backup.repository;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Deletes the directories that backups and restores leave behind. Stateless. */
public final class DirectoryTrees {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryTrees.class);

    private DirectoryTrees() {}

    /** Deletes a directory with its content, if it exists. */
    public static void delete(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return;
        }
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** Deletes a directory of temporary files, and only logs a failure. */
    public static void discard(Path directory) {
        try {
            delete(directory);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Cannot delete {}: {}", directory, e.toString());
        }
    }
}
