package io.waystation.management.recovery.backup.repository;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.state.Sha256;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backups that one cluster wrote to a target with one passphrase. Methods block, and throw a
 * {@link ManagementException} if the target fails. Thread-safe.
 *
 * <p>A manifest has three lines: the format and its version, the SHA-256 hash of the third line,
 * and a {@link ClusterBackup} as JSON.
 */
public final class Series {
    /** The limit for a manifest, a group's index and the controller's state. */
    static final int OBJECT_BYTES_MAX = 64 << 20;

    private static final String FORMAT = "waystation-cluster-backup ";
    private static final int VERSION = 1;
    static final Pattern RUN = Pattern.compile("[0-9]{8}T[0-9]{6}Z");

    private final ObjectStore store;
    private final String clusterId;
    private final @Nullable SeriesKey key;
    private final String name;
    private final boolean resumes;

    Series(ObjectStore store, String clusterId, String passphrase) {
        this(
                store,
                clusterId,
                passphrase.isEmpty() ? null : SeriesKey.derive(clusterId, passphrase),
                false);
    }

    private Series(ObjectStore store, String clusterId, @Nullable SeriesKey key, boolean resumes) {
        this.store = store;
        this.clusterId = clusterId;
        this.key = key;
        this.resumes = resumes;
        name = key == null ? clusterId : clusterId + "." + key.id();
    }

    /**
     * Returns a view in which the uploads of failed runs are kept for later runs, and used by them.
     */
    public Series resuming() {
        return new Series(store, clusterId, key, true);
    }

    boolean resumes() {
        return resumes;
    }

    /** Returns a blob name that reveals nothing about the content without the passphrase. */
    String nameByContent(String run, String sha256) {
        byte[] input = (run + sha256).getBytes(StandardCharsets.UTF_8);
        ByteBuffer hash =
                ByteBuffer.wrap(key == null ? Sha256.newDigest().digest(input) : key.mac(input));
        return run + "/" + new UUID(hash.getLong(), hash.getLong());
    }

    /** Returns the series' directory in the target. */
    public String name() {
        return name;
    }

    /** Returns the ids of the runs that wrote a manifest, newest first. */
    public List<String> runs() {
        return names("backups")
                .filter(RUN.asMatchPredicate())
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** Returns the runs whose backups something is reading. */
    Set<String> heldRuns() {
        return BackupHolds.heldRuns(store, name + "/backups");
    }

    /** Returns the names of the objects in a directory of this series. */
    Stream<String> names(String directory) {
        String path = name + "/" + directory;
        return store.list(path).stream().map(each -> each.substring(path.length() + 1));
    }

    /** Returns the manifest that a run wrote, or empty if it is missing or damaged. */
    public Optional<ClusterBackup> manifest(String run) {
        String[] lines =
                get("backups/" + run)
                        .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                        .orElse("")
                        .split("\n", 3);
        if (lines.length < 3 || !lines[0].matches(FORMAT + "[0-9]{1,9}")) {
            return Optional.empty();
        }
        if (Integer.parseInt(lines[0].substring(FORMAT.length())) > VERSION) {
            throw Reason.CONFLICT.because(
                    "BACKUP_NEWER_RELEASE",
                    "The backup {0}/{1} was written by a newer release; upgrade this node",
                    name,
                    run);
        }
        return Optional.of(lines[2].getBytes(StandardCharsets.UTF_8))
                .filter(json -> Sha256.hex(json).equals(lines[1]))
                .flatMap(json -> parse(json, ClusterBackup.class))
                .filter(backup -> (name + "/" + run).equals(backup.id()))
                .filter(backup -> clusterId.equals(backup.clusterId()))
                .filter(backup -> backup.isEncrypted() == (key != null));
    }

    /**
     * Completes a backup. Checks that all its blobs exist, stores the controller's state, and
     * writes the manifest last.
     *
     * @param failures one sentence for each group that this run could not copy
     */
    public ClusterBackup complete(
            String run,
            String clusterName,
            long startedMs,
            List<GroupCopy> groups,
            List<Text> failures,
            byte[] controllerState,
            @Nullable List<Blob> attachments) {
        ClusterBackup backup =
                new ClusterBackup(
                        name + "/" + run,
                        clusterId,
                        clusterName,
                        startedMs,
                        key != null,
                        groups,
                        add(run, controllerState),
                        Stream.concat(
                                        failures.stream(),
                                        groups.stream()
                                                .filter(copy -> !copy.isConfirmed())
                                                .map(Series::warning))
                                .toList(),
                        attachments);
        Set<String> needed = new HashSet<>();
        if (!collectBlobs(backup, needed)
                || !names("data").collect(Collectors.toSet()).containsAll(needed)) {
            throw Reason.FAILED.because(
                    "BACKUP_OBJECTS_MISSING",
                    "Objects of the new backup are missing from the target; check that all nodes"
                            + " share it and that nothing else deletes from it");
        }
        byte[] json = json(backup);
        String text =
                FORMAT
                        + VERSION
                        + "\n"
                        + Sha256.hex(json)
                        + "\n"
                        + new String(json, StandardCharsets.UTF_8);
        put("backups/" + run, text.getBytes(StandardCharsets.UTF_8));
        return backup;
    }

    private static Text warning(GroupCopy copy) {
        return Text.of(
                "BACKUP_UNCONFIRMED",
                "Group {0} had no reachable master, or is a mirror that did not follow its primary,"
                        + " so its backup can lack messages or include unacknowledged ones.",
                copy.group());
    }

    /** Adds the names of a backup's blobs to a set. Returns false if an index is unreadable. */
    boolean collectBlobs(ClusterBackup backup, Set<String> names) {
        boolean isComplete = true;
        names.add(backup.controller().name());
        Stream.ofNullable(backup.attachments())
                .flatMap(List::stream)
                .map(Blob::name)
                .forEach(names::add);
        for (GroupCopy copy : backup.groups()) {
            names.add(copy.index().name());
            Optional<GroupIndex> index = index(copy);
            index.ifPresent(found -> found.blobs().map(Blob::name).forEach(names::add));
            isComplete &= index.isPresent();
        }
        return isComplete;
    }

    /** Returns whether all blobs of a copy exist. It does not read them. */
    public boolean hasAllBlobs(GroupCopy copy) {
        Set<String> stored = names("data").collect(Collectors.toSet());
        return index(copy)
                .filter(index -> index.blobs().map(Blob::name).allMatch(stored::contains))
                .isPresent();
    }

    Optional<GroupIndex> index(GroupCopy copy) {
        // A restore checks the free disk space against the size in the manifest.
        return read(copy.index())
                .flatMap(json -> parse(json, GroupIndex.class))
                .filter(index -> index.blobs().mapToLong(Blob::bytes).sum() == copy.bytes());
    }

    /** Returns a stream that stores its bytes as new blobs. */
    public BlobStream newBlobs(String run) {
        return new BlobStream(part -> add(run, part));
    }

    /** Stores a new blob, and verifies it by reading it back. */
    Blob add(String run, byte[] content) {
        return add(
                new Blob(run + "/" + UUID.randomUUID(), content.length, Sha256.hex(content)),
                content);
    }

    Blob add(Blob blob, byte[] content) {
        put("data/" + blob.name(), content);
        return blob;
    }

    /** Returns a blob's content, or empty if it is missing or damaged. */
    Optional<byte[]> read(Blob blob) {
        return get("data/" + blob.name())
                .filter(content -> content.length == blob.bytes())
                .filter(content -> Sha256.hex(content).equals(blob.sha256()));
    }

    ManagementException damaged(Blob blob) {
        return Reason.INVALID.because(
                "BACKUP_OBJECT_DAMAGED",
                "The object {0}/data/{1} is missing or damaged; use another backup",
                name,
                blob.name());
    }

    private void put(String path, byte[] content) {
        if (content.length > OBJECT_BYTES_MAX) {
            throw Reason.FAILED.because(
                    "BACKUP_INDEX_SIZE",
                    "The index of a group's backup is limited to 64 MiB; shorten the group's"
                            + " retention");
        }
        String object = name + "/" + path;
        store.put(object, key == null ? content : key.encrypt(object, content));
        if (get(path).filter(stored -> Arrays.equals(stored, content)).isEmpty()) {
            throw Rejection.TARGET_CORRUPTS.exception(object);
        }
    }

    private Optional<byte[]> get(String path) {
        String object = name + "/" + path;
        // The margin is for the encryption's tags.
        return store.get(object, OBJECT_BYTES_MAX + (1 << 20))
                .flatMap(stored -> key == null ? Optional.of(stored) : key.decrypt(object, stored));
    }

    void delete(String path) {
        store.delete(name + "/" + path);
    }

    static byte[] json(Object value) {
        try {
            return LENIENT.writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <T> Optional<T> parse(byte[] json, Class<T> type) {
        try {
            return Optional.ofNullable(LENIENT.readValue(json, type));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
