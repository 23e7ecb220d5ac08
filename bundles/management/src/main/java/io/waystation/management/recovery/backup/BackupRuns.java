package io.waystation.management.recovery.backup;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.store.BackupArchive;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSets;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.GroupBackups;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.LocalBroker;
import io.waystation.management.recovery.backup.BackupRun.Kind;
import io.waystation.management.recovery.backup.repository.BackupHolds;
import io.waystation.management.recovery.transfer.Attachments;
import io.waystation.management.recovery.transfer.SettingsBackup;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Creates and verifies backups, one at a time on a dedicated thread. Thread-safe. */
public final class BackupRuns implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupRuns.class);

    private static final long CLOSE_S_MAX = 10;
    private static final String ENDED = "_ENDED";

    private final LocalBroker broker;
    private final ActionGuard guard;
    private final KeyValueCache shared;
    private final InstantSource clock;
    private final NodeRunFile history;
    private final SettingsBackup settings;
    private final Attachments attachments;
    private final ScratchSpace scratch;
    private final BackupLocationAlarm location;
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    task -> Thread.ofPlatform().daemon().name("backups").unstarted(task));

    private volatile boolean isClosed;
    private final AtomicReference<BackupHolds> restoreHold =
            new AtomicReference<>(new BackupHolds(List.of()));

    /** The long-running part of a backup or verification, executed on the backup thread. */
    private interface Work {
        Result execute(BackupProgress progress);
    }

    /** The user who requested a backup operation and their client address, for the audit log. */
    record Requester(String who, String from) {}

    private record Result(BackupSummary backup, long messages, Text warning) {
        static Result of(BackupJob.Written group) {
            return new Result(group.summary(), 0, Text.join(" ", group.warnings()));
        }
    }

    BackupRuns(
            Path data,
            SettingsBackup settings,
            Attachments attachments,
            ScratchSpace scratch,
            LocalBroker broker,
            ActionGuard guard,
            KeyValueCache shared,
            InstantSource clock) {
        this.settings = settings;
        this.attachments = attachments;
        this.scratch = scratch;
        history = new NodeRunFile(data);
        this.broker = broker;
        this.guard = guard;
        this.shared = shared;
        this.clock = clock;
        location = new BackupLocationAlarm(data);
        history.list().reversed().stream()
                .filter(run -> run.kind() == Kind.BACKUP && run.state() == BackupRun.State.DONE)
                .findFirst()
                .ifPresent(this::recordLocation);
    }

    /** Returns the alarms about the location of this node's backups. */
    public NodeAlarmSource alarms() {
        return location;
    }

    void setScheduledDirectory(Path directory) {
        location.setScheduled(directory);
    }

    /** Returns the latest 500 runs, oldest first. */
    public List<BackupRun> list() {
        return history.list();
    }

    boolean isBusy() {
        return !list().stream().allMatch(BackupRun::isOver);
    }

    /** What follows some runs, given their results. */
    interface Continuation<T> {
        CompletableFuture<T> apply(List<BackupRun> ended) throws IOException;
    }

    /** Continues on the backup thread once the given runs have ended. */
    <T> CompletableFuture<T> after(List<BackupRun> started, Continuation<T> next) {
        List<Long> ids = started.stream().map(BackupRun::id).toList();
        return CompletableFuture.completedFuture(ids)
                .thenComposeAsync(
                        _ -> {
                            try {
                                return next.apply(
                                        list().stream()
                                                .filter(run -> ids.contains(run.id()))
                                                .toList());
                            } catch (IOException e) {
                                return CompletableFuture.failedFuture(e);
                            }
                        },
                        thread);
    }

    /** Returns this node's groups, of which there are none while no broker runs. */
    List<GroupName> hostedGroups() {
        try {
            return List.copyOf(service().strategies().keySet());
        } catch (ManagementException noBroker) {
            return List.of();
        }
    }

    /** Raises the alarm for a failed backup. */
    void raiseAlarm(List<GroupName> groups) {
        groups.forEach(
                group -> LastBackups.recordResult(shared, group.value(), false, clock.millis()));
    }

    /**
     * Returns the local broker's backup service.
     *
     * @throws ManagementException FAILED if no broker runs on this node
     */
    GroupBackups service() {
        return broker.service(GroupBackups.class);
    }

    /** Returns the local broker's service for reading backups. Fails like {@link #service}. */
    BackupArchive archive() {
        return broker.service(BackupArchive.class);
    }

    /** See {@link SettingsBackup#passphrase}. Blocks. */
    String passphrase(@Nullable String given) {
        return settings.passphrase(given);
    }

    /**
     * Starts a backup of the given broker groups, after marking the target directory as incomplete.
     *
     * @throws ManagementException INVALID if the directory is not empty, FAILED if it cannot be
     *     created, CONFLICT if another run is in progress
     */
    synchronized List<BackupRun> begin(
            List<GroupName> groups,
            Path directory,
            @Nullable Path base,
            String passphrase,
            Requester requester) {
        checkNotBusy();
        BackupJob job =
                new BackupJob(
                        new BackupJob.Services(
                                service(),
                                archive(),
                                broker.service(BackupSets.class),
                                settings,
                                attachments),
                        groups,
                        directory,
                        base,
                        passphrase);
        return groups.stream()
                .map(group ->
                        begin(
                                Kind.BACKUP,
                                group,
                                directory.resolve(group.value()),
                                requester,
                                progress -> Result.of(job.write(group, progress))))
                .toList();
    }

    /**
     * Starts verifying backups.
     *
     * @throws ManagementException CONFLICT if another run is in progress
     */
    List<BackupRun> check(Path directory, Requester requester) {
        DirectoryBackup backups = DirectoryBackup.in(directory, archive());
        BackupHolds hold = backups.hold();
        try {
            return check(backups, requester);
        } finally {
            thread.execute(hold::close);
        }
    }

    private synchronized List<BackupRun> check(DirectoryBackup backups, Requester requester) {
        checkNotBusy();
        BackupArchive archive = archive();
        return backups.groups().stream()
                .map(backup ->
                        begin(
                                Kind.CHECK,
                                backup.origin().group(),
                                backup.folder(),
                                requester,
                                progress ->
                                        new Result(
                                                backup.summary(),
                                                backups.verify(backup, archive, scratch, progress),
                                                Text.EMPTY)))
                .toList();
    }

    /** Keeps the backup that the next start restores, in place of an earlier request's. */
    void holdForRestore(DirectoryBackup backup) {
        restoreHold.getAndSet(backup.hold()).close();
    }

    /**
     * Records the restore that the launcher has reported in a file, if any, and deletes the file.
     */
    void recordRestore(Path report) {
        if (Files.notExists(report)) {
            return;
        }
        Map<String, String> fields = new HashMap<>();
        try {
            Files.readAllLines(report).stream()
                    .map(line -> line.split(" = ", 2))
                    .filter(parts -> parts.length == 2)
                    .forEach(parts -> fields.put(parts[0], parts[1]));
            Files.delete(report);
        } catch (IOException e) {
            LOG.warn("Cannot record the restore in {}: {}", report, e.toString());
            return;
        }
        long nowMs = clock.millis();
        BackupRun started =
                history.add(
                        Kind.RESTORE,
                        fields.getOrDefault("group", ""),
                        fields.getOrDefault("folder", ""),
                        nowMs);
        String failure = fields.getOrDefault("failure", "");
        BackupSummary extent =
                new BackupSummary(Long.parseLong(fields.getOrDefault("position", "0")), 0, 0);
        end(
                failure.isEmpty()
                        ? started.ended(extent, 0, Text.EMPTY, nowMs)
                        : started.failed(Text.plain(failure), nowMs),
                fields.getOrDefault("who", ""),
                fields.getOrDefault("from", ""));
    }

    private void checkNotBusy() {
        if (isBusy()) {
            throw Rejection.BACKUP_IN_PROGRESS.exception();
        }
    }

    private BackupRun begin(
            Kind kind, GroupName group, Path directory, Requester requester, Work work) {
        BackupRun run = history.add(kind, group.value(), directory.toString(), clock.millis());
        thread.execute(() -> end(execute(run, work), requester.who(), requester.from()));
        return run;
    }

    private BackupRun execute(BackupRun started, Work work) {
        BackupRun[] run = {started};
        try {
            Result result =
                    work.execute((bytes, total) -> {
                        if (isClosed) {
                            throw new WaystationException(Category.ERROR, "the node is stopping");
                        }
                        run[0] = run[0].copied(bytes, total, clock.millis());
                        history.update(run[0]);
                    });
            return run[0].ended(
                    result.backup(), result.messages(), result.warning(), clock.millis());
        } catch (WaystationException e) {
            return run[0].failed(Text.of(e), clock.millis());
        } catch (RuntimeException e) {
            LOG.error("{} {} failed", started.kind(), started.folder(), e);
            return run[0].failed(Text.valueOf(e), clock.millis());
        }
    }

    private void end(BackupRun ended, String who, String from) {
        boolean isSuccess = ended.failure().isEmpty();
        recordLocation(ended);
        String after = ended.folder() + " position=" + ended.position();
        try {
            guard.record(
                    who,
                    from,
                    ended.kind() + ENDED,
                    new Change(
                            ended.group(),
                            "",
                            after
                                    + " bytes="
                                    + ended.bytesTotal()
                                    + (ended.warning().isEmpty() ? "" : " unconfirmed")),
                    isSuccess
                            ? Text.plain(ActionGuard.DONE)
                            : ActionGuard.failure(Reason.FAILED, ended.failure()));
        } finally {
            history.update(ended);
        }

        // Do not record a backup that finished with a warning as the group's latest backup. It may
        // lack recent data, so it must not clear a backup alarm.
        if (ended.kind() == Kind.BACKUP && ended.warning().isEmpty()) {
            LastBackups.recordResult(shared, ended.group(), isSuccess, clock.millis());
        }
    }

    private void recordLocation(BackupRun run) {
        if (run.kind() == Kind.BACKUP && run.state() == BackupRun.State.DONE) {
            location.setNewest(Path.of(run.folder()));
        }
    }

    /**
     * Aborts the backup or verification in progress. The directory of an aborted backup is left
     * empty.
     */
    @Override
    public void close() {
        isClosed = true;
        thread.shutdown();
        Objects.requireNonNull(restoreHold.get()).close();
        try {
            if (!thread.awaitTermination(CLOSE_S_MAX, TimeUnit.SECONDS)) {
                LOG.warn("A backup is still running at shutdown; it is incomplete");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
