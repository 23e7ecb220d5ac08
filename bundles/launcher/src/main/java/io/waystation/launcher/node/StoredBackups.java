package io.waystation.launcher.node;

import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.BackupSource;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.FileErrors;
import io.waystation.spi.WaystationException;
import io.waystation.store.lmdb.backup.BackupSet;
import io.waystation.store.lmdb.backup.LmdbBackupArchive;
import io.waystation.store.lmdb.env.Directories;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where an offline command finds its backup, in either format. Immutable.
 *
 * @param location a node backup, a directory of cluster backups, or {@code s3://BUCKET/PREFIX}
 * @param access the endpoint, keys and passphrase, by the names of the API's fields
 * @param backup the id of one of several backups; empty for the newest
 * @param scratch the directory for temporary files
 */
public record StoredBackups(String location, Map<String, ?> access, String backup, Path scratch) {
    private static final String IMPLEMENTATION =
            "io.waystation.management.recovery.backup.repository.OfflineSource";
    private static final String HOLDS =
            "io.waystation.management.recovery.backup.repository.BackupHolds";
    private static final Pattern SCHEDULED = Pattern.compile("-[0-9]{8}T[0-9]{6}Z");
    private static final String BUNDLES = "waystation-management|waystation-backup-libraries";

    public StoredBackups {
        location =
                location.startsWith("s3:")
                        ? location
                        : Path.of(location).toAbsolutePath().normalize().toString();
    }

    /** Uses an open backup. */
    @FunctionalInterface
    public interface Reader {
        void read(BackupSource source) throws IOException;
    }

    /** Opens the backup for a reader. A failure causes a {@link StartException}. */
    public void read(Reader reader) {
        read(null, List.of(), List.of(), reader);
    }

    /**
     * Opens the backups of a restore for a reader.
     *
     * @param until a point in time, or null
     * @param additional node backups of further groups
     * @param bases node backups from before that time; in a target they are found automatically
     */
    public void read(
            @Nullable Instant until, List<Path> additional, List<Path> bases, Reader reader) {
        boolean _ =
                reportingErrors(() -> {
                    try (OfflineBundles bundles = new OfflineBundles(scratch);
                            Closeable _ = hold(bundles, additional, bases);
                            BackupSource source = open(bundles, until, additional, bases)) {
                        reader.read(source);
                        return true;
                    }
                });
    }

    /** Keeps a node's schedule from deleting the named backups. A target holds its own. */
    private Closeable hold(OfflineBundles bundles, List<Path> additional, List<Path> bases)
            throws IOException {
        List<Path> scheduled =
                Stream.of(List.of(Path.of(location)), additional, bases)
                        .flatMap(List::stream)
                        .filter(path ->
                                Files.isDirectory(path)
                                        && SCHEDULED
                                                .matcher(path.toAbsolutePath().toString())
                                                .find())
                        .toList();
        return scheduled.isEmpty() || isTarget()
                ? () -> {}
                : bundles.create(Closeable.class, HOLDS, BUNDLES, scheduled);
    }

    private BackupSource open(
            OfflineBundles bundles,
            @Nullable Instant until,
            List<Path> additional,
            List<Path> bases)
            throws IOException {
        if (!isTarget()) {
            return new NamedBackups(
                    Stream.concat(Stream.of(Path.of(location)), additional.stream()).toList(),
                    bases,
                    Objects.toString(access.get("passphrase"), ""));
        }
        if (!additional.isEmpty() || !bases.isEmpty()) {
            throw new StartException(
                    "--with and --base apply only if the location is one node backup");
        }
        Map<String, Object> target = new HashMap<>(access);
        target.put("location", location);
        long untilMs = until == null ? 0 : Math.max(1, until.toEpochMilli());
        return bundles.create(
                BackupSource.class,
                IMPLEMENTATION,
                BUNDLES,
                target,
                backup,
                untilMs,
                new LmdbBackupArchive());
    }

    /**
     * Returns whether the location holds backups to choose from, instead of being a node backup.
     */
    private boolean isTarget() {
        Path directory = Path.of(location);
        for (Path each = directory; each != null; each = each.getParent()) {
            if (isSeries(each)) {
                throw new StartException(
                        "%s is a part of the cluster backups in %s. Name that directory, and choose with --list and --backup"
                                .formatted(location, each.getParent()));
            }
        }
        return location.startsWith("s3:")
                || !backup.isEmpty()
                || !Set.of("passphrase").containsAll(access.keySet())
                || Directories.list(directory).stream().anyMatch(StoredBackups::isSeries);
    }

    private static boolean isSeries(Path directory) {
        File[] manifests =
                directory
                        .resolve("backups")
                        .toFile()
                        .listFiles(file ->
                                file.isFile() && file.getName().matches("[0-9]{8}T[0-9]{6}Z"));
        return manifests != null && manifests.length > 0;
    }

    /** Fails if this is a node backup whose users and settings are missing or damaged. */
    public void checkSettings() {
        BackupSet.in(Path.of(location)).ifPresent(BackupSet::checkSettings);
    }

    /**
     * Returns whether this is a node backup whose settings need a passphrase that was not given.
     */
    public boolean areSettingsLocked() throws IOException {
        Path file = Path.of(location, BackupSettings.IN_BACKUP);
        return !access.containsKey("passphrase")
                && Files.isRegularFile(file)
                && BackupSettings.hasPassphrase(file);
    }

    /** Reads a secret from the first line of a file. */
    public static String readSecret(Path file) {
        return reportingErrors(() -> BackupSettings.readPassphrase(file));
    }

    /** An operation that reads or writes backups. */
    @FunctionalInterface
    public interface Work<T> {
        T get() throws IOException;
    }

    /**
     * Runs an operation, and converts its failures to a {@link StartException} with a message for
     * the operator.
     */
    public static <T> T reportingErrors(Work<T> work) {
        try {
            return work.get();
        } catch (IOException e) {
            throw new StartException(FileErrors.describe(e), e);
        } catch (WaystationException e) {
            throw new StartException(Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
        }
    }
}
