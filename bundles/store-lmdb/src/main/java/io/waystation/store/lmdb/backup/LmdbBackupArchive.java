package io.waystation.store.lmdb.backup;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.BackupArchive;
import io.waystation.internal.store.BackupLog;
import io.waystation.internal.store.BackupParts;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupRecords;
import io.waystation.internal.store.BackupRestores;
import io.waystation.internal.store.BackupSets;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.StagedRestore;
import io.waystation.internal.store.StoredBackup;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The OSGi service that lists, verifies and restores backups of LMDB stores and maintains their set
 * manifests. Stateless.
 */
@Component
public final class LmdbBackupArchive implements BackupArchive, BackupSets, BackupRestores {

    @Override
    public List<StoredBackup> in(Path directory) {
        List<Backup> backups = Backup.in(directory);
        BackupSet.in(directory).ifPresent(BackupSet::checkSettings);
        return backups.stream()
                .map(backup ->
                        new StoredBackup(
                                backup.directory(),
                                backup.origin(),
                                new BackupSummary(
                                        backup.position(), backup.files(), backup.bytes())))
                .toList();
    }

    @Override
    public long verify(Path directory, BackupProgress progress) {
        return Backup.in(directory).getFirst().verify(progress);
    }

    @Override
    public BackupLog log(Path directory) {
        return new SnapshotReader(directory).log();
    }

    @Override
    public boolean hasAttachments(Path directory) {
        return BackupSet.hasAttachments(directory);
    }

    @Override
    public void begin(Path directory, List<GroupName> groups) {
        BackupSet.begin(directory, groups);
    }

    @Override
    public void complete(Path directory, List<String> warnings) {
        Optional<BackupSet> set = BackupSet.in(directory);
        Check.input(set.isPresent(), "The manifest in %s was deleted during the backup", directory);
        set.orElseThrow().complete(warnings);
    }

    @Override
    public void abandon(Path directory) {
        BackupSet.in(directory).ifPresent(BackupSet::abandon);
    }

    @Override
    public long restore(BackupRestores.Request request, Path store, BackupProgress progress) {
        Backup backup = verified(request.backup(), progress);
        Path baseDirectory = request.base();
        Backup base = baseDirectory == null ? null : verified(baseDirectory, progress);
        RestorePoint point = point(backup, base, request.untilMs());
        Check.that(
                request.nextPosition() > backup.position(),
                "no offset gap after %s",
                backup.position());
        point.restoreTo(store, request.nextPosition() - backup.position(), request.promotionMin());
        try {
            DurableFiles.replace(store.resolve(StagedRestore.UNLINK), "");
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "The backup cannot be restored to " + store + ": " + e, e);
        }
        return point.position();
    }

    @Override
    public BackupRecords open(BackupParts backup, @Nullable BackupParts base, long untilMs) {
        return new RestoredRecords(
                point(Backup.inParts(backup), base == null ? null : Backup.inParts(base), untilMs));
    }

    private static RestorePoint point(Backup backup, @Nullable Backup base, long untilMs) {
        if (untilMs == 0) {
            return RestorePoint.endOf(backup);
        }
        // An empty base has no record from which the later backup could continue.
        return RestorePoint.atOrEmpty(
                Instant.ofEpochMilli(untilMs),
                backup,
                base != null && base.position() > 0 ? base : null);
    }

    private static Backup verified(Path directory, BackupProgress progress) {
        Backup backup = Backup.in(directory).getFirst();
        long _ = backup.verify(progress);
        return backup;
    }
}
