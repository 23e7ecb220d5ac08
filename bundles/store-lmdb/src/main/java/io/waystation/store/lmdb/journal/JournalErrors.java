package io.waystation.store.lmdb.journal;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.file.Path;

/** Creates the fatal exceptions for a damaged journal and for failed journal I/O. */
final class JournalErrors {
    private JournalErrors() {}

    static WaystationException damaged(Path file, String problem) {
        return new StoreDamagedException(
                Category.FATAL, "Journal damaged: " + file + ": " + problem);
    }

    static WaystationException damagedAt(Path file, long offset, long index, String problem) {
        return damaged(file, "offset " + offset + ", index " + index + ": " + problem);
    }

    static WaystationException failed(String operation, Path file, IOException cause) {
        return new WaystationException(
                Category.FATAL,
                "Journal: " + operation + " " + file + " failed: " + cause.getMessage(),
                cause);
    }
}
