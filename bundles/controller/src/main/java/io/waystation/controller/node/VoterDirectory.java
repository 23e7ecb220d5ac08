package io.waystation.controller.node;

import io.waystation.controller.schema.DatabaseDamage;
import io.waystation.internal.cluster.NewerFormatException;
import io.waystation.internal.file.DurableFiles;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The layout of {@code data/controller}, and the operations that replace it. Methods block on disk
 * I/O.
 */
record VoterDirectory(Path path) {
    /**
     * The maximum number of old directories that {@link #setAside} keeps for each cause. Older ones
     * can be deleted because they contain no client messages.
     */
    private static final int KEPT_MAX = 10;

    /**
     * The free disk space below which a voter failure is attributed to a full disk rather than to
     * damaged files.
     */
    private static final long FREE_BYTES_MIN = 64 << 20;

    Path raft() {
        return path.resolve("raft");
    }

    Path database() {
        return path.resolve("controller.mv.db");
    }

    LeaseExtensionFile leaseExtension() {
        return new LeaseExtensionFile(path.resolve("lease-extension"));
    }

    boolean hasDatabase() {
        return database().toFile().length() > 0;
    }

    /**
     * Returns the marker file that exists once the voter's state was found to differ from that of a
     * majority.
     */
    Path divergedMarker() {
        return path.resolve("diverged");
    }

    /**
     * Returns the path of a marker file. {@code cluster recover} creates the file, and it exists
     * until the next start has created the new Raft group.
     */
    Path recoveredMarker() {
        return path.resolve("recovered");
    }

    /**
     * Returns whether a failure to open or run the voter indicates damaged files, which a rebuild
     * would fix.
     */
    boolean isDamage(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof VoterDamagedException) {
                return true;
            }
            if (cause instanceof SQLException sql) {
                return DatabaseDamage.isCauseOf(sql) && hasFreeSpace();
            }
            if ((cause instanceof FileSystemException && !(cause instanceof NoSuchFileException))
                    || cause instanceof NewerFormatException) {
                return false;
            }
        }
        return hasFreeSpace();
    }

    private boolean hasFreeSpace() {
        return path.toFile().getUsableSpace() >= FREE_BYTES_MIN;
    }

    /**
     * Renames the voter's directory to {@code controller.CAUSE-N}, and returns the new path. The
     * voter's files must be closed.
     */
    Path setAside(String cause) throws IOException {
        String prefix = path.getFileName() + "." + cause + "-";
        int number;
        try (Stream<Path> siblings = Files.list(path.resolveSibling("."))) {
            number =
                    1
                            + siblings.map(sibling -> sibling.getFileName().toString())
                                    .filter(name -> name.startsWith(prefix))
                                    .map(name -> name.substring(prefix.length()))
                                    .filter(suffix -> suffix.matches("[0-9]{1,9}"))
                                    .mapToInt(Integer::parseInt)
                                    .max()
                                    .orElse(0);
        }
        delete(path.resolveSibling(prefix + (number - KEPT_MAX)));
        Path kept = path.resolveSibling(prefix + number);
        DurableFiles.move(path, kept);
        return kept;
    }

    /** Deletes a directory with its content, if it exists. */
    static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> all = Files.walk(directory)) {
                for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(each);
                }
            }
        }
    }
}
