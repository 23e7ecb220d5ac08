package io.waystation.store.lmdb.backup;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupParts;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.RestoreLog;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.text.Text;
import io.waystation.store.lmdb.env.Directories;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/**
 * The backup of one broker group, stored in its own directory. It can be verified and restored
 * without a running node. Thread-safe.
 */
public final class Backup {
    private final Path directory;
    private final Manifest manifest;
    private final Consumer<Path> loader;

    private Backup(Path directory) {
        this(directory, ManifestFile.read(directory), _ -> {});
    }

    private Backup(Path directory, Manifest manifest, Consumer<Path> loader) {
        this.directory = directory;
        this.manifest = manifest;
        this.loader = loader;
    }

    /**
     * Returns a backup whose parts are fetched and verified as they are read. It is not
     * thread-safe, and can neither be verified nor restored as a whole.
     */
    static Backup inParts(BackupParts source) {
        Path directory = source.fetch(Manifest.FILE_NAME);
        Manifest manifest = ManifestFile.read(directory);
        return new Backup(directory, manifest, new PartLoader(source, directory, manifest));
    }

    SnapshotReader snapshot() {
        Path segments = directory.resolve("segments").normalize();
        return new SnapshotReader(
                directory,
                manifest.files().stream()
                        .map(file -> Directories.parent(file.in(directory)))
                        .filter(parent -> segments.equals(parent.getParent()))
                        .distinct()
                        .sorted()
                        .toList(),
                loader);
    }

    /** Visits the frames that are newer than the snapshot. */
    void visitTail(Consumer<LogFrame> visitor) {
        loader.accept(RestoreLog.in(directory));
        LogTail.visit(directory, visitor);
    }

    /**
     * Returns the backups in a directory: the directory itself if it is a group's backup, otherwise
     * one for each group's subdirectory.
     *
     * @throws WaystationException ({@code ERROR}) if there is no backup, or one is incomplete
     */
    public static List<Backup> in(Path directory) {
        if (ManifestFile.isIn(directory)) {
            return List.of(new Backup(directory));
        }
        Optional<BackupSet> set = BackupSet.in(directory);
        if (set.isPresent()) {
            return set.get().groups().stream().map(Backup::new).toList();
        }
        // Earlier releases wrote no manifest for the backup set.
        List<Backup> backups = new ArrayList<>();
        for (Path each : Directories.list(directory)) {
            if (Files.isDirectory(each)) {
                Check.input(
                        Files.notExists(each.resolve(BackupSet.MEMBER_MARK)),
                        ManifestFile.missing(directory, directory.resolve(BackupSet.FILE_NAME)));
                backups.add(new Backup(each));
            }
        }
        if (backups.isEmpty()) {
            throw new WaystationException(
                    Category.ERROR,
                    Text.of("NO_BACKUP", "There is no backup in {0}", directory).at("folder"));
        }
        return backups;
    }

    public Path directory() {
        return directory;
    }

    public BackupOrigin origin() {
        return manifest.origin();
    }

    /** Returns the log position up to which the backup is complete (exclusive). */
    public long position() {
        return manifest.position();
    }

    public int files() {
        return manifest.files().size();
    }

    public long bytes() {
        return manifest.bytes();
    }

    /** Verifies the backup like {@link #verify(BackupProgress)}, without reporting progress. */
    public long verify() {
        return verify((bytes, total) -> {});
    }

    /**
     * Verifies the checksum of every file, and then reads every message.
     *
     * @param progress receives the number of file bytes read so far
     * @return the number of messages in the backup
     * @throws WaystationException ({@code ERROR}) if the backup is damaged; the message lists the
     *     problem of each file
     */
    public long verify(BackupProgress progress) {
        List<String> problems = new ArrayList<>();
        long[] read = {0};
        IntConsumer counter = count -> progress.copied(read[0] += count, bytes());
        try {
            for (BackupFile file : manifest.files()) {
                file.problem(directory, counter).ifPresent(problems::add);
            }
            Set<Path> known =
                    manifest.files().stream()
                            .map(file -> file.in(directory))
                            .collect(Collectors.toSet());
            for (Path path : BackupWriter.files(directory)) {
                if (!known.contains(path) && !path.endsWith(Manifest.FILE_NAME)) {
                    problems.add(path + " does not belong to the backup");
                }
            }
        } catch (IOException e) {
            problems.add("it cannot be read: " + e);
        }
        if (!problems.isEmpty()) {
            throw new WaystationException(
                    Category.ERROR,
                    "The backup in " + directory + " is damaged:\n" + String.join("\n", problems));
        }
        return new SnapshotReader(directory).countMessages() + LogTail.countMessages(directory);
    }

    /**
     * Restores the backup into an absent or empty directory.
     *
     * @throws WaystationException ({@code ERROR}) if a store exists, the copy cannot be written, or
     *     a file does not match the manifest
     */
    public void restoreTo(Path store) {
        install(store, this::copyTo);
    }

    /** A callback that writes the files of a restored store into a directory. */
    @FunctionalInterface
    interface Content {
        void writeTo(Path directory) throws IOException;
    }

    static void install(Path store, Content content) {
        Path staging = store.resolveSibling(store.getFileName() + ".restoring");
        try {
            Directories.delete(staging);
            content.writeTo(staging);
            DurableFiles.move(staging, store);
            retainReplaced(store);
        } catch (IOException e) {
            Directories.delete(staging);
            throw new WaystationException(
                    Category.ERROR, "The backup cannot be restored to " + store + ": " + e, e);
        }
    }

    /**
     * Checks that no restore by an earlier release, which replaced stores in place, was
     * interrupted. Call it before opening the store, which would otherwise start empty after such
     * an interruption. If only the last step is missing, this method completes it.
     *
     * @throws WaystationException ({@code FATAL}) if a restore was interrupted
     */
    public static void checkRestored(Path store) {
        Path old = replaced(store);
        if (Files.exists(old) && !Files.exists(store)) {
            throw new WaystationException(
                    Category.FATAL,
                    "A restore to "
                            + store
                            + " was interrupted. Run 'waystation backup restore' again; until then,"
                            + " the previous data stays in "
                            + old);
        }
        try {
            retainReplaced(store);
        } catch (IOException e) {
            throw new WaystationException(
                    Category.FATAL, "Cannot move " + old + " to the quarantine: " + e, e);
        }
    }

    /** Gives a replaced store the name under which the broker lists it in the quarantine. */
    private static void retainReplaced(Path store) throws IOException {
        Path old = replaced(store);
        if (Directories.list(old).isEmpty()) {
            DurableFiles.delete(old);
        } else {
            DurableFiles.move(
                    old,
                    Directories.firstUnused(
                            Directories.parent(store), store.getFileName() + ".restored-"));
        }
    }

    private static Path replaced(Path store) {
        return store.resolveSibling(store.getFileName() + ".replaced");
    }

    void copyTo(Path staging) throws IOException {
        for (BackupFile file : manifest.files()) {
            if (file.path().equals(BackupSet.MEMBER_MARK)) {
                continue;
            }
            Path target = file.in(staging);
            Directories.create(Directories.parent(target));
            String sha256 = HashedCopy.copy(file.in(directory), target, count -> {});
            if (!sha256.equals(file.sha256())) {
                throw new IOException(file.in(directory) + " is corrupt");
            }
            Directories.fsync(Directories.parent(target));
        }
    }
}
