package io.waystation.launcher.cli.admin;

import io.waystation.launcher.node.StoredBackups;
import io.waystation.spi.store.BackupSettings;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The {@code --passphrase-file} option, which decrypts the users and settings in a backup. */
final class PassphraseOption {
    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description =
                    "File with the passphrase, if the backup was taken with backup.passphraseFile.")
    private @Nullable Path file;

    /**
     * Verifies that the settings file in a backup can be read. The check is skipped if the file is
     * encrypted and no passphrase is given.
     */
    void verify(Path directory) {
        Path settings = directory.resolve(BackupSettings.IN_BACKUP);
        if (file == null
                && Files.isRegularFile(settings)
                && StoredBackups.reportingErrors(() -> BackupSettings.hasPassphrase(settings))) {
            System.err.println(
                    settings + " is encrypted and was not verified: add --passphrase-file");
        } else {
            Optional<BackupSettings> unused = read(directory);
        }
    }

    /**
     * Reads the users and settings from a backup, or returns empty if it has none. Backups of a
     * single broker group and backups from Waystation's first release have none.
     */
    Optional<BackupSettings> read(Path directory) {
        Path settings = directory.resolve(BackupSettings.IN_BACKUP);
        if (!Files.isRegularFile(settings)) {
            return Optional.empty();
        }
        return Optional.of(
                StoredBackups.reportingErrors(
                        () ->
                                BackupSettings.read(
                                        settings,
                                        file == null ? "" : BackupSettings.readPassphrase(file))));
    }
}
