package io.waystation.store.lmdb.backup;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;
import io.waystation.spi.store.BackupOrigin;
import io.waystation.spi.store.BackupProgress;
import io.waystation.store.lmdb.env.Folders;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/** A backup of one group, in a folder of its own. Nothing here needs a node. Any thread. */
public final class Backup {
    private final Path folder;
    private final Manifest manifest;

    private Backup(Path folder) {
        this.folder = folder;
        this.manifest = ManifestFile.read(folder);
    }

    /**
     * The backups that a folder holds, one in each folder below, or is.
     *
     * @throws WaystationException ({@code ERROR}) when there is none, or one is not whole
     */
    public static List<Backup> in(Path folder) {
        if (ManifestFile.isIn(folder)) {
            return List.of(new Backup(folder));
        }
        Optional<BackupSet> set = BackupSet.in(folder);
        if (set.isPresent()) {
            return set.get().groups().stream().map(Backup::new).toList();
        }
        // Earlier releases wrote no manifest for the whole backup.
        List<Backup> backups = new ArrayList<>();
        for (Path each : Folders.list(folder)) {
            if (Files.isDirectory(each)) {
                Check.input(
                        Files.notExists(each.resolve(BackupSet.MEMBER_MARK)),
                        "%s holds no complete backup: the manifest %s is missing",
                        folder,
                        folder.resolve(BackupSet.FILE_NAME));
                backups.add(new Backup(each));
            }
        }
        if (backups.isEmpty()) {
            throw new WaystationException(Category.ERROR, "There is no backup in " + folder);
        }
        return backups;
    }

    public Path folder() {
        return folder;
    }

    public BackupOrigin origin() {
        return manifest.origin();
    }

    /** Everything before it is there. */
    public long position() {
        return manifest.position();
    }

    public int files() {
        return manifest.files().size();
    }

    public long bytes() {
        return manifest.bytes();
    }

    /** As {@link #verify(BackupProgress)}, for nobody to wait for. */
    public long verify() {
        return verify((bytes, total) -> {});
    }

    /**
     * Reads every file for its checksum, then every message.
     *
     * @param progress hears how much is read of the files
     * @return how many messages it holds
     * @throws WaystationException ({@code ERROR}) with what is wrong, by file
     */
    public long verify(BackupProgress progress) {
        List<String> problems = new ArrayList<>();
        long[] read = {0};
        IntConsumer counter = count -> progress.copied(read[0] += count, bytes());
        try {
            for (BackupFile file : manifest.files()) {
                Path path = path(file, folder);
                if (!Files.isRegularFile(path)) {
                    problems.add(path + " is missing");
                } else if (Files.size(path) != file.bytes()
                        || !HashedCopy.sha256(path, counter).equals(file.sha256())) {
                    problems.add(path + " is corrupt: its checksum differs");
                }
            }
            Set<Path> known =
                    manifest.files().stream()
                            .map(file -> path(file, folder))
                            .collect(Collectors.toSet());
            for (Path path : BackupWriter.files(folder)) {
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
                    "The backup in " + folder + " is damaged:\n" + String.join("\n", problems));
        }
        return new StoredCopy(folder).countMessages() + LogTail.countMessages(folder);
    }

    /**
     * Copies its store to where a node finds it. What was there is there still when this fails, and
     * is deleted when the copy is whole and in its place.
     *
     * @param replaces whether something may be there
     * @throws WaystationException ({@code ERROR}) when something is there, the copy cannot be
     *     written, or what was read is not what the manifest says
     */
    public void restoreTo(Path store, boolean replaces) {
        install(store, replaces, this::copyTo);
    }

    /** Writes a store's files into a directory. */
    @FunctionalInterface
    interface Content {
        void writeTo(Path directory) throws IOException;
    }

    static void install(Path store, boolean replaces, Content content) {
        Path aside = store.resolveSibling(store.getFileName() + ".restoring");
        Path old = replaced(store);
        try {
            Folders.delete(aside);
            content.writeTo(aside);
            if (replaces || Folders.list(store).isEmpty()) {
                Folders.delete(old);
                if (Files.exists(store)) {
                    DurableFiles.move(store, old);
                }
            }
            DurableFiles.move(aside, store);
            Folders.delete(old);
        } catch (IOException e) {
            Folders.delete(aside);
            throw new WaystationException(
                    Category.ERROR, "The backup cannot be restored to " + store + ": " + e, e);
        }
    }

    /**
     * To be asked before a store is opened: one that a restore was to replace must not begin empty.
     *
     * @throws WaystationException ({@code FATAL}) when the restore was cut short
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
    }

    private static Path replaced(Path store) {
        return store.resolveSibling(store.getFileName() + ".replaced");
    }

    void copyTo(Path aside) throws IOException {
        for (BackupFile file : manifest.files()) {
            if (file.path().equals(BackupSet.MEMBER_MARK)) {
                continue;
            }
            Path target = path(file, aside);
            Folders.make(Folders.parent(target));
            String sha256 = HashedCopy.copy(path(file, folder), target, count -> {});
            if (!sha256.equals(file.sha256())) {
                throw new IOException(path(file, folder) + " is corrupt");
            }
            Folders.force(Folders.parent(target));
        }
    }

    private static Path path(BackupFile file, Path in) {
        Path path = in.resolve(file.path()).normalize();
        if (!path.startsWith(in.normalize())) {
            throw new WaystationException(
                    Category.ERROR, "Invalid backup file name " + file.path());
        }
        return path;
    }
}
