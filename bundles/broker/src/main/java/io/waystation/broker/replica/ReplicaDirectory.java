package io.waystation.broker.replica;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Maintains a replica's identity in its data directory. The file {@code replica-id} is created with
 * the directory, and the file {@code stopped} exists only after a clean shutdown. Like the store,
 * the directory is used by one process at a time.
 */
public final class ReplicaDirectory {
    private static final String ID = "replica-id";
    private static final String STOPPED = "stopped";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Path DISKS = Path.of("/dev/disk/by-uuid");
    private static final int ID_BYTES_MAX = 200;

    private final Path directory;
    private final ReplicaIdentity identity;

    /**
     * Loads or creates the replica's identity when the replica starts, and durably removes the
     * clean-shutdown marker.
     *
     * @param directory the directory of the open store
     * @param forcesToDevice whether data that the store reports as durable survives a power failure
     * @throws WaystationException ({@code FATAL}) if the files cannot be read or written
     */
    public ReplicaDirectory(Path directory, boolean forcesToDevice) {
        this.directory = directory;
        try {
            Path marker = directory.resolve(STOPPED);
            boolean stoppedCleanly = Files.exists(marker);
            identity =
                    new ReplicaIdentity(
                            replicaId(), diskId(), bootId(), stoppedCleanly, forcesToDevice);
            DurableFiles.delete(marker);
        } catch (IOException e) {
            throw failed("the replica's identity", e);
        }
    }

    public ReplicaIdentity identity() {
        return identity;
    }

    /** Writes the clean-shutdown marker. Call only after the store is closed and durable. */
    public void stoppedCleanly() {
        try {
            DurableFiles.replace(directory.resolve(STOPPED), file -> {});
        } catch (IOException e) {
            throw failed("the clean-shutdown marker", e);
        }
    }

    private String replicaId() throws IOException {
        Path path = directory.resolve(ID);
        if (!Files.exists(path)) {
            byte[] id = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
            DurableFiles.replace(path, id);
        }
        String id = Files.readString(path, StandardCharsets.ISO_8859_1);
        if (id.isBlank() || id.length() > ID_BYTES_MAX) {
            throw new StoreDamagedException(
                    Category.FATAL, path + " does not hold the id of a replica");
        }
        return id;
    }

    /**
     * Returns an id that is stable across reboots and changes with the disk: the file system's UUID
     * or, if there is none, the type and name of the mount.
     */
    private String diskId() throws IOException {
        FileStore disk = Files.getFileStore(directory);
        Path device = Path.of(disk.name());
        if (device.isAbsolute() && Files.exists(device) && Files.isDirectory(DISKS)) {
            Path target = device.toRealPath();
            try (Stream<Path> uuids = Files.list(DISKS)) {
                for (Path uuid : (Iterable<Path>) uuids.sorted()::iterator) {
                    if (target.equals(uuid.toRealPath())) {
                        return uuid.getFileName().toString();
                    }
                }
            }
        }
        return disk.type() + ":" + disk.name();
    }

    /**
     * Returns the kernel's boot id. If it is unavailable, returns a random id, so that every start
     * is treated as following a power failure.
     */
    private static String bootId() throws IOException {
        return Files.isReadable(BOOT_ID)
                ? Files.readString(BOOT_ID).strip()
                : UUID.randomUUID().toString();
    }

    private WaystationException failed(String subject, IOException e) {
        return new WaystationException(
                Category.FATAL, "In " + directory + " " + subject + " failed: " + e, e);
    }
}
