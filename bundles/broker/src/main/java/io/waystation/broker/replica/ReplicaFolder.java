package io.waystation.broker.replica;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;
import io.waystation.spi.mastership.ReplicaIdentity;
import io.waystation.spi.store.StoreDamagedException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Knows a replica by the folder of its data: {@code replica-id} is made with the folder, {@code
 * stopped} is there while a clean stop was the last that happened. Open in one process at a time,
 * as its store is.
 */
public final class ReplicaFolder {
    private static final String ID = "replica-id";
    private static final String STOPPED = "stopped";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Path DISKS = Path.of("/dev/disk/by-uuid");
    private static final int ID_BYTES_MAX = 200;

    private final Path folder;
    private final ReplicaIdentity identity;

    /**
     * Begins a life of the replica; durable on return.
     *
     * @param folder of its store, which is open
     * @param forcesToDevice whether what the store calls durable survives a power cut
     * @throws WaystationException ({@code FATAL}) when it cannot be read or written
     */
    public ReplicaFolder(Path folder, boolean forcesToDevice) {
        this.folder = folder;
        try {
            Path marker = folder.resolve(STOPPED);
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

    /** The store is closed, and all of it is durable. */
    public void stoppedCleanly() {
        try {
            DurableFiles.replace(folder.resolve(STOPPED), file -> {});
        } catch (IOException e) {
            throw failed("the clean-shutdown marker", e);
        }
    }

    private String replicaId() throws IOException {
        Path path = folder.resolve(ID);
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
     * What is the same after a restart of the machine and another when the disk is: the file
     * system's UUID, or where there is none the name of what is mounted.
     */
    private String diskId() throws IOException {
        FileStore disk = Files.getFileStore(folder);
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

    /** Where the system does not tell it, each start counts as one after a power cut. */
    private static String bootId() throws IOException {
        return Files.isReadable(BOOT_ID)
                ? Files.readString(BOOT_ID).strip()
                : UUID.randomUUID().toString();
    }

    private WaystationException failed(String what, IOException e) {
        return new WaystationException(
                Category.FATAL, "In " + folder + " " + what + " failed: " + e, e);
    }
}
