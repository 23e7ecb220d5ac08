package io.waystation.store.lmdb.backup;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.store.BackupOrigin;
import io.waystation.spi.store.BackupProgress;
import io.waystation.spi.store.BackupSummary;
import io.waystation.spi.store.StoreDamagedException;
import io.waystation.spi.store.StoreScrub;
import io.waystation.store.lmdb.env.Folders;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Makes a backup of a snapshot: copies every file, so that harm to the one never is harm to the
 * other, and writes the manifest at last.
 */
public final class BackupWriter {
    private final Path snapshot;
    private final Path folder;
    private final BackupBase base;
    private final BackupProgress progress;
    private long bytesDone;
    private long bytesTotal;

    /**
     * @param snapshot nobody changes it
     * @param folder of the backup
     */
    public BackupWriter(Path snapshot, Path folder, BackupBase base, BackupProgress progress) {
        this.base = base;
        this.snapshot = snapshot;
        this.folder = folder;
        this.progress = progress;
    }

    /**
     * Whether a backup may be made there: nothing is there, or an empty folder.
     *
     * @throws WaystationException ({@code ERROR}) when not, or when that cannot be found out
     */
    public static void checkEmpty(Path folder) {
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw new WaystationException(Category.ERROR, folder + " is not a directory");
        }
        if (!Folders.list(folder).isEmpty()) {
            throw new WaystationException(
                    Category.ERROR,
                    folder
                            + " is not empty: a backup needs its own directory. Nothing was"
                            + " changed");
        }
    }

    /**
     * Verifies the files that a backup will copy.
     *
     * @throws StoreDamagedException if one is damaged; the message names the alternatives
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
     * Copies it all. Durable on return; on failure the folder is empty.
     *
     * @param log of the snapshot's store; read if the origin is not confirmed
     * @throws WaystationException ({@code ERROR})
     */
    public BackupSummary write(BackupOrigin origin, MessageLog log) {
        checkEmpty(folder);
        try {
            OwnerOnly.createDirectories(folder);
            if (!origin.isConfirmed()) {
                LogTail.write(snapshot, log);
            }
            if (Files.exists(folder.resolveSibling(BackupSet.FILE_NAME))) {
                Files.createFile(snapshot.resolve(BackupSet.MEMBER_MARK));
            }
            Manifest manifest = new Manifest(origin, endPosition(), copyAll());
            ManifestFile.write(folder, manifest);
            return new BackupSummary(
                    manifest.position(), manifest.files().size(), manifest.bytes());
        } catch (IOException | WaystationException failed) {
            Folders.list(folder).forEach(Folders::delete);
            throw new WaystationException(
                    Category.ERROR,
                    "The backup in " + folder + " failed: " + failed.getMessage(),
                    failed);
        }
    }

    private long endPosition() {
        long[] end = {new StoredCopy(snapshot).endPosition()};
        LogTail.visitRecords(snapshot, record -> end[0] = record.endPosition());
        return end[0];
    }

    private List<BackupFile> copyAll() throws IOException {
        List<Path> sources = files(snapshot);
        Map<Path, String> linked = new HashMap<>();
        for (Path source : sources) {
            Path target = folder.resolve(name(source));
            OwnerOnly.createDirectories(Folders.parent(target));
            base.link(name(source), source, target).ifPresent(sha256 -> linked.put(source, sha256));
            bytesTotal += linked.containsKey(source) ? 0 : Files.size(source);
        }
        long room = folder.toFile().getUsableSpace();
        if (bytesTotal > room) {
            throw new IOException(
                    "it needs " + bytesTotal + " bytes, but only " + room + " are free");
        }
        progress.copied(0, bytesTotal);
        List<BackupFile> files = new ArrayList<>();
        for (Path source : sources) {
            Path target = folder.resolve(name(source));
            String sha256 = linked.get(source);
            if (sha256 == null) {
                sha256 = HashedCopy.copy(source, target, this::copied, OwnerOnly.FILE);
                Files.setLastModifiedTime(target, Files.getLastModifiedTime(source));
            }
            files.add(new BackupFile(name(source), Files.size(target), sha256));
            Folders.force(Folders.parent(target));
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

    /** All files in a folder and those below. */
    static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(path -> !Files.isDirectory(path)).sorted().toList();
        }
    }
}
