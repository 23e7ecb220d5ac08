package io.waystation.management.recovery.backup;

import io.waystation.internal.store.BackupArchive;
import io.waystation.internal.store.BackupAttachments;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSets;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.GroupBackups;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.recovery.transfer.Attachments;
import io.waystation.management.recovery.transfer.SettingsBackup;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes one backup directory: the data of each broker group, the settings, and finally the
 * manifest.
 */
final class BackupJob {
    private final Services services;
    private final List<GroupName> groups;
    private final Path directory;
    private final @Nullable Path base;
    private final String passphrase;

    // The following fields are confined to the thread that writes the backup.
    private final List<String> warnings = new ArrayList<>();
    private int written;

    /** The services that write a backup. */
    record Services(
            GroupBackups groups,
            BackupArchive archive,
            BackupSets sets,
            SettingsBackup settings,
            Attachments attachments) {}

    /**
     * The result of backing up one group.
     *
     * @param warnings descriptions of data that the backup may lack; empty if the backup is known
     *     to be up to date
     */
    record Written(BackupSummary summary, List<Text> warnings) {}

    /**
     * Creates the job and marks its directory as holding an incomplete backup.
     *
     * @throws ManagementException INVALID if the directory is not empty, FAILED if it cannot be
     *     written
     */
    BackupJob(
            Services services,
            List<GroupName> groups,
            Path directory,
            @Nullable Path base,
            String passphrase) {
        this.passphrase = passphrase;
        this.services = services;
        this.groups = groups;
        this.directory = directory;
        this.base = base;
        try {
            requireEmpty();
            services.sets().begin(directory, groups);
        } catch (IOException | WaystationException e) {
            throw Reason.FAILED
                    .because(
                            "DIRECTORY_NOT_CREATED",
                            "The directory {0} cannot be created: {1}",
                            directory,
                            Text.of(e))
                    .at("folder")
                    .causedBy(e);
        }
    }

    private void requireEmpty() throws IOException {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> entries = Files.list(directory)) {
                if (entries.findAny().isPresent()) {
                    throw Reason.INVALID
                            .because(
                                    "DIRECTORY_NOT_EMPTY",
                                    "{0} is not empty: each backup needs its own directory",
                                    directory)
                            .at("folder");
                }
            }
        }
    }

    /**
     * Writes the backup of one broker group. Call it once for each group, in order, even if an
     * earlier group has failed.
     */
    Written write(GroupName group, BackupProgress progress) {
        try {
            Written result = writeGroup(group, progress);
            result.warnings().forEach(warning -> warnings.add(warning.toString()));
            if (++written == groups.size()) {
                services.sets().complete(directory, warnings);
            }
            return result;
        } catch (RuntimeException e) {
            if (written == 0 && group.equals(groups.getLast())) {
                abandon(e);
            }
            throw e;
        }
    }

    private void abandon(RuntimeException cause) {
        try {
            services.sets().abandon(directory);
        } catch (WaystationException e) {
            cause.addSuppressed(e);
        }
    }

    /**
     * Writes one group's backup. The backup is incremental if there is a base backup that contains
     * the group, and full otherwise.
     */
    private Written writeGroup(GroupName group, BackupProgress progress) {
        Path target = directory.resolve(group.value());
        BackupSummary summary =
                base == null || Files.notExists(base.resolve(group.value()))
                        ? services.groups().backup(group, target, progress)
                        : services.groups()
                                .backup(group, target, base.resolve(group.value()), progress);
        List<Text> found = new ArrayList<>();
        if (!services.archive().in(target).getFirst().origin().isConfirmed()) {
            found.add(
                    Text.of(
                            "NODE_BACKUP_UNCONFIRMED",
                            "Group {0} had no reachable master. The backup holds this replica's"
                                + " whole log: it can lack messages that only other replicas have,"
                                + " and can include messages that were never acknowledged.",
                            group));
        }
        services.settings().addTo(directory, passphrase).map(Text::plain).ifPresent(found::add);
        if (group.equals(groups.getLast())) {
            try {
                services.attachments().write(directory.resolve(BackupAttachments.IN_BACKUP));
            } catch (IOException e) {
                found.add(Attachments.lackWarning(e));
            }
        }
        return new Written(summary, found);
    }
}
