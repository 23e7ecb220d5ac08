package io.waystation.store.lmdb.journal;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.file.Path;

/** The errors of a journal that cannot be trusted. */
final class Damage {
    private static final String WHAT_TO_DO =
            " Nothing was changed. Check the disk, keep a copy of the directory, and rebuild this"
                    + " replica from a snapshot or from another replica.";

    private Damage() {}

    static WaystationException in(Path file, String what) {
        return new WaystationException(
                Category.FATAL, "Journal damaged: " + file + ": " + what + "." + WHAT_TO_DO);
    }

    static WaystationException at(Path file, long offset, long index, String what) {
        return in(file, "offset " + offset + ", index " + index + ": " + what);
    }

    static WaystationException failed(String doing, Path file, IOException cause) {
        return new WaystationException(
                Category.FATAL,
                "Journal: " + doing + " " + file + " failed: " + cause.getMessage(),
                cause);
    }
}
