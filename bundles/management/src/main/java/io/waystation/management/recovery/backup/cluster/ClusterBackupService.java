package io.waystation.management.recovery.backup.cluster;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.state.PeriodicRefresh;
import io.waystation.management.core.state.SecretFile;
import io.waystation.management.recovery.backup.NodeExports;
import io.waystation.management.recovery.backup.repository.BackupRepository;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.backup.repository.Series;
import io.waystation.management.recovery.backup.repository.StoredSeries;
import io.waystation.management.recovery.transfer.BackupPassphrase;
import io.waystation.spi.WaystationException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** This node's part in the cluster's backups. Callers must check permissions. Thread-safe. */
public final class ClusterBackupService implements AutoCloseable {
    /** The file whose presence makes a standalone node start its management service. */
    private static final String MARKER = "management/backup-schedule";

    private final BackupNode node;
    private final TargetProbe probe;
    private final GroupCopier copier;
    private final Coordinator coordinator;
    private final PeriodicRefresh poller;

    /** Serves the other nodes' requests. Scheduled backups begin with {@link #start}. */
    public ClusterBackupService(BackupNode node, NodeExports exports, OperationRunner runner) {
        this.node = node;
        probe = new TargetProbe(node);
        copier = new GroupCopier(node);
        coordinator = new Coordinator(node, runner);
        runner.ledger().define(OperationType.CLUSTER_BACKUP, coordinator);
        poller = new PeriodicRefresh("backup-schedule", () -> poll(exports));
    }

    /** Starts following the schedule. */
    public void start() {
        poller.start();
    }

    /** The scheduler of both kinds of backup. */
    private void poll(NodeExports exports) {
        if (!node.isRestoring().getAsBoolean()) {
            exports.poll();
        }
        // A restore can also bring a schedule.
        if (isScheduled(node.shared().current())) {
            writeMarker();
        }
        if (!passphraseChange(node.shared().current()).isEmpty()) {
            node.shared().change(this::passphraseChange);
        }
        coordinator.poll();
    }

    /** Makes a schedule follow a new recovery passphrase, with a backup that is due at once. */
    private Map<String, String> passphraseChange(KeyValues shared) {
        Schedule stored = Schedule.STORED.read(shared).orElse(null);
        String passphrase = BackupPassphrase.ofSchedule(shared).orElse("");
        if (stored == null || stored.target().passphrase().equals(passphrase)) {
            return Map.of();
        }
        Map<String, String> changes = Schedule.STORED.changes(stored.withPassphrase(passphrase));
        changes.putAll(cancellation(shared));
        return changes;
    }

    /** Returns whether the shared key-values contain a backup schedule. */
    public static boolean isScheduled(KeyValues shared) {
        return Schedule.STORED.isIn(shared);
    }

    /** Returns whether the node with this data directory has seen a backup schedule. */
    public static boolean wasScheduled(Path data) {
        return Files.exists(data.resolve(MARKER));
    }

    private synchronized void writeMarker() {
        if (!wasScheduled(node.data())) {
            SecretFile.write(node.data().resolve(MARKER), "");
        }
    }

    /**
     * Returns when each group's newest verified cluster backup was taken, in epoch milliseconds. A
     * group without a known one is absent. Does not block.
     */
    public Map<String, Long> newestVerifiedMs() {
        return RunLedger.in(node.shared().current()).verified().stream()
                .collect(Collectors.toMap(VerifiedGroup::group, VerifiedGroup::takenMs));
    }

    /** Returns the schedule's target, including its secrets. Does not block. */
    public Optional<BackupTarget> configuredTarget() {
        return schedule().map(Schedule::target);
    }

    Optional<Schedule> schedule() {
        return Schedule.STORED.read(node.shared().current());
    }

    Schedule resolve(ScheduleRequest request) {
        return request.resolve(schedule(), node.shared());
    }

    ClusterBackupStatus status() {
        Optional<List<String>> existing = groupNames();
        KeyValues shared = node.shared().current();
        RunLedger ledger = RunLedger.in(shared);
        Map<String, VerifiedGroup> groups = new TreeMap<>();
        ledger.verified().forEach(known -> groups.put(known.group(), known));
        existing.ifPresent(names -> {
            groups.keySet().retainAll(names);
            names.forEach(name -> groups.putIfAbsent(name, new VerifiedGroup(name, 0, "", 0)));
        });
        Optional<Schedule> schedule = Schedule.STORED.read(shared);
        return new ClusterBackupStatus(
                schedule.map(ClusterBackupStatus.Settings::of).orElse(null),
                schedule.map(set -> ledger.nextMs(set, node.clock().millis()).orElse(0)).orElse(0L),
                List.copyOf(groups.values()),
                ledger.runs());
    }

    /** Returns the cluster's groups, or empty if they cannot be determined at the moment. */
    private Optional<List<String>> groupNames() {
        try {
            node.shared().refresh();
            return Optional.of(node.groups().get().stream().map(BrokerGroup::name).toList())
                    .filter(names -> !names.isEmpty());
        } catch (ManagementException | WaystationException e) {
            return Optional.empty();
        }
    }

    /** Tests the target and stores the schedule. Returns the nodes that could not test it. */
    List<String> setSchedule(ScheduleRequest request) {
        node.shared().refresh();
        Optional<Schedule> seen = schedule();
        Schedule next = request.resolve(seen, node.shared());
        List<String> untested = probe.verify(next.target());
        writeMarker();
        node.shared()
                .change(shared -> {
                    if (!Schedule.STORED.read(shared).equals(seen)) {
                        throw Reason.CONFLICT.because(
                                "BACKUP_SCHEDULE_MODIFIED",
                                "The backup schedule was modified concurrently; reload and"
                                        + " retry");
                    }
                    Map<String, String> changes = Schedule.STORED.changes(next);
                    if (seen.filter(next::continues).isEmpty()) {
                        changes.putAll(cancellation(shared));
                    }
                    return changes;
                });
        return untested;
    }

    void removeSchedule() {
        node.shared()
                .change(shared -> {
                    if (!isScheduled(shared)) {
                        throw Reason.NOT_FOUND.because(
                                "NO_BACKUP_SCHEDULE", "The cluster has no backup schedule");
                    }
                    Map<String, String> changes = Schedule.STORED.removal();
                    changes.putAll(cancellation(shared));
                    return changes;
                });
    }

    private Map<String, String> cancellation(KeyValues shared) {
        return RunLedger.STORED.changes(RunLedger.in(shared).withNewTarget(node.clock().millis()));
    }

    List<StoredSeries> otherSeries() {
        Schedule schedule = requireSchedule();
        try (BackupRepository repository = node.open(schedule.target())) {
            String own = node.series(repository, schedule).name();
            return repository.listSeries().stream()
                    .filter(series -> !series.name().equals(own))
                    .toList();
        }
    }

    void deleteSeries(String name) {
        Schedule schedule = requireSchedule();
        node.requireNoRestore(node.shared().current());
        try (BackupRepository repository = node.open(schedule.target())) {
            Series own = node.series(repository, schedule);
            if (own.name().equals(name)) {
                throw Reason.INVALID.because(
                        "BACKUP_SERIES_IN_USE",
                        "The schedule writes to this series; lower the number of backups to keep"
                                + " instead");
            }
            if (own.runs().isEmpty()) {
                // The copies that are known as verified may be in the series that is deleted.
                node.shared()
                        .change(shared ->
                                RunLedger.STORED.changes(RunLedger.in(shared).withoutVerified()));
            }
            repository.deleteSeries(name);
        }
    }

    private Schedule requireSchedule() {
        node.shared().refresh();
        return schedule().orElseThrow(() -> Rejection.NO_BACKUP_TARGET.exception());
    }

    ClusterRun backUpNow(String user) {
        return coordinator.startNow(user);
    }

    @Override
    public void close() {
        poller.close();

        copier.close();
    }
}
