package io.waystation.broker.replica;

import io.waystation.broker.replica.CopyMessage.StoreFile;
import io.waystation.broker.replica.RetainedStore.Cause;
import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarms;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A downloaded copy of another replica's store that will replace the local store. It is written to
 * {@code incoming/data} in the store's directory. Once the marker {@code incoming/whole} exists,
 * {@link #install} moves the old store out, except for its quarantined log tails, and moves the new
 * one in. The old store is {@linkplain RetainedStores retained} if deleting it could lose data. A
 * crash at any step leaves either the old store or a state that the next {@link #install}
 * completes. Not thread-safe.
 */
final class IncomingStore {
    private static final String NAME = "incoming";
    private static final String DISK = "disk";
    private static final Set<String> KEPT = Set.of(NAME, QuarantineDirectory.NAME);

    /** The free space required in addition to the copy, for the new store's journal. */
    private static final long RESERVE_BYTES = 64L << 20;

    private final Path directory;
    private final Path incoming;
    private final Path data;

    /** The marker file that means the copy is complete and the old store must be moved out. */
    private final Path completeMarker;

    /**
     * The marker file that means the old store has been moved out and the copy must be moved in.
     */
    private final Path clearedMarker;

    /** The directory that holds the old store until it is retained or deleted. */
    private final Path replaced;

    /** The marker file that means the old store is damaged and must not be opened again. */
    private final Path damagedMarker;

    /** The marker file that means the old store has not been compared with the copy yet. */
    private final Path uncheckedMarker;

    /** The marker file that means the copy has been proven to continue the old store. */
    private final Path containedMarker;

    private final Runnable beforeChange;
    private ReplicaAlarms alarms = ReplicaAlarms.NONE;

    /** What is known about the store that a copy replaces. */
    enum OldStore {
        /** It is compared with the copy, and deleted if it is redundant. */
        UNCHECKED,
        /** It is retained without being opened. */
        DAMAGED,
        /** It is deleted without being opened. */
        CONTAINED
    }

    /** Creates an instance for the replica whose store is in the given directory. */
    IncomingStore(Path directory) {
        this(directory, () -> {});
    }

    /**
     * Creates an instance with a hook for crash tests.
     *
     * @param beforeChange called before each file system change that {@link #install} makes
     */
    IncomingStore(Path directory, Runnable beforeChange) {
        this.directory = directory;
        this.beforeChange = beforeChange;
        incoming = directory.resolve(NAME);
        data = incoming.resolve("data");
        completeMarker = incoming.resolve("whole");
        clearedMarker = incoming.resolve("cleared");
        replaced = incoming.resolve("replaced");
        damagedMarker = incoming.resolve("damaged");
        uncheckedMarker = incoming.resolve("unchecked");
        containedMarker = incoming.resolve("contained");
    }

    /** Sets the alarm registry that is used to report insufficient disk space. */
    IncomingStore reportingTo(ReplicaAlarms replicaAlarms) {
        alarms = replicaAlarms;
        return this;
    }

    /** Returns the directory of the copy. */
    Path data() {
        return data;
    }

    /** Returns the directory for links to the old store's segments, which the copy may reuse. */
    Path ownLog() {
        return incoming.resolve("own");
    }

    /** Returns how many bytes a copy may take on a store's disk. */
    static long room(Path directory) {
        return directory.toFile().getUsableSpace() - RESERVE_BYTES;
    }

    /** Raises an alarm and fails unless the disk has room for more of the copy. Thread-safe. */
    void requireRoom(long bytes) throws IOException {
        long room = room(directory);
        if (bytes > room) {
            String problem =
                    "the snapshot needs "
                            + bytes
                            + " bytes in addition to the current store, but only "
                            + Math.max(0, room)
                            + " are free: free some disk space, for example with 'waystation"
                            + " quarantine remove'";
            QuarantineDirectory.raiseFull(
                    alarms, DISK, "The replica cannot be rebuilt: " + problem);
            throw new IOException(problem);
        }
    }

    /**
     * Creates the files of a new copy, all empty.
     *
     * @throws IOException if an I/O error occurs, the disk is too full, or a path leads outside the
     *     copy's directory
     */
    void begin(List<StoreFile> files) throws IOException {
        delete(data);
        requireRoom(files.stream().mapToLong(StoreFile::length).sum());
        alarms.clear(QuarantineDirectory.FULL_ALARM, DISK);
        for (StoreFile file : files) {
            Path path = path(file);
            Path parent = path.getParent();
            if (parent != null) {
                Files.createDirectories(parent);
            }
            Files.createFile(path);
        }
    }

    void write(StoreFile file, long offset, ByteBuffer bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(path(file), StandardOpenOption.WRITE)) {
            long position = offset;
            while (bytes.hasRemaining()) {
                position += channel.write(bytes, position);
            }
        }
    }

    private Path path(StoreFile file) throws IOException {
        Path path = data.resolve(file.path()).normalize();
        if (!path.startsWith(data) || path.equals(data)) {
            throw new IOException("invalid store file name " + file.path());
        }
        return path;
    }

    /**
     * Fsyncs all files and directories of the copy.
     *
     * @throws IOException if an I/O error occurs or a file has the wrong length
     */
    void fsync(List<StoreFile> files) throws IOException {
        for (StoreFile file : files) {
            if (Files.size(path(file)) != file.length()) {
                throw new IOException(path(file) + " is not " + file.length() + " bytes long");
            }
        }
        fsyncAll();
    }

    void fsyncAll() throws IOException {
        try (Stream<Path> all = Files.walk(incoming)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                DurableFiles.fsync(path);
            }
        }
        DurableFiles.fsync(directory);
    }

    /**
     * Durably marks the copy as the replica's store, to be installed by the next {@link #install}.
     */
    void accept(OldStore old) {
        Path marker =
                switch (old) {
                    case UNCHECKED -> uncheckedMarker;
                    case DAMAGED -> damagedMarker;
                    case CONTAINED -> containedMarker;
                };
        try {
            DurableFiles.replace(marker, file -> {});
            DurableFiles.replace(completeMarker, file -> {});
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "The copy in " + incoming + " cannot be accepted: " + e, e);
        }
    }

    /** Deletes a copy that is no longer needed. */
    void discard() {
        try {
            delete(incoming);
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "The copy in " + incoming + " cannot be removed: " + e, e);
        }
    }

    /**
     * Installs an accepted copy in place of the store, and deletes a copy that was not accepted.
     * The store must be closed.
     *
     * @param isRedundant tests whether the old store's directory can be deleted; called once the
     *     copy is in place
     * @throws WaystationException ({@code FATAL}) if the installation fails; another call resumes
     *     it
     */
    void install(GroupName group, Predicate<Path> isRedundant) {
        try {
            if (Files.exists(completeMarker)) {
                Files.createDirectories(replaced);
                DurableFiles.fsync(incoming);
                for (Path old : list(directory)) {
                    if (KEPT.stream().noneMatch(old::endsWith)) {
                        move(old, replaced.resolve(directory.relativize(old)));
                    }
                }
                DurableFiles.fsync(directory);
                move(completeMarker, clearedMarker);
                DurableFiles.fsync(incoming);
            }
            if (Files.exists(clearedMarker)) {
                for (Path part : list(data)) {
                    move(part, directory.resolve(data.relativize(part)));
                }
                DurableFiles.fsync(directory);
                if (Files.exists(replaced)) {
                    dispose(group, isRedundant);
                }
            }
            delete(incoming);
        } catch (IOException e) {
            throw new WaystationException(
                    Category.FATAL,
                    "The copy in " + incoming + " cannot become the replica's store: " + e,
                    e);
        }
    }

    private void dispose(GroupName group, Predicate<Path> isRedundant) throws IOException {
        // Compare the old store with the copy at most once, even across restarts. LMDB aborts the
        // process on some damaged pages, which would otherwise cause a crash loop.
        boolean mayCompare = Files.exists(uncheckedMarker);
        beforeChange.run();
        DurableFiles.delete(uncheckedMarker);
        if (Files.exists(containedMarker) || (mayCompare && isRedundant.test(replaced))) {
            move(replaced, incoming.resolve("redundant"));
            return;
        }
        beforeChange.run();
        boolean isDamaged = Files.exists(damagedMarker);
        RetainedStores.beside(directory)
                .retain(
                        group,
                        replaced,
                        isDamaged ? Cause.DAMAGED : Cause.REBUILT,
                        isDamaged
                                ? "the store was damaged, and the replica was rebuilt"
                                : "the replica was rebuilt from a log that may lack some of these"
                                        + " messages");
    }

    private void move(Path from, Path to) throws IOException {
        beforeChange.run();
        DurableFiles.move(from, to);
    }

    /** Deletes a file or directory recursively, if it exists. */
    private void delete(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            for (Path part : list(path)) {
                delete(part);
            }
        }
        beforeChange.run();
        Files.deleteIfExists(path);
    }

    private static List<Path> list(Path path) throws IOException {
        try (Stream<Path> parts = Files.list(path)) {
            return parts.sorted().toList();
        } catch (NoSuchFileException missing) {
            return List.of();
        }
    }
}
