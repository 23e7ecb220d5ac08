package io.waystation.store.lmdb.backup;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The manifest in a backup's folder: whole, or not there. */
final class ManifestFile {
    private static final int BYTES_MAX = 64 << 20;

    private ManifestFile() {}

    static void write(Path folder, Manifest manifest) throws IOException {
        DurableFiles.replace(folder.resolve(Manifest.FILE_NAME), manifest.text(), OwnerOnly.FILE);
    }

    static boolean isIn(Path folder) {
        return Files.isRegularFile(folder.resolve(Manifest.FILE_NAME));
    }

    /**
     * @throws WaystationException ({@code ERROR}) when there is none, or a damaged one
     */
    static Manifest read(Path folder) {
        Path file = folder.resolve(Manifest.FILE_NAME);
        if (!isIn(folder)) {
            throw new WaystationException(
                    Category.ERROR,
                    folder + " holds no complete backup: the manifest " + file + " is missing");
        }
        try {
            if (Files.size(file) > BYTES_MAX) {
                throw new IOException("it is too large");
            }
            // A damaged byte must reach the checksum, not stop the reading.
            return Manifest.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        } catch (IOException | WaystationException e) {
            throw new WaystationException(
                    Category.ERROR, "The manifest " + file + " cannot be used: " + e.getMessage());
        }
    }
}
