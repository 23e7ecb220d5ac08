package io.waystation.store.lmdb.backup;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSink;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.MessageLog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes a snapshot and its manifest to a sink. The files are the same as those that {@link
 * BackupWriter} writes to a directory. Not thread-safe.
 */
public final class BackupStream {
    private final Path snapshot;
    private final BackupSink sink;
    private final BackupProgress progress;
    private long bytesDone;
    private long bytesTotal;

    /**
     * Creates a stream.
     *
     * @param snapshot the snapshot's directory, which no one else may modify
     */
    public BackupStream(Path snapshot, BackupSink sink, BackupProgress progress) {
        this.snapshot = snapshot;
        this.sink = sink;
        this.progress = progress;
    }

    /**
     * Adds all files to the sink.
     *
     * @param log the log of the snapshot's store. Its unapplied frames are added to the backup
     *     unless {@link BackupOrigin#isConfirmed} is true
     * @throws WaystationException ({@code ERROR}) if a file cannot be read
     */
    public BackupSink.Result write(BackupOrigin origin, MessageLog log) {
        try {
            if (!origin.isConfirmed()) {
                LogTail.write(snapshot, log);
            }
            long position = BackupWriter.endPosition(snapshot);
            ManifestFile.write(snapshot, new Manifest(origin, position, addAll()));
            String _ = sink.add(Manifest.FILE_NAME, snapshot.resolve(Manifest.FILE_NAME), _ -> {});
            sink.describe(new SnapshotReader(snapshot).log());
            return new BackupSink.Result(origin, position);
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "Cannot copy the snapshot " + snapshot + ": " + e, e);
        }
    }

    private List<BackupFile> addAll() throws IOException {
        List<Path> sources = BackupWriter.files(snapshot);
        for (Path source : sources) {
            bytesTotal += Files.size(source);
        }
        progress.copied(0, bytesTotal);
        List<BackupFile> files = new ArrayList<>();
        for (Path source : sources) {
            String name = snapshot.relativize(source).toString();
            String sha256 =
                    sink.add(
                            name, source, bytes -> progress.copied(bytesDone += bytes, bytesTotal));
            files.add(new BackupFile(name, Files.size(source), sha256));
        }
        return files;
    }
}
