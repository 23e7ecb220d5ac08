package io.waystation.management.recovery.backup.repository;

import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSettings;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.spi.text.Text;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cluster backups in a target, from any number of clusters. Methods block, and throw a {@link
 * ManagementException} whose message states the cause and the remedy. Thread-safe.
 */
public final class BackupRepository implements AutoCloseable {
    /** The file that marks a directory as a target. It is absent if the share is not mounted. */
    private static final String MARKER = "waystation-backups";

    private static final Pattern SERIES = Pattern.compile("([A-Za-z0-9-]{1,64})(\\.[0-9a-f]{16})?");
    private static final Pattern BACKUP_ID = Pattern.compile("(" + SERIES + ")/[0-9]{8}T[0-9]{6}Z");

    private final BackupTarget target;
    private final ObjectStore store;

    /**
     * The content of a target.
     *
     * @param backups the complete backups, newest first
     * @param unreadable one sentence for each series or backup that cannot be read
     */
    public record Listing(List<ClusterBackup> backups, List<Text> unreadable) {}

    private BackupRepository(BackupTarget target, ObjectStore store) {
        this.target = target;
        this.store = store;
    }

    /** Opens a target without contacting it. */
    public static BackupRepository open(BackupTarget target, Outbound outbound) {
        return new BackupRepository(
                target,
                target.inBucket()
                        ? BucketStore.open(target, outbound)
                        : new DirectoryStore(Path.of(target.location()).normalize()));
    }

    /**
     * Returns a view whose requests outlast an outage of five minutes. Closing either closes both.
     *
     * @param onActivity runs before each request and while one waits for a retry; it may throw to
     *     cancel it
     */
    public BackupRepository retrying(Runnable onActivity) {
        return new BackupRepository(target, new RetryingStore(store, onActivity));
    }

    /** Returns the series that a cluster writes with this target's passphrase. */
    public Series series(String clusterId) {
        return new Series(store, clusterId, target.passphrase());
    }

    /** Lists the backups of all clusters. */
    public Listing list() {
        List<ClusterBackup> backups = new ArrayList<>();
        List<Text> unreadable = new ArrayList<>();
        for (String name :
                store.roots().stream().filter(SERIES.asMatchPredicate()).sorted().toList()) {
            if (store.list(name + "/backups").isEmpty()) {
                continue;
            }
            Optional<Series> series = unlock(name);
            if (series.isEmpty()) {
                unreadable.add(locked(name));
                continue;
            }
            for (String run : series.get().runs()) {
                try {
                    series.get()
                            .manifest(run)
                            .ifPresentOrElse(
                                    backups::add, () -> unreadable.add(missing(name + "/" + run)));
                } catch (ManagementException e) {
                    // A cluster that shares the target may run a newer release.
                    if (e.reason() != Reason.CONFLICT) {
                        throw e;
                    }
                    unreadable.add(e.text());
                }
            }
        }
        backups.sort(Comparator.comparing(ClusterBackup::run).reversed());
        return new Listing(List.copyOf(backups), List.copyOf(unreadable));
    }

    /** Lists the series of all clusters, whatever their passphrases. */
    public List<StoredSeries> listSeries() {
        List<StoredSeries> all = new ArrayList<>();
        for (String name :
                store.roots().stream().filter(SERIES.asMatchPredicate()).sorted().toList()) {
            List<String> manifests = manifests(name);
            if (!manifests.isEmpty() || !blobs(name).isEmpty()) {
                String newest = manifests.isEmpty() ? "" : manifests.getLast();
                all.add(
                        new StoredSeries(
                                name,
                                name.contains("."),
                                manifests.size(),
                                newest.substring(newest.lastIndexOf('/') + 1)));
            }
        }
        return all;
    }

    /**
     * Deletes a series, manifests first, and no other file in its directory. It needs no
     * passphrase, and can be repeated after an interruption.
     *
     * @throws ManagementException NOT_FOUND if there is no such series, CONFLICT if it has a reader
     */
    public void deleteSeries(String name) {
        if (listSeries().stream().noneMatch(series -> series.name().equals(name))) {
            throw ManagementException.notFound("backup series", name);
        }
        Optional<String> held = BackupHolds.heldRuns(store, name + "/backups").stream().findAny();
        if (held.isPresent()) {
            throw BackupHolds.refusal(name + "/" + held.get());
        }
        manifests(name).forEach(store::delete);
        blobs(name).forEach(store::delete);
    }

    private List<String> manifests(String series) {
        return keys(series + "/backups", Series.RUN.pattern());
    }

    private List<String> blobs(String series) {
        return keys(series + "/data", Series.RUN + "/[0-9a-f-]{36}");
    }

    private List<String> keys(String directory, String pattern) {
        return store.list(directory).stream()
                .filter(
                        Pattern.compile(Pattern.quote(directory + "/") + pattern)
                                .asMatchPredicate())
                .sorted()
                .toList();
    }

    /**
     * Returns a backup by its id.
     *
     * @throws ManagementException NOT_FOUND if it is missing or damaged, INVALID if it needs
     *     another passphrase
     */
    public ClusterBackup find(String id) {
        return seriesOf(id)
                .manifest(id.substring(id.indexOf('/') + 1))
                .orElseThrow(() -> new ManagementException(Reason.NOT_FOUND, missing(id)));
    }

    /** Adds a backup to a reader's holds. */
    void hold(String id, BackupHolds holds) {
        if (BACKUP_ID.matcher(id).matches()) {
            holds.addClusterBackup(store, id);
        }
    }

    /** Returns a backup's blobs up to the first damaged one. Each is downloaded when it is read. */
    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes only an Enumeration.
    InputStream read(ClusterBackup backup, List<Blob> blobs) {
        Series series = seriesOf(backup.id());
        Iterator<InputStream> parts =
                blobs.stream()
                        .map(series::read)
                        .takeWhile(Optional::isPresent)
                        .<InputStream>map(
                                content -> new ByteArrayInputStream(content.orElseThrow()))
                        .iterator();
        return new SequenceInputStream(
                new Enumeration<>() {
                    @Override
                    public boolean hasMoreElements() {
                        return parts.hasNext();
                    }

                    @Override
                    public InputStream nextElement() {
                        return parts.next();
                    }
                }) {
            // The inherited method would download the rest.
            @Override
            public void close() {}
        };
    }

    /** Returns the controller's state as it was passed to {@link Series#complete}. */
    public byte[] controllerState(ClusterBackup backup) {
        Series series = seriesOf(backup.id());
        return series.read(backup.controller())
                .orElseThrow(() -> series.damaged(backup.controller()));
    }

    /**
     * Writes one group's backup to a local directory, in the format of a node backup, and verifies
     * all checksums. The group's manifest is written last, so an interrupted download is not a
     * valid backup.
     *
     * @param directory an empty or absent directory
     * @param progress called after each 8 MiB; it may throw to cancel the download
     */
    public void download(
            ClusterBackup backup, String group, Path directory, BackupProgress progress) {
        files(backup, group).download("", directory, progress);
    }

    /** Returns the files of one group's backup. */
    GroupFiles files(ClusterBackup backup, String group) {
        Series series = seriesOf(backup.id());
        GroupCopy copy =
                backup.group(group)
                        .orElseThrow(() -> ManagementException.notFound("backup of group", group));
        return new GroupFiles(
                series, copy, series.index(copy).orElseThrow(() -> series.damaged(copy.index())));
    }

    /**
     * Writes, reads, lists and deletes a test object.
     *
     * @param whilePresent receives the object's name while it exists, for {@link #has}
     */
    public void test(Consumer<String> whilePresent) {
        String directory = "test." + UUID.randomUUID();
        String name = directory + "/object";
        byte[] content = name.getBytes(StandardCharsets.UTF_8);
        // List first, because some servers create a missing bucket at the first write.
        List<String> _ = store.list(directory);
        store.put(name, content);
        try {
            if (!has(name) || !store.list(directory).contains(name)) {
                throw Rejection.TARGET_CORRUPTS.exception(name);
            }
            whilePresent.accept(name);
        } finally {
            store.delete(name);
        }
    }

    /** Returns whether this node sees the object of a {@link #test} that is in progress. */
    public boolean has(String testObject) {
        byte[] expected = testObject.getBytes(StandardCharsets.UTF_8);
        return store.get(testObject, expected.length + 1)
                .filter(found -> Arrays.equals(found, expected))
                .isPresent();
    }

    /** Marks a directory as a target, for {@link #isMounted}. Does nothing in a bucket. */
    public void mark() {
        if (!isMounted()) {
            store.put(MARKER, new byte[0]);
        }
    }

    /**
     * Returns whether the target is a bucket, or a directory that was {@linkplain #mark marked}.
     */
    public boolean isMounted() {
        return target.inBucket() || store.get(MARKER, 1).isPresent();
    }

    private Series seriesOf(String id) {
        Matcher parts = BACKUP_ID.matcher(id);
        if (!parts.matches()) {
            throw new ManagementException(Reason.NOT_FOUND, missing(id));
        }
        return unlock(parts.group(1))
                .orElseThrow(() -> new ManagementException(Reason.INVALID, locked(parts.group(1))));
    }

    /** Opens a series by name. Returns empty if it needs another passphrase. */
    private Optional<Series> unlock(String name) {
        String[] parts = name.split("\\.", 2);
        String given = parts.length == 1 ? "" : target.passphrase();
        Series series = new Series(store, parts[0], given);
        if (!series.name().equals(name) && !given.isEmpty() && !BackupSettings.isDerived(given)) {
            series = new Series(store, parts[0], SeriesKey.derivedPassphrase(given));
        }
        return Optional.of(series).filter(each -> each.name().equals(name));
    }

    private static Text locked(String series) {
        return Text.of(
                        "BACKUP_PASSPHRASE_WRONG",
                        "The backups in {0} are encrypted with another passphrase; give the one"
                                + " that they were taken with",
                        series)
                .at("passphrase");
    }

    private static Text missing(String id) {
        return Text.of(
                "BACKUP_DAMAGED", "The backup {0} is missing or damaged; use another backup", id);
    }

    @Override
    public void close() {
        store.close();
    }
}
