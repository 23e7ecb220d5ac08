package io.waystation.store.lmdb.backup;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads and writes the manifest file in a backup's directory. It is written atomically. */
final class ManifestFile {
    private static final int BYTES_MAX = 64 << 20;

    private ManifestFile() {}

    static void write(Path directory, Manifest manifest) throws IOException {
        DurableFiles.replace(
                directory.resolve(Manifest.FILE_NAME), manifest.text(), OwnerOnly.FILE);
    }

    static boolean isIn(Path directory) {
        return Files.isRegularFile(directory.resolve(Manifest.FILE_NAME));
    }

    /**
     * Reads the manifest in a directory.
     *
     * @throws WaystationException ({@code ERROR}) if it is missing or damaged
     */
    static Manifest read(Path directory) {
        Path file = directory.resolve(Manifest.FILE_NAME);
        if (!isIn(directory)) {
            throw new WaystationException(Category.ERROR, missing(directory, file));
        }
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new IOException("it is too large");
            }
            // Decode leniently, so that a corrupt byte causes a checksum error rather than a
            // decoding error.
            return Manifest.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        } catch (IOException | WaystationException e) {
            throw new WaystationException(
                    Category.ERROR, "The manifest " + file + " cannot be used: " + e.getMessage());
        }
    }

    static Text missing(Path directory, Object manifest) {
        return Text.of(
                        "BACKUP_MANIFEST_MISSING",
                        "{0} holds no complete backup: the manifest {1} is missing",
                        directory,
                        manifest)
                .at("folder");
    }
}
