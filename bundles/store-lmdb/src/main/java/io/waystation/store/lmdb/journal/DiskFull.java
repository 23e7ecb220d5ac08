package io.waystation.store.lmdb.journal;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Detects and reports a full disk. The error is retriable: nothing was changed, and the operation
 * succeeds once there is space.
 */
final class DiskFull {
    private DiskFull() {}

    /**
     * Returns whether an exception means that the disk is full. Java exposes this only through the
     * operating system's message.
     */
    static boolean isCauseOf(IOException error) {
        String message = String.valueOf(error.getMessage()).toLowerCase(Locale.ROOT);
        return message.contains("no space left") || message.contains("quota exceeded");
    }

    static WaystationException error(Path directory, IOException cause) {
        return new WaystationException(
                Category.RETRY, "Disk full: " + directory + ": " + cause.getMessage(), cause);
    }
}
