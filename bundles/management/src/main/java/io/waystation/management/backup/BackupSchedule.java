package io.waystation.management.backup;

import io.waystation.spi.GroupName;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Backs up this node's groups at an interval, verifies each backup, and then deletes old ones. Not
 * thread-safe.
 */
public final class BackupSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
    private static final BackupRuns.Requester SCHEDULE =
            new BackupRuns.Requester("schedule", "automatic");
    private static final Duration RETRY_DELAY_MAX = Duration.ofMinutes(15);

    private final BackupRuns runs;
    private final ScheduledSets sets;
    private final Duration interval;
    private final int keep;
    private final InstantSource clock;
    private long nextAttemptNs = System.nanoTime();

    /**
     * Whether the next backup must be full. Set when an incremental backup fails, because its base
     * may be damaged.
     */
    private boolean isFullBackupDue;

    /**
     * Creates a schedule that writes a backup to {@code directory} once per {@code interval}, and
     * retains the newest {@code keep} backups.
     */
    public BackupSchedule(
            BackupRuns runs,
            Path directory,
            String node,
            Duration interval,
            int keep,
            InstantSource clock) {
        this.runs = runs;
        this.sets = new ScheduledSets(directory, node);
        this.interval = interval;
        this.keep = keep;
        this.clock = clock;
        runs.setScheduledDirectory(directory);
    }

    /** Runs a backup if one is due, and blocks until it ends. Call it every few seconds. */
    public void poll() {
        if (System.nanoTime() - nextAttemptNs < 0 || runs.isBusy()) {
            return;
        }
        List<GroupName> groups = List.copyOf(runs.service().strategies().keySet());
        Instant now = clock.instant();
        try {
            Path latest = sets.latest(now).orElse(null);
            if (!groups.isEmpty()
                    && (latest == null || !sets.timeOf(latest).plus(interval).isAfter(now))) {
                backUp(groups, sets.directory(now), isFullBackupDue ? null : latest);
            }
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "The scheduled backup into {} failed and will be retried: {}",
                    sets.root(),
                    e.toString());
            runs.raiseAlarm(groups);
            nextAttemptNs =
                    System.nanoTime() + Math.min(interval.toNanos(), RETRY_DELAY_MAX.toNanos());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void backUp(List<GroupName> groups, Path set, @Nullable Path base)
            throws IOException, InterruptedException {
        List<BackupRun> started = runs.begin(groups, set, base, SCHEDULE);
        Optional<String> failure = runs.awaitFailure(started);
        if (failure.isEmpty()) {
            failure = runs.awaitFailure(runs.check(runs.archive().in(set), SCHEDULE));
        }
        isFullBackupDue = failure.isPresent() && base != null;
        if (failure.isPresent()) {
            sets.delete(set);
            throw new IOException(failure.get());
        }
        Optional<String> warning = runs.warning(started);
        if (warning.isPresent()) {
            // A backup with a warning may lack recent data, so keep all older verified backups and
            // delete only the unverified ones.
            sets.deleteUnverifiedBefore(set);
            throw new IOException(set + " is kept, but is not confirmed. " + warning.get());
        }
        sets.complete(set, keep);
    }
}
