package io.waystation.broker.replica;

import io.waystation.broker.group.health.DiskUsage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Reads the total and usable space of the file system that contains a directory. Thread-safe. */
public final class DiskUsageReader implements Supplier<DiskUsage> {

    /**
     * Tests limit the space that counts as used, so that other files on the machine's disk cause
     * neither deletions nor alarms. The usable space is always the real one.
     */
    private static final long USED_BYTES_MAX =
            Long.getLong("waystation.disk.usedBytesMax", Long.MAX_VALUE);

    private final Path directory;

    /** Cached, because each look-up parses the mount table. The sizes are always read anew. */
    private volatile @Nullable FileStore cached;

    public DiskUsageReader(Path directory) {
        this.directory = directory;
    }

    /** Returns the current usage, or {@link DiskUsage#UNLIMITED} if it cannot be read. */
    @Override
    public DiskUsage get() {
        try {
            FileStore disk = cached;
            if (disk == null) {
                disk = Files.getFileStore(directory);
                cached = disk;
            }
            long size = disk.getTotalSpace();
            long unallocated = Math.max(disk.getUnallocatedSpace(), size - USED_BYTES_MAX);
            return DiskUsage.of(size, unallocated, disk.getUsableSpace());
        } catch (IOException e) {
            // The store reports a disk error itself once it can no longer write.
            cached = null;
            return DiskUsage.UNLIMITED;
        }
    }
}
