package io.waystation.broker.replica;

import io.waystation.broker.replica.CopyMessage.StoreFile;
import io.waystation.broker.replica.RetainedStore.Cause;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.file.DurableFiles;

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
 * A copy of another replica's store that is to take the place of this one's. It grows in {@code
 * incoming/data} beside the store; once {@code incoming/whole} is there, {@link #settle} moves the
 * old store out, but not its quarantined tails, and the new one in. The old store is {@linkplain
 * RetainedStores retained} unless it is redundant. A crash at any step leaves the old store, or
 * what the next {@code settle} ends. For one thread.
 */
final class IncomingStore {
    private static final String NAME = "incoming";
    private static final String DISK = "disk";
    private static final Set<String> KEPT = Set.of(NAME, QuarantineFolder.NAME);

    /** Beyond what the copy takes, for the journal of the new store. */
    private static final long ROOM_LEFT_BYTES = 64L << 20;

    private final Path folder;
    private final Path incoming;
    private final Path data;

    /** The copy is whole: the old store goes. */
    private final Path whole;

    /** The old store is gone: the copy moves in. */
    private final Path cleared;

    /** The old store, until it is retained or deleted. */
    private final Path replaced;

    /** The old store is damaged, and must not be opened again. */
    private final Path damaged;

    /** The old store has not been compared with the copy yet. */
    private final Path unchecked;

    private final Runnable beforeChange;
    private ReplicaAlarms alarms = ReplicaAlarms.NONE;

    /**
     * @param folder of the replica's store
     */
    IncomingStore(Path folder) {
        this(folder, () -> {});
    }

    /**
     * @param beforeChange called before each change in the folder that {@link #settle} makes
     */
    IncomingStore(Path folder, Runnable beforeChange) {
        this.folder = folder;
        this.beforeChange = beforeChange;
        incoming = folder.resolve(NAME);
        data = incoming.resolve("data");
        whole = incoming.resolve("whole");
        cleared = incoming.resolve("cleared");
        replaced = incoming.resolve("replaced");
        damaged = incoming.resolve("damaged");
        unchecked = incoming.resolve("unchecked");
    }

    /** Sets where the lack of room is reported. */
    IncomingStore reportingTo(ReplicaAlarms replicaAlarms) {
        alarms = replicaAlarms;
        return this;
    }

    /**
     * Makes the files of a copy, all of them without bytes.
     *
     * @throws IOException also when there is no room for them, or one would be elsewhere
     */
    void begin(List<StoreFile> files) throws IOException {
        delete(incoming);
        long bytes = files.stream().mapToLong(StoreFile::length).sum();
        long room = Files.getFileStore(folder).getUsableSpace() - ROOM_LEFT_BYTES;
        if (bytes > room) {
            String problem =
                    "the snapshot needs "
                            + bytes
                            + " bytes in addition to the current store, but only "
                            + Math.max(0, room)
                            + " are free: free some disk space, for example with 'waystation"
                            + " quarantine remove'";
            QuarantineFolder.raiseFull(alarms, DISK, "The replica cannot be rebuilt: " + problem);
            throw new IOException(problem);
        }
        alarms.clear(QuarantineFolder.FULL_ALARM, DISK);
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
     * Makes everything durable.
     *
     * @throws IOException also when a file is not as long as it should be
     */
    void force(List<StoreFile> files) throws IOException {
        for (StoreFile file : files) {
            if (Files.size(path(file)) != file.length()) {
                throw new IOException(path(file) + " is not " + file.length() + " bytes long");
            }
        }
        try (Stream<Path> all = Files.walk(incoming)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                DurableFiles.fsync(path);
            }
        }
        DurableFiles.fsync(folder);
    }

    /** From now on the copy is the replica's store. */
    void accept(boolean isOldStoreDamaged) {
        try {
            DurableFiles.replace(isOldStoreDamaged ? damaged : unchecked, file -> {});
            DurableFiles.replace(whole, file -> {});
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "The copy in " + incoming + " cannot be accepted: " + e, e);
        }
    }

    /** Removes a copy that is not wanted. */
    void discard() {
        try {
            delete(incoming);
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "The copy in " + incoming + " cannot be removed: " + e, e);
        }
    }

    /**
     * Puts a copy that was accepted in the place of the store, and removes any other. The store is
     * not open.
     *
     * @param isRedundant tests the directory of the old store once the copy is in its place
     * @throws WaystationException ({@code FATAL}) when that fails; another try goes on with it
     */
    void settle(GroupName group, Predicate<Path> isRedundant) {
        try {
            if (Files.exists(whole)) {
                Files.createDirectories(replaced);
                DurableFiles.fsync(incoming);
                for (Path old : list(folder)) {
                    if (KEPT.stream().noneMatch(old::endsWith)) {
                        move(old, replaced.resolve(folder.relativize(old)));
                    }
                }
                DurableFiles.fsync(folder);
                move(whole, cleared);
                DurableFiles.fsync(incoming);
            }
            if (Files.exists(cleared)) {
                for (Path part : list(data)) {
                    move(part, folder.resolve(data.relativize(part)));
                }
                DurableFiles.fsync(folder);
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
        // Compared only once: LMDB aborts the process on some damaged pages.
        boolean mayCompare = Files.exists(unchecked);
        beforeChange.run();
        DurableFiles.delete(unchecked);
        if (mayCompare && isRedundant.test(replaced)) {
            move(replaced, incoming.resolve("redundant"));
            return;
        }
        beforeChange.run();
        boolean isDamaged = Files.exists(damaged);
        RetainedStores.beside(folder)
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

    /** A folder with all that is in it; nothing when it is not there. */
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
        } catch (NoSuchFileException nothingThere) {
            return List.of();
        }
    }
}
