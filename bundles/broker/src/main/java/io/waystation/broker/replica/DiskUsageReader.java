package io.waystation.broker.replica;

import io.waystation.broker.group.health.DiskUsage;
import io.waystation.launcherapi.Machine;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Reads the total and usable space of the file system that contains a directory. Thread-safe. */
public final class DiskUsageReader implements Supplier<DiskUsage> {

    private final Machine machine;
    private final Path directory;

    /** Cached, because each look-up parses the mount table. The sizes are always read anew. */
    private volatile @Nullable FileStore cached;

    public DiskUsageReader(Machine machine, Path directory) {
        this.machine = machine;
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
            return DiskUsage.of(size, size - machine.usedBytes(disk), disk.getUsableSpace());
        } catch (IOException e) {
            // The store reports a disk error itself once it can no longer write.
            cached = null;
            return DiskUsage.UNLIMITED;
        }
    }
}
