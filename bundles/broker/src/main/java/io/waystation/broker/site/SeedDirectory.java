package io.waystation.broker.site;

import io.waystation.broker.replica.QuarantineDirectory;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.site.MirrorSeed;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogMeta;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The directory {@code GROUP.dr} next to a replica's store, used to initialize a disaster-recovery
 * mirror from a snapshot. It holds the incoming and outgoing snapshots, the files that the incoming
 * one may reuse, the old store while it is being replaced, and the file {@code seed}, which records
 * the progress of the replacement.
 */
final class SeedDirectory {
    private static final String VERSION = "1";
    private static final int FIELDS = 5;

    /**
     * The files that are moved from the old store to the new one, so that the controller still
     * recognizes the replica and the quarantine is preserved.
     */
    private static final List<String> CARRIED_OVER =
            List.of("replica-id", "stopped", QuarantineDirectory.NAME);

    private final Path store;
    private final Path root;

    /**
     * The progress of a snapshot installation. The file {@code seed} holds the format version and
     * then the components of this record, separated by spaces.
     *
     * @param term the replica's last term before it was closed for the replacement
     * @param keepsOldData whether the replaced store is moved to the quarantine
     */
    record Marker(MirrorSeed.Phase phase, long snapshotId, Term term, boolean keepsOldData) {
        static final Marker NONE = new Marker(MirrorSeed.Phase.NONE, 0, Term.NONE, false);
    }

    @FunctionalInterface
    private interface FileWork {
        void run() throws IOException;
    }

    SeedDirectory(Path store) {
        this.store = store;
        this.root = store.resolveSibling(store.getFileName() + ".dr");
    }

    Path incoming() {
        return root.resolve("incoming");
    }

    Marker readMarker() {
        Path file = root.resolve("seed");
        if (!Files.exists(file)) {
            return Marker.NONE;
        }
        try {
            String[] fields = Files.readString(file).strip().split(" ", -1);
            if (fields.length != FIELDS || !fields[0].equals(VERSION)) {
                throw new IOException("unknown format");
            }
            return new Marker(
                    MirrorSeed.Phase.valueOf(fields[1]),
                    Long.parseLong(fields[2]),
                    new Term(Long.parseLong(fields[3])),
                    Boolean.parseBoolean(fields[4]));
        } catch (IOException | IllegalArgumentException e) {
            throw new WaystationException(Category.FATAL, "Cannot read " + file + ": " + e, e);
        }
    }

    void writeMarker(Marker marker) {
        String line =
                "%s %s %s %s %s\n"
                        .formatted(
                                VERSION,
                                marker.phase,
                                marker.snapshotId,
                                marker.term.value(),
                                marker.keepsOldData);
        change(() ->
                DurableFiles.replace(
                        root.resolve("seed"), line.getBytes(StandardCharsets.US_ASCII)));
    }

    /** Returns the storage for log metadata that must survive the replacement of the store. */
    LogMeta savedMeta() {
        return new LogMeta() {
            @Override
            public byte @Nullable [] get(String name) {
                Path file = root.resolve("meta-" + name);
                try {
                    return Files.exists(file) ? Files.readAllBytes(file) : null;
                } catch (IOException e) {
                    throw new WaystationException(
                            Category.ERROR, "Cannot read " + file + ": " + e, e);
                }
            }

            @Override
            public void put(String name, byte[] value) {
                change(() -> DurableFiles.replace(root.resolve("meta-" + name), value));
            }
        };
    }

    /** Deletes the outgoing snapshot, and returns the path for the next one. */
    Path clearOutgoing() {
        Path outgoing = root.resolve("outgoing");
        change(() -> deleteTree(outgoing));
        return outgoing;
    }

    /**
     * Returns the directory for the links to the old store's log, from which records are reused.
     */
    Path ownLog() {
        return root.resolve("own");
    }

    /** Returns the directory that holds the files of an interrupted download. */
    Path earlierAttempt() {
        return root.resolve("earlier");
    }

    void deleteOwnLog() {
        change(() -> deleteTree(ownLog()));
    }

    void deleteReusable() {
        for (Path directory : List.of(ownLog(), earlierAttempt())) {
            if (Files.exists(directory)) {
                change(() -> deleteTree(directory));
            }
        }
    }

    /** Empties the incoming directory. Its files are kept if no earlier attempt got further. */
    void clearIncoming() {
        change(() -> {
            if (size(incoming()) > size(earlierAttempt())) {
                deleteTree(earlierAttempt());
                DurableFiles.move(incoming(), earlierAttempt());
            }
            deleteTree(incoming());
            Files.createDirectory(incoming());
        });
    }

    void deleteIncoming() {
        if (Files.exists(incoming())) {
            change(() -> deleteTree(incoming()));
        }
    }

    void fsyncIncoming() {
        change(() -> {
            for (Path path : childrenFirst(incoming())) {
                DurableFiles.fsync(path);
            }
        });
    }

    /**
     * Replaces the store with the incoming snapshot. After a crash at any step, another call
     * completes the replacement.
     *
     * @return the directory of the old store, which exists only if that store is kept
     */
    Path swap(Marker marker) {
        Path replaced = root.resolve("replaced-" + Long.toHexString(marker.snapshotId));
        change(() -> {
            if (Files.exists(incoming())) {
                moveIfPresent(store, replaced);
                DurableFiles.move(incoming(), store);
            }
            for (String name : CARRIED_OVER) {
                moveIfPresent(replaced.resolve(name), store.resolve(name));
            }
            if (!marker.keepsOldData) {
                deleteTree(replaced);
            }
        });
        return replaced;
    }

    private static long size(Path directory) throws IOException {
        long bytes = 0;
        if (Files.exists(directory)) {
            for (Path path : childrenFirst(directory)) {
                bytes += Files.isRegularFile(path) ? Files.size(path) : 0;
            }
        }
        return bytes;
    }

    private static void moveIfPresent(Path from, Path to) throws IOException {
        if (Files.exists(from)) {
            DurableFiles.move(from, to);
        }
    }

    private static void deleteTree(Path directory) throws IOException {
        if (Files.exists(directory)) {
            for (Path path : childrenFirst(directory)) {
                Files.delete(path);
            }
        }
    }

    private static List<Path> childrenFirst(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.sorted(Comparator.reverseOrder()).toList();
        }
    }

    private void change(FileWork work) {
        try {
            if (!Files.exists(root)) {
                Files.createDirectories(root);
                DurableFiles.fsync(root.resolve(".."));
            }
            work.run();
        } catch (IOException e) {
            throw new WaystationException(Category.ERROR, "Cannot update " + root + ": " + e, e);
        }
    }
}
