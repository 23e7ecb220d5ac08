package io.waystation.store.lmdb.journal;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.store.StoreDamagedException;

import java.io.IOException;
import java.nio.file.Path;

/** The errors of a journal that cannot be trusted. */
final class Damage {
    private Damage() {}

    static WaystationException in(Path file, String what) {
        return new StoreDamagedException(Category.FATAL, "Journal damaged: " + file + ": " + what);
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
