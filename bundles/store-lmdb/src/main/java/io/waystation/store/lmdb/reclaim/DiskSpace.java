package io.waystation.store.lmdb.reclaim;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.File;
import java.nio.file.Path;

/** The free space of the file system that holds the segments. Thread-safe. */
record DiskSpace(Path directory) {
    /** The share of free space below which the broker raises its alarm. */
    private static final double TIGHT = 0.2;

    boolean isTight() {
        // Like df, ignore the blocks that are reserved for others.
        File disk = directory.toFile();
        long free = freeBytes();
        return free < TIGHT * (disk.getTotalSpace() - disk.getFreeSpace() + free);
    }

    /** Returns whether the disk is tight and has less than the given space free. */
    boolean lacks(long bytes) {
        return freeBytes() < bytes && isTight();
    }

    /** Fails with {@code RETRY} unless the given space is free. */
    void require(long bytes) {
        if (freeBytes() < bytes) {
            throw new WaystationException(
                    Category.RETRY,
                    "it needs " + Math.ceilDiv(bytes, 1 << 20) + " MiB of free disk space");
        }
    }

    private long freeBytes() {
        return directory.toFile().getUsableSpace();
    }
}
