package io.waystation.management.recovery.backup.repository;

import io.waystation.internal.store.BackupArchive;
import io.waystation.internal.store.BackupAttachments;
import io.waystation.internal.store.BackupLog;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupParts;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.StoredBackup;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Reads the cluster backups and node backups in a target. Thread-safe; methods block. */
public final class BackupCatalog implements AutoCloseable {
    static final BackupSettings NO_SETTINGS = new BackupSettings(Map.of(), Map.of(), "");

    private final BackupTarget target;
    private final BackupArchive archive;
    private final BackupRepository repository;
    private final BackupHolds holds = new BackupHolds(List.of());

    public BackupCatalog(BackupTarget target, Outbound outbound, BackupArchive archive) {
        this.target = target;
        this.archive = archive;
        repository = BackupRepository.open(target, outbound);
    }

    /** Returns whether a cluster has used this location for its backups. */
    public boolean isTarget() {
        return repository.isMounted();
    }

    /** Lists the backups. A directory may itself be a node backup, or hold some. */
    public AvailableBackup.Listing list() {
        List<AvailableBackup> backups = new ArrayList<>();
        List<Text> unreadable = new ArrayList<>();
        if (!target.inBucket()) {
            Path root = Path.of(target.location()).normalize();
            for (Path directory : isNodeBackup(root) ? List.of(root) : subdirectories(root)) {
                try {
                    if (isNodeBackup(directory)) {
                        backups.add(nodeBackup(directory));
                    }
                } catch (WaystationException e) {
                    unreadable.add(Text.of(e));
                }
            }
        }
        BackupRepository.Listing listing = repository.list();
        listing.backups().forEach(backup -> backups.add(clusterBackup(backup)));
        unreadable.addAll(listing.unreadable());
        backups.sort(Comparator.comparingLong(AvailableBackup::startedMs).reversed());
        return new AvailableBackup.Listing(backups, unreadable);
    }

    /** Chooses backups as {@link BackupChoice#of} does, and {@linkplain #hold holds} them. */
    public BackupChoice choose(String id, long untilMs) {
        BackupChoice choice = BackupChoice.of(list(), id, untilMs);
        hold(choice.backup().id());
        choice.backup()
                .groups()
                .forEach(group -> choice.base(group.name()).ifPresent(base -> hold(base.id())));
        return choice;
    }

    /** Keeps a backup from being deleted until this catalog is closed. */
    public void hold(String id) {
        if (AvailableBackup.isNodeBackup(id)) {
            holds.add(Path.of(id));
        } else {
            repository.hold(id, holds);
        }
    }

    /** Returns whether a directory has the manifest of a group, or subdirectories that do. */
    private static boolean isNodeBackup(Path directory) {
        return isGroup(directory)
                || subdirectories(directory).stream().anyMatch(BackupCatalog::isGroup);
    }

    private static boolean isGroup(Path directory) {
        return Files.isRegularFile(directory.resolve("manifest"));
    }

    private static List<Path> subdirectories(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(path -> Files.isDirectory(path) && Files.isReadable(path))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            throw Reason.INVALID
                    .because(
                            "TARGET_UNREADABLE",
                            "Cannot read the directory {0}; check that it is mounted on every node",
                            directory)
                    .at("location")
                    .causedBy(e);
        }
    }

    private AvailableBackup nodeBackup(Path directory) {
        List<StoredBackup> groups = archive.in(directory);
        BackupOrigin first =
                groups.stream()
                        .map(StoredBackup::origin)
                        .min(Comparator.comparingLong(BackupOrigin::timeMs))
                        .orElseThrow();
        return new AvailableBackup(
                directory.toString(),
                first.node().value(),
                first.timeMs(),
                groups.stream()
                        .map(each ->
                                new AvailableBackup.Copy(
                                        each.origin().group().value(),
                                        each.origin().strategy(),
                                        each.origin().timeMs(),
                                        each.summary().position(),
                                        each.summary().bytes(),
                                        BackupLog.UNKNOWN))
                        .toList(),
                groups.stream()
                        .filter(each -> !each.origin().isConfirmed())
                        .map(each ->
                                Text.of(
                                        "RESTORE_GROUP_UNCONFIRMED",
                                        "Group {0} was backed up without a master, so it"
                                                + " may lack messages",
                                        each.origin().group()))
                        .toList());
    }

    private AvailableBackup clusterBackup(ClusterBackup backup) {
        List<Text> warnings = new ArrayList<>(backup.warnings());
        if (!backup.isEncrypted() && !target.passphrase().isEmpty()) {
            warnings.add(
                    Text.of(
                            "BACKUP_NOT_ENCRYPTED",
                            "This backup is not encrypted, so the passphrase does not prove who"
                                    + " wrote it"));
        }
        return new AvailableBackup(
                backup.id(),
                backup.clusterId(),
                backup.startedMs(),
                backup.groups().stream()
                        .map(each ->
                                new AvailableBackup.Copy(
                                        each.group(),
                                        each.strategy(),
                                        each.timeMs(),
                                        each.position(),
                                        each.bytes(),
                                        new BackupLog(each.logFromPosition(), each.lastRecordMs())))
                        .toList(),
                warnings);
    }

    /**
     * Checks that the chosen backups have the log that leads to their point in time.
     *
     * @throws ManagementException INVALID, with the nearest times that can be restored
     */
    public void requireLog(BackupChoice choice) {
        String id = choice.backup().id();
        for (AvailableBackup.Copy group :
                choice.untilMs() == 0
                        ? List.<AvailableBackup.Copy>of()
                        : choice.backup().groups()) {
            BackupLog log =
                    AvailableBackup.isNodeBackup(id)
                            ? archive.log(localDirectory(id, group.name()))
                            : group.log();
            Optional<LogGap> gap = LogGap.between(choice.base(group.name()), group.name(), log);
            if (gap.isPresent() && choice.untilMs() < gap.get().toMs()) {
                throw new ManagementException(Reason.INVALID, gap.get().describe().at("untilMs"));
            }
        }
    }

    private static Path localDirectory(String id, String group) {
        return isGroup(Path.of(id)) ? Path.of(id) : Path.of(id).resolve(group);
    }

    /** Returns the groups of a backup. The folder of a cluster backup's group is the target. */
    public List<StoredBackup> groups(String id) {
        if (AvailableBackup.isNodeBackup(id)) {
            return archive.in(Path.of(id));
        }
        return repository.find(id).groups().stream().map(this::stored).toList();
    }

    private StoredBackup stored(GroupCopy copy) {
        return new StoredBackup(
                Path.of(target.location()),
                new BackupOrigin(
                        new NodeId(copy.node()),
                        new GroupName(copy.group()),
                        copy.strategy(),
                        copy.timeMs(),
                        copy.isConfirmed()),
                new BackupSummary(copy.position(), 0, copy.bytes()));
    }

    /** Returns a backup's settings, which are empty if the first release wrote it. */
    public BackupSettings settings(String id) {
        try {
            if (!AvailableBackup.isNodeBackup(id)) {
                return BackupSettings.decode(
                        id, repository.controllerState(repository.find(id)), "");
            }
            Path file = Path.of(id).resolve(BackupSettings.IN_BACKUP);
            if (Files.notExists(file)) {
                return NO_SETTINGS;
            }
            if (target.passphrase().isEmpty() && BackupSettings.hasPassphrase(file)) {
                throw Reason.INVALID.because(
                        "BACKUP_ENCRYPTED", "The backup is encrypted; give its passphrase");
            }
            return BackupSettings.read(file, target.passphrase());
        } catch (IOException e) {
            throw Reason.FAILED
                    .because(
                            "BACKUP_SETTINGS_UNREADABLE",
                            "Cannot read the settings in {0}: {1}",
                            id,
                            e)
                    .causedBy(e);
        }
    }

    /** Returns whether a backup has the file with the plugins and the audit log. */
    public boolean hasAttachments(String id) {
        return AvailableBackup.isNodeBackup(id)
                ? archive.hasAttachments(Path.of(id))
                : repository.find(id).attachments() != null;
    }

    /**
     * Durably copies a backup's plugins and audit log to a file, if it has them. Damage does not
     * fail the copy, because it must not prevent the restore of the messages. The reader of the
     * file detects it.
     */
    public void fetchAttachments(String id, Path file) throws IOException {
        if (hasAttachments(id)) {
            try (InputStream in = attachments(id)) {
                BackupAttachments.write(
                        file, channel -> in.transferTo(Channels.newOutputStream(channel)));
            }
        }
    }

    /**
     * Opens the attachments of a backup that has them. The stream ends early where they are lost.
     */
    public InputStream attachments(String id) throws IOException {
        if (AvailableBackup.isNodeBackup(id)) {
            Path file = Path.of(id, BackupAttachments.IN_BACKUP);
            return Files.exists(file) ? Files.newInputStream(file) : InputStream.nullInputStream();
        }
        ClusterBackup backup = repository.find(id);
        return repository.read(backup, Objects.requireNonNull(backup.attachments()));
    }

    /**
     * Returns the local directory of one group's backup.
     *
     * @param scratch an absent directory, into which a cluster backup is downloaded
     */
    public Path fetch(String id, String group, Path scratch, BackupProgress progress) {
        if (AvailableBackup.isNodeBackup(id)) {
            return localDirectory(id, group);
        }
        // Repeating the last report lets the caller cancel a download that waits for the target.
        Runnable[] report = {() -> progress.copied(0, 0)};
        BackupRepository retrying = repository.retrying(() -> report[0].run());
        retrying.download(
                retrying.find(id),
                group,
                scratch,
                (done, total) -> {
                    report[0] = () -> progress.copied(done, total);
                    report[0].run();
                });
        return scratch;
    }

    /**
     * Returns one group's backup for reading in parts.
     *
     * @param scratch an absent directory, which holds the latest part of a cluster backup
     * @param admission receives the bytes of each part before its download, and may refuse it
     * @param onActivity runs frequently, and may throw to cancel the reader
     */
    public BackupParts inParts(
            String id, String group, Path scratch, LongConsumer admission, Runnable onActivity) {
        if (AvailableBackup.isNodeBackup(id)) {
            return _ -> {
                onActivity.run();
                return localDirectory(id, group);
            };
        }
        BackupRepository retrying = repository.retrying(onActivity);
        GroupFiles files = retrying.files(retrying.find(id), group);
        return part -> {
            DirectoryTrees.discard(scratch);
            admission.accept(files.bytes(part));
            files.download(part, scratch, (_, _) -> onActivity.run());
            return scratch;
        };
    }

    @Override
    public void close() {
        holds.close();
        repository.close();
    }
}
