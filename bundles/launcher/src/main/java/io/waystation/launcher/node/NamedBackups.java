package io.waystation.launcher.node;

import io.waystation.internal.store.BackupAttachments;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.BackupSource;
import io.waystation.spi.GroupName;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.backup.BackupSet;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The node backups in directories that the operator has named.
 *
 * @param directories the first one provides the users and settings
 * @param bases the backups from before a point in time
 */
record NamedBackups(List<Path> directories, List<Path> bases, String passphrase)
        implements BackupSource {
    @Override
    public List<String> available() {
        List<BackupOrigin> _ = groups();
        return List.of(id());
    }

    @Override
    public String id() {
        return directories.getFirst().toString();
    }

    @Override
    public List<BackupOrigin> groups() {
        return read(directories).map(Backup::origin).toList();
    }

    @Override
    public List<String> warnings() {
        return directories.stream().flatMap(NamedBackups::warningsIn).toList();
    }

    private static Stream<String> warningsIn(Path directory) {
        Optional<BackupSet> set = BackupSet.in(directory);
        return set.isPresent()
                ? set.get().warnings().stream()
                : Backup.in(directory).stream()
                        .filter(backup -> !backup.origin().isConfirmed())
                        .map(backup -> backup.directory() + " was written without a master.");
    }

    @Override
    public Optional<BackupSettings> settings() {
        Path file = directories.getFirst().resolve(BackupSettings.IN_BACKUP);
        return Optional.of(file)
                .filter(Files::isRegularFile)
                .map(_ ->
                        StoredBackups.reportingErrors(() -> BackupSettings.read(file, passphrase)));
    }

    @Override
    public void fetchAttachments(Path file) throws IOException {
        Path directory = directories.getFirst();
        if (BackupSet.hasAttachments(directory)) {
            BackupAttachments.write(
                    file,
                    channel ->
                            BackupAttachments.copy(directory, Channels.newOutputStream(channel)));
        }
    }

    @Override
    public Path fetch(GroupName group, Path scratch) {
        return find(directories, group).orElseThrow();
    }

    @Override
    public Optional<Path> fetchBase(GroupName group, Path scratch) {
        return find(bases, group);
    }

    private static Optional<Path> find(List<Path> in, GroupName group) {
        return read(in).filter(backup -> backup.origin().group().equals(group))
                .map(Backup::directory)
                .findFirst();
    }

    private static Stream<Backup> read(List<Path> in) {
        return in.stream().flatMap(each -> Backup.in(each.toAbsolutePath().normalize()).stream());
    }

    @Override
    public void close() {}
}
