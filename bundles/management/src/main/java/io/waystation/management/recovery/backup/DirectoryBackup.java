package io.waystation.management.recovery.backup;

import io.waystation.internal.store.BackupArchive;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.StoredBackup;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.recovery.backup.repository.AvailableBackup;
import io.waystation.management.recovery.backup.repository.BackupCatalog;
import io.waystation.management.recovery.backup.repository.BackupChoice;
import io.waystation.management.recovery.backup.repository.BackupHolds;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.backup.repository.DirectoryTrees;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The backup that a directory on this node names: a node backup, or the newest of the cluster
 * backups in it. Immutable; methods block.
 *
 * @param id the id of a cluster backup; empty for a node backup
 */
record DirectoryBackup(String id, List<StoredBackup> groups) {
    /** Reads a directory, and throws INVALID if it holds no readable backup. */
    static DirectoryBackup in(Path directory, BackupArchive archive) {
        try {
            return new DirectoryBackup("", archive.in(directory));
        } catch (WaystationException e) {
            try (BackupCatalog catalog =
                    new BackupCatalog(BackupTarget.directory(directory), Outbound.NONE, archive)) {
                if (!Files.isDirectory(directory) || !catalog.isTarget()) {
                    throw new ManagementException(Reason.INVALID, Text.of(e)).causedBy(e);
                }
                String id = newest(catalog.list());
                return new DirectoryBackup(id, catalog.groups(id));
            }
        }
    }

    /** The caller can neither give a passphrase nor name a backup, so none may be passed over. */
    private static String newest(AvailableBackup.Listing listing) {
        if (!listing.unreadable().isEmpty()) {
            throw Reason.INVALID
                    .because(
                            "BACKUP_NEEDS_CHOICE",
                            "{0}. To give a passphrase or choose a backup, use the Restore page,"
                                    + " POST /restore or 'waystation backup verify'",
                            listing.unreadable().getFirst())
                    .at("folder");
        }
        return BackupChoice.of(listing, "", 0).backup().id();
    }

    /** Keeps the backup from being deleted until the result is closed. */
    BackupHolds hold() {
        Path folder = groups.getFirst().folder();
        return id.isEmpty()
                ? new BackupHolds(List.of(folder))
                : BackupHolds.inDirectory(folder, id);
    }

    /** Verifies one of the groups, and returns the number of its messages. */
    long verify(
            StoredBackup group,
            BackupArchive archive,
            ScratchSpace scratch,
            BackupProgress progress) {
        if (id.isEmpty()) {
            return archive.verify(group.folder(), progress);
        }
        Path download = scratch.reserve(group.summary().bytes());
        try (BackupCatalog catalog =
                new BackupCatalog(BackupTarget.directory(group.folder()), Outbound.NONE, archive)) {
            return archive.verify(
                    catalog.fetch(id, group.origin().group().value(), download, progress),
                    progress);
        } finally {
            DirectoryTrees.discard(download);
        }
    }
}
