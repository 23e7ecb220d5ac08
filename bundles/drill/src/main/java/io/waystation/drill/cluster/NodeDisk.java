package io.waystation.drill.cluster;

import io.waystation.internal.file.DurableFiles;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The data directory of a local node, with operations that inject disk faults. The node must be
 * stopped while its disk is changed, and stopped or paused while it is copied. Every method throws
 * {@link ClusterException} if a file operation fails. Not thread-safe.
 */
public final class NodeDisk {
    private static final int SEARCHED_BYTES_MAX = 16 << 20;

    private final Path data;
    private final Path snapshot;

    /**
     * Creates a handle for a node's data directory.
     *
     * @param home the home directory of a node of a {@link LocalCluster}
     */
    public NodeDisk(Path home) {
        data = home.resolve("data");
        snapshot = home.resolve("data.snapshot");
    }

    /** Saves a snapshot of the data directory next to it, replacing any earlier snapshot. */
    public void takeSnapshot() {
        try {
            delete(snapshot);
            copy(data, snapshot);
        } catch (IOException e) {
            throw failed("copy", e);
        }
    }

    /**
     * Replaces the data directory with the snapshot of {@code source}, which may be this disk. The
     * snapshot is moved, so it can be used only once.
     */
    public void replaceWithSnapshotOf(NodeDisk source) {
        try {
            delete(data);
            DurableFiles.move(source.snapshot, data);
        } catch (IOException e) {
            throw failed("replace", e);
        }
    }

    /** Deletes all data. */
    public void empty() {
        try {
            delete(data);
        } catch (IOException e) {
            throw failed("empty", e);
        }
    }

    /**
     * Corrupts the node's broker group files. Searches the first 16 MiB of each file for the given
     * text, and flips one bit in every file that contains it.
     *
     * @return the damaged files
     */
    public List<Path> damage(String text) {
        try {
            Stream.Builder<Path> damaged = Stream.builder();
            for (Path file : list(data.resolve("groups"))) {
                if (Files.isRegularFile(file) && flipBit(file, text)) {
                    damaged.add(data.relativize(file));
                }
            }
            return damaged.build().toList();
        } catch (IOException e) {
            throw failed("damage", e);
        }
    }

    private static boolean flipBit(Path path, String text) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            byte[] bytes = new byte[(int) Math.min(file.length(), SEARCHED_BYTES_MAX)];
            file.readFully(bytes);
            int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
            if (at >= 0) {
                file.seek(at);
                file.write(bytes[at] ^ 1);
            }
            return at >= 0;
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path path : list(from)) {
            Files.copy(path, to.resolve(from.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    private static void delete(Path directory) throws IOException {
        for (Path path : list(directory).reversed()) {
            Files.delete(path);
        }
    }

    /** Lists a directory recursively. Each directory precedes its content. */
    private static List<Path> list(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.sorted(Comparator.naturalOrder()).toList();
        }
    }

    private ClusterException failed(String action, IOException cause) {
        return new ClusterException("Failed to " + action + " " + data + ": " + cause, cause);
    }
}
