package io.waystation.management.recovery.backup.repository;

import io.waystation.management.ManagementException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the backups that one reader uses from being deleted, until it is closed
 * (docs/design/backup.md#cluster-backups). A hold is an empty object {@code RUN.reader.EXPIRY.ID}
 * beside the backup's manifest, so it reaches every node and cluster that uses the target.
 * Thread-safe; methods block.
 */
public final class BackupHolds implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupHolds.class);

    /** What exceeds the renewal interval allows for outages of the target and for clock skew. */
    private static final Duration LIFETIME = Duration.ofMinutes(30);

    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(5);
    private static final Pattern HOLD =
            Pattern.compile(".*/(" + Series.RUN + ")\\.reader\\.([0-9]{1,18})\\.[0-9a-f-]+");
    private static final Pattern SCHEDULED_SET = Pattern.compile(".+-(" + Series.RUN + ")");

    private record Location(ObjectStore store, String key) {}

    private final InstantSource clock;
    private final Duration renewalInterval;
    private final String reader = UUID.randomUUID().toString();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Set<Location> backups = new HashSet<>();

    /** The objects that this reader has written, by their expiry in epoch milliseconds. */
    private final TreeMap<Long, Set<Location>> written = new TreeMap<>();

    /** Holds the given node backups. The launcher loads this class by name. */
    public BackupHolds(List<Path> nodeBackups) {
        this(nodeBackups, InstantSource.system(), RENEWAL_INTERVAL);
    }

    BackupHolds(List<Path> nodeBackups, InstantSource clock, Duration renewalInterval) {
        this.clock = clock;
        this.renewalInterval = renewalInterval;
        nodeBackups.forEach(this::add);
    }

    /** Holds a cluster backup in a target that is a directory. */
    public static BackupHolds inDirectory(Path target, String id) {
        BackupHolds holds = new BackupHolds(List.of());
        holds.addClusterBackup(new DirectoryStore(target), id);
        return holds;
    }

    void addClusterBackup(ObjectStore store, String id) {
        add(store, id.replace("/", "/backups/"));
    }

    /** Holds a node backup or a group's directory in it, if a schedule may delete it. */
    void add(Path directory) {
        Path path = directory.toAbsolutePath().normalize();
        for (Path set : List.of(path, path.resolve("..").normalize())) {
            Matcher name = SCHEDULED_SET.matcher(String.valueOf(set.getFileName()));
            if (name.matches()) {
                add(parentStore(set), name.group() + "/" + name.group(1));
                return;
            }
        }
    }

    private synchronized void add(ObjectStore store, String key) {
        Location backup = new Location(store, key);
        if (closed.getCount() > 0 && backups.add(backup)) {
            if (backups.size() == 1) {
                Thread.ofPlatform().daemon().name("backup-holds").start(this::renewUntilClosed);
            }
            write(backup);
        }
    }

    private void renewUntilClosed() {
        try {
            while (!closed.await(renewalInterval.toMillis(), TimeUnit.MILLISECONDS)) {
                renew();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Earlier objects stay until they expire, because a listing could miss a replaced one. */
    private synchronized void renew() {
        backups.forEach(this::write);
        deleteUpTo(clock.millis());
    }

    private void write(Location backup) {
        long expiryMs = clock.millis() + LIFETIME.toMillis();
        String key = backup.key + ".reader." + expiryMs + "." + reader;
        try {
            backup.store.put(key, new byte[0]);
            written.computeIfAbsent(expiryMs, _ -> new HashSet<>())
                    .add(new Location(backup.store, key));
        } catch (ManagementException e) {
            // A restore must also work with read-only access.
            LOG.warn("Cannot keep {} from being pruned: {}", backup.key, e.getMessage());
        }
    }

    private void deleteUpTo(long expiryMs) {
        while (!written.isEmpty() && written.firstKey() <= expiryMs) {
            for (Location hold : written.pollFirstEntry().getValue()) {
                try {
                    hold.store.delete(hold.key);
                } catch (ManagementException e) {
                    LOG.debug("The hold {} stays until it expires: {}", hold.key, e.getMessage());
                }
            }
        }
    }

    /** Returns whether something reads a scheduled node backup. */
    public static boolean isHeld(Path set) {
        return !heldRuns(parentStore(set), String.valueOf(set.getFileName())).isEmpty();
    }

    /** Returns the runs in a directory that something reads, and deletes the expired holds. */
    static Set<String> heldRuns(ObjectStore store, String directory) {
        long nowMs = System.currentTimeMillis();
        Set<String> runs = new HashSet<>();
        for (String key : store.list(directory)) {
            Matcher hold = HOLD.matcher(key);
            if (hold.matches() && Long.parseLong(hold.group(2)) > nowMs) {
                runs.add(hold.group(1));
            } else if (hold.matches()) {
                store.delete(key);
            }
        }
        return runs;
    }

    /** Returns the error of a deletion that a hold prevents. */
    static ManagementException refusal(String backup) {
        return ManagementException.Reason.CONFLICT.because(
                "BACKUP_BEING_READ",
                "The backup {0} is being read; retry when that restore or verification has ended,"
                        + " or {1} minutes after it was killed",
                backup,
                LIFETIME.toMinutes());
    }

    private static ObjectStore parentStore(Path set) {
        return new DirectoryStore(Objects.requireNonNull(set.toAbsolutePath().getParent()));
    }

    @Override
    public synchronized void close() {
        closed.countDown();
        backups.clear();
        deleteUpTo(Long.MAX_VALUE);
    }
}
