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

/**
 * The OSGi service that lists and verifies backups of LMDB stores and maintains their set
 * manifests. Stateless.
 */
@Component
public final class LmdbBackupArchive implements BackupArchive, BackupSets {

    @Override
    public List<StoredBackup> in(Path directory) {
        List<Backup> backups = Backup.in(directory);
        BackupSet.in(directory).ifPresent(BackupSet::checkSettings);
        return backups.stream()
                .map(
                        backup ->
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
