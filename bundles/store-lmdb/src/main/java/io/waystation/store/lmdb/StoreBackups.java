package io.waystation.store.lmdb;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSink;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.MessageLog;
import io.waystation.store.lmdb.backup.BackupBase;
import io.waystation.store.lmdb.backup.BackupStream;
import io.waystation.store.lmdb.backup.BackupWriter;
import io.waystation.store.lmdb.segment.Segment;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Runs the backups of an open store, one at a time. Thread-safe. */
final class StoreBackups {
    /** The directory that holds a temporary snapshot while it is copied to a backup. */
    private static final String BACKUP = "backup";

    private final Path directory;
    private final MessageLog messageLog;
    private final Function<Predicate<Segment>, StoreScrub> scrub;
    private final Consumer<Path> snapshots;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /**
     * Creates the backups of the store in a directory.
     *
     * @param scrub starts a verification of the state and the selected segments
     * @param snapshots writes a snapshot into a directory
     */
    StoreBackups(
            Path directory,
            MessageLog messageLog,
            Function<Predicate<Segment>, StoreScrub> scrub,
            Consumer<Path> snapshots) {
        this.directory = directory;
        this.messageLog = messageLog;
        this.scrub = scrub;
        this.snapshots = snapshots;
    }

    /** Deletes the snapshot of a backup that a crash interrupted. */
    void removeLeftover() {
        Snapshot.remove(directory.resolve(BACKUP));
    }

    BackupSummary write(
            Path target, BackupBase base, BackupOrigin origin, BackupProgress progress) {
        BackupWriter.checkEmpty(target);
        return withSnapshot(
                base,
                progress,
                snapshot ->
                        new BackupWriter(snapshot, target, base, progress)
                                .write(origin, messageLog));
    }

    BackupSink.Result stream(BackupSink sink, BackupOrigin origin, BackupProgress progress) {
        return withSnapshot(
                BackupBase.NONE,
                progress,
                snapshot -> new BackupStream(snapshot, sink, progress).write(origin, messageLog));
    }

    /** Verifies the store, and runs a backup on a temporary snapshot of it. */
    private <T> T withSnapshot(BackupBase base, BackupProgress progress, Function<Path, T> backup) {
        if (!isRunning.compareAndSet(false, true)) {
            throw new WaystationException(Category.RETRY, "A backup of this group is in progress");
        }
        Path snapshot = directory.resolve(BACKUP);
        try {
            Snapshot.remove(snapshot);
            BackupWriter.verify(
                    scrub.apply(segment -> !base.shares(directory, segment.file())), progress);
            snapshots.accept(snapshot);
            return backup.apply(snapshot);
        } finally {
            Snapshot.remove(snapshot);
            isRunning.set(false);
        }
    }
}
