package io.waystation.store.lmdb.backup;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.text.Text;
import io.waystation.store.lmdb.env.Directories;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Writes a backup from a snapshot. Files are copied from the store rather than linked, so that
 * damage to the store cannot affect the backup or vice versa. The manifest is written last. Not
 * thread-safe.
 */
public final class BackupWriter {
    private final Path snapshot;
    private final Path directory;
    private final BackupBase base;
    private final BackupProgress progress;
    private long bytesDone;
    private long bytesTotal;

    /**
     * Creates a writer.
     *
     * @param snapshot the snapshot's directory, which no one else may modify
     * @param directory the backup's directory
     */
    public BackupWriter(Path snapshot, Path directory, BackupBase base, BackupProgress progress) {
        this.base = base;
        this.snapshot = snapshot;
        this.directory = directory;
        this.progress = progress;
    }

    /**
     * Checks that a backup's target is either absent or an empty directory.
     *
     * @throws WaystationException ({@code ERROR}) if it is neither, or if that cannot be determined
     */
    public static void checkEmpty(Path directory) {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new WaystationException(
                    Category.ERROR,
                    Text.of("NOT_A_DIRECTORY", "{0} is not a directory", directory).at("folder"));
        }
        if (!Directories.list(directory).isEmpty()) {
            throw new WaystationException(
                    Category.ERROR,
                    directory
                            + " is not empty: a backup needs its own directory. Nothing was"
                            + " changed");
        }
    }

    /**
     * Verifies the files that a backup will copy.
     *
     * @throws StoreDamagedException if a file is damaged; the message explains how else to obtain a
     *     backup
     */
    public static void verify(StoreScrub pass, BackupProgress progress) {
        try {
            while (pass.step() != StoreScrub.DONE) {
                progress.copied(0, 0);
            }
        } catch (StoreDamagedException damaged) {
            throw new StoreDamagedException(
                    damaged.category(),
                    damaged.getMessage()
                            + ". The group was not backed up. Back up another replica. If there is"
                            + " none, run 'waystation backup create --base DIR' with a backup that"
                            + " has the segment intact. Otherwise backups fail until retention"
                            + " deletes the segment, or until you restore an earlier backup");
        }
    }

    /**
     * Copies the snapshot and writes the manifest. The backup is durable on return. After a
     * failure, the directory is empty.
     *
     * @param log the log of the snapshot's store. Its unapplied frames are added to the backup
     *     unless {@link BackupOrigin#isConfirmed} is true
     * @throws WaystationException ({@code ERROR}) if the backup cannot be written
     */
    public BackupSummary write(BackupOrigin origin, MessageLog log) {
        checkEmpty(directory);
        try {
            OwnerOnly.createDirectories(directory);
            if (!origin.isConfirmed()) {
                LogTail.write(snapshot, log);
            }
            if (Files.exists(directory.resolveSibling(BackupSet.FILE_NAME))) {
                Files.createFile(snapshot.resolve(BackupSet.MEMBER_MARK));
            }
            Manifest manifest = new Manifest(origin, endPosition(snapshot), copyAll());
            ManifestFile.write(directory, manifest);
            return new BackupSummary(
                    manifest.position(), manifest.files().size(), manifest.bytes());
        } catch (IOException | WaystationException failed) {
            Directories.list(directory).forEach(Directories::delete);
            throw new WaystationException(
                    Category.ERROR,
                    "The backup in " + directory + " failed: " + failed.getMessage(),
                    failed);
        }
    }

    static long endPosition(Path snapshot) {
        long[] end = {new SnapshotReader(snapshot).endPosition()};
        LogTail.visitRecords(snapshot, record -> end[0] = record.endPosition());
        return end[0];
    }

    private List<BackupFile> copyAll() throws IOException {
        List<Path> sources = files(snapshot);
        Map<Path, String> linked = new HashMap<>();
        for (Path source : sources) {
            Path target = directory.resolve(name(source));
            OwnerOnly.createDirectories(Directories.parent(target));
            base.link(name(source), source, target).ifPresent(sha256 -> linked.put(source, sha256));
            bytesTotal += linked.containsKey(source) ? 0 : Files.size(source);
        }
        long usableBytes = directory.toFile().getUsableSpace();
        if (bytesTotal > usableBytes) {
            throw new IOException(
                    "it needs " + bytesTotal + " bytes, but only " + usableBytes + " are free");
        }
        progress.copied(0, bytesTotal);
        List<BackupFile> files = new ArrayList<>();
        for (Path source : sources) {
            Path target = directory.resolve(name(source));
            String sha256 = linked.get(source);
            if (sha256 == null) {
                sha256 = HashedCopy.copy(source, target, this::copied, OwnerOnly.FILE);
                Files.setLastModifiedTime(target, Files.getLastModifiedTime(source));
            }
            files.add(new BackupFile(name(source), Files.size(target), sha256));
            Directories.fsync(Directories.parent(target));
        }
        return files;
    }

    private String name(Path source) {
        return snapshot.relativize(source).toString();
    }

    private void copied(int bytes) {
        bytesDone += bytes;
        progress.copied(bytesDone, bytesTotal);
    }

    /** Returns all files in a directory tree, sorted by path. */
    static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(path -> !Files.isDirectory(path)).sorted().toList();
        }
    }
}
