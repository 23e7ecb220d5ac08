package io.waystation.store.lmdb.backup;

import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.store.BackupArchive;
import io.waystation.spi.store.BackupProgress;
import io.waystation.spi.store.BackupSets;
import io.waystation.spi.store.BackupSummary;
import io.waystation.spi.store.StoredBackup;

import org.osgi.service.component.annotations.Component;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Backups of this kind of store, as a service of the node. */
@Component
public final class LmdbBackupArchive implements BackupArchive, BackupSets {

    @Override
    public List<StoredBackup> in(Path folder) {
        List<Backup> backups = Backup.in(folder);
        BackupSet.in(folder).ifPresent(BackupSet::checkSettings);
        return backups.stream()
                .map(
                        backup ->
                                new StoredBackup(
                                        backup.folder(),
                                        backup.origin(),
                                        new BackupSummary(
                                                backup.position(), backup.files(), backup.bytes())))
                .toList();
    }

    @Override
    public long verify(Path folder, BackupProgress progress) {
        return Backup.in(folder).getFirst().verify(progress);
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
}
