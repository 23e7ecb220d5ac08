package io.waystation.store.lmdb.backup;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * A file listed in a backup's manifest.
 *
 * @param path the path relative to the backup's directory, separated by {@code /}
 * @param sha256 the file's SHA-256 hash in hexadecimal
 */
record BackupFile(String path, long bytes, String sha256) {
    /** Returns the file's place in a directory, which it must not leave. */
    Path in(Path directory) {
        Path file = directory.resolve(path).normalize();
        if (!file.startsWith(directory.normalize())) {
            throw new WaystationException(Category.ERROR, "Invalid backup file name " + path);
        }
        return file;
    }

    /**
     * Verifies the file in a directory, and returns what is wrong with it.
     *
     * @param progress receives the length of each chunk that is read
     */
    Optional<String> problem(Path directory, IntConsumer progress) throws IOException {
        Path file = in(directory);
        if (!Files.isRegularFile(file)) {
            return Optional.of(file + " is missing");
        }
        return Files.size(file) == bytes && HashedCopy.sha256(file, progress).equals(sha256)
                ? Optional.empty()
                : Optional.of(file + " is corrupt: its checksum differs");
    }
}
