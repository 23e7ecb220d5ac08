package io.waystation.management.recovery.backup.cluster;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.recovery.backup.LastBackups;
import io.waystation.management.recovery.backup.repository.BackupRepository;
import io.waystation.management.recovery.backup.repository.Blob;
import io.waystation.management.recovery.backup.repository.BlobStream;
import io.waystation.management.recovery.backup.repository.ClusterBackup;
import io.waystation.management.recovery.backup.repository.GroupCopy;
import io.waystation.management.recovery.backup.repository.Pruning;
import io.waystation.management.recovery.backup.repository.Series;
import io.waystation.management.recovery.transfer.Attachments;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Directs one run that this node has added to the history. Confined to one thread, except where
 * noted.
 */
final class RunExecution {
    private static final Logger LOG = LoggerFactory.getLogger(RunExecution.class);
    private static final long PUBLISH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long STALL_MINUTES_MAX = 15;

    private final BackupNode node;
    private final Schedule schedule;
    private final ClusterRun run;
    private final BooleanSupplier isStopping;
    private final Map<String, GroupCopy> copies = new TreeMap<>();

    /** Why each group that has no new copy could not be copied. */
    private final Map<String, Text> failures = new TreeMap<>();

    private volatile List<BrokerGroup> groups = List.of();

    /** When the target or a copying node last responded. */
    private volatile long activeNs;

    RunExecution(BackupNode node, Schedule schedule, ClusterRun run, BooleanSupplier isStopping) {
        this.node = node;
        this.schedule = schedule;
        this.run = run;
        this.isStopping = isStopping;
        activeNs = node.monotonicNs().getAsLong();
    }

    ClusterRun run() {
        return run;
    }

    /** Takes the backup and records the result. If that fails, the run is later taken over. */
    void execute() {
        try {
            groups = node.groups().get();
            try (BackupRepository repository = node.open(schedule.target())) {
                Series series = node.series(repository.retrying(this::beforeRequest), schedule);
                // A run that has ended cannot be cancelled, so it must not wait for the target.
                Series afterRun = node.series(repository, schedule);
                // Free the space of interrupted runs first, in case they have filled the target.
                Optional<String> _ = prune(series);
                ClusterRun ended = recordBackup(backUp(series));
                prune(afterRun).ifPresent(problem -> recordPruningProblem(ended, problem));
            }
        } catch (RuntimeException | LinkageError e) {
            if (!isStopping.getAsBoolean()) {
                recordFailure(describe(e));
            }
        }
    }

    private void beforeRequest() {
        requireActive();
        recordActivity();
    }

    private void recordActivity() {
        activeNs = node.monotonicNs().getAsLong();
    }

    /** Fails the run if its thread is blocked, as it is by a hung mount. Thread-safe. */
    void failIfStalled() {
        if (node.monotonicNs().getAsLong() - activeNs > TimeUnit.MINUTES.toNanos(STALL_MINUTES_MAX)
                && RunLedger.in(node.shared().current()).isRunning(run.id())) {
            recordFailure(
                    Text.of(
                            "BACKUP_STALLED",
                            "The backup made no progress for {0} seconds. Check the target on node"
                                    + " {1}, and restart that node if its next backup hangs too",
                            TimeUnit.MINUTES.toSeconds(STALL_MINUTES_MAX),
                            node.id()));
        }
    }

    /** Returns the message of an expected failure. An unexpected one is logged. */
    static Text describe(Throwable failure) {
        if (failure instanceof ManagementException || failure instanceof WaystationException) {
            return Text.of(failure);
        }
        LOG.error("Internal error in a cluster backup", failure);
        return Text.of("BACKUP_INTERNAL_ERROR", "Internal error: {0}", failure);
    }

    private ClusterBackup backUp(Series series) {
        Optional<ClusterBackup> base =
                series.runs().stream()
                        .filter(id -> id.compareTo(run.id()) < 0)
                        .findFirst()
                        .flatMap(series::manifest);
        byte[] controllerState;
        Set<String> copied;
        // Repeat until the copies match the groups that the controller's state lists.
        do {
            for (BrokerGroup group : groups) {
                if (!copies.containsKey(group.name()) && !failures.containsKey(group.name())) {
                    copy(series, group, base.flatMap(found -> found.group(group.name())));
                }
            }
            copied = names(groups);
            controllerState = node.controllerState().apply(schedule.target());
            groups = node.groups().get();
        } while (!copied.equals(names(groups)));
        copies.keySet().retainAll(names(groups));
        failures.keySet().retainAll(names(groups));
        if (copies.isEmpty()) {
            throw new ManagementException(
                    Reason.FAILED,
                    failures.values().stream()
                            .findFirst()
                            .orElse(
                                    Text.of(
                                            "BACKUP_NO_GROUP",
                                            "No broker group is running; check 'waystation cluster"
                                                    + " status'")));
        }
        List<Text> warnings = new ArrayList<>();
        failures.forEach((group, failure) ->
                warnings.add(Text.concat(keepPrevious(series, base, group), failure)));
        List<Blob> attachments = attach(series, warnings);
        update(RunLedger::isRunning, ledger -> ledger, _ -> Map.of());
        return series.complete(
                run.id(),
                node.clusterName(),
                run.startedMs(),
                List.copyOf(copies.values()),
                warnings,
                controllerState,
                attachments);
    }

    /**
     * Stores the plugins and the audit log. A local failure costs only them, and adds a warning.
     */
    private @Nullable List<Blob> attach(Series series, List<Text> warnings) {
        try {
            BlobStream blobs = series.newBlobs(run.id());
            node.attachments().write(blobs);
            return blobs.finish();
        } catch (IOException e) {
            warnings.add(Attachments.lackWarning(e));
            return null;
        }
    }

    /**
     * Takes a group's copy over from the base, so that a restore never combines backups. Returns a
     * sentence that states the result.
     */
    private Text keepPrevious(Series series, Optional<ClusterBackup> base, String group) {
        Optional<GroupCopy> previous =
                base.flatMap(found -> found.group(group)).filter(series::hasAllBlobs);
        previous.ifPresent(copy -> copies.put(group, copy));
        return previous.map(copy ->
                        Text.of(
                                "BACKUP_GROUP_OUTDATED",
                                "The backup has group {0} only as of {1}. ",
                                group,
                                Instant.ofEpochMilli(copy.timeMs())))
                .orElse(ClusterBackup.lackWarning(group));
    }

    private static Set<String> names(List<BrokerGroup> groups) {
        return groups.stream().map(BrokerGroup::name).collect(Collectors.toSet());
    }

    /** Tries a group's replicas until one gives a confirmed copy, or else an unconfirmed one. */
    private void copy(Series series, BrokerGroup group, Optional<GroupCopy> base) {
        List<Text> causes = new ArrayList<>();
        boolean isOutdated = node.isOutdatedMirror().test(group.name());
        GroupCopy best = null;
        for (String replica : candidates(group, base.map(GroupCopy::node).orElse(""))) {
            try {
                GroupCopy copy =
                        copyOn(
                                replica,
                                new GroupCopier.Request(run.id(), group.name(), base.orElse(null)));
                if (copy.isConfirmed()) {
                    best = copy;
                    break;
                }
                best = best == null || copy.position() > best.position() ? copy : best;
            } catch (ManagementException e) {
                requireActive();
                LOG.warn(
                        "Node {} failed to back up group {}: {}",
                        replica,
                        group.name(),
                        e.getMessage());
                causes.add(Text.concat(replica, ": ", e.text()));
                // If the target is down, this ends the run before every replica has waited for it.
                List<String> _ = series.runs();
            }
        }
        if (best == null) {
            failures.put(
                    group.name(),
                    Text.of(
                            "BACKUP_GROUP_FAILED",
                            "No replica of group {0} could be backed up. {1}",
                            group.name(),
                            Text.join("; ", causes)));
        } else {
            copies.put(group.name(), isOutdated ? best.unconfirmed() : best);
        }
    }

    /**
     * Orders a group's replicas by preference: those in sync, then the one that the base was copied
     * from, because only its files match the base, then slaves before the master.
     */
    static List<String> candidates(BrokerGroup group, String baseNode) {
        return group.replicas().stream()
                .sorted(
                        Comparator.comparing((Replica replica) ->
                                        replica.state() == Replica.State.SILENT)
                                .thenComparing(replica -> !replica.inSync())
                                .thenComparing(replica -> !replica.node().equals(baseNode))
                                .thenComparing(replica -> replica.state() == Replica.State.MASTER))
                .map(Replica::node)
                .toList();
    }

    private GroupCopy copyOn(String replica, GroupCopier.Request request) {
        long steps = -1;
        long advancedNs = 0;
        long publishedNs = node.monotonicNs().getAsLong() - PUBLISH_INTERVAL_NS;
        while (true) {
            requireActive();
            GroupCopier.Status status = node.calls().call(replica, GroupCopier.COPY, request);
            recordActivity();
            if (status.result() != null) {
                return status.result();
            }
            long nowNs = node.monotonicNs().getAsLong();
            if (status.steps() != steps) {
                steps = status.steps();
                advancedNs = nowNs;
            } else if (nowNs - advancedNs > TimeUnit.MINUTES.toNanos(STALL_MINUTES_MAX)) {
                throw Reason.FAILED.because(
                        "BACKUP_COPY_STALLED",
                        "The copy made no progress for {0} minutes; check the node's disk and the"
                                + " target",
                        STALL_MINUTES_MAX);
            }
            if (nowNs - publishedNs >= PUBLISH_INTERVAL_NS) {
                publishedNs = nowNs;
                publish(
                        new ClusterRun.Progress(
                                copies.size() + failures.size(),
                                groups.size(),
                                request.group(),
                                replica,
                                status.bytesDone(),
                                status.bytesTotal()));
            }
        }
    }

    private void requireActive() {
        if (isStopping.getAsBoolean()
                || !RunLedger.in(node.shared().current()).isRunning(run.id())) {
            throw replaced();
        }
    }

    private void publish(ClusterRun.Progress progress) {
        try {
            update(RunLedger::isRunning, ledger -> ledger.with(run.with(progress)), _ -> Map.of());
        } catch (ManagementException e) {
            LOG.debug("Failed to publish the progress of backup {}: {}", run.id(), e.getMessage());
        }
    }

    /** Deletes old backups and leftovers, and returns the problem if that fails. */
    private Optional<String> prune(Series series) {
        try {
            Pruning plan = Pruning.plan(series, run.id(), schedule.keep());
            // The plan is valid only if no later run had started by now.
            update(
                    RunExecution::isNewest,
                    ledger -> ledger,
                    shared -> {
                        node.requireNoRestore(shared);
                        return Map.of();
                    });
            plan.execute();
            return Optional.empty();
        } catch (ManagementException e) {
            LOG.warn("Old backups were not deleted: {}", e.getMessage());
            return Optional.of(e.getMessage());
        }
    }

    private static boolean isNewest(RunLedger ledger, String id) {
        return ledger.newest().filter(newest -> newest.id().equals(id)).isPresent();
    }

    private ClusterRun recordBackup(ClusterBackup backup) {
        ClusterRun ended = run.completed(backup, failures.keySet(), node.clock().millis());
        Map<Boolean, List<String>> bySuccess =
                names(groups).stream()
                        .collect(
                                Collectors.partitioningBy(group ->
                                        !failures.containsKey(group)
                                                && backup.group(group)
                                                        .filter(GroupCopy::isConfirmed)
                                                        .isPresent()));
        update(
                RunLedger::isRunning,
                ledger -> ledger.withVerified(backup).with(ended),
                shared -> {
                    Map<String, String> changes = new TreeMap<>();
                    bySuccess.forEach((isSuccess, names) ->
                            changes.putAll(
                                    LastBackups.changes(
                                            shared, names, isSuccess, ended.endedMs())));
                    return changes;
                });
        LOG.info("Cluster backup {} ended as {}. {}", backup.id(), ended.state(), ended.message());
        node.audit().accept(ended);
        return ended;
    }

    private void recordPruningProblem(ClusterRun ended, String problem) {
        Text message =
                Text.concat(
                        ended.message(),
                        ended.message().isEmpty() ? "" : " ",
                        Text.of(
                                "BACKUP_PRUNING_FAILED",
                                "Old backups were not deleted: {0}",
                                problem));
        try {
            update(
                    RunExecution::isNewest,
                    ledger -> ledger.with(ended.withMessage(message)),
                    _ -> Map.of());
        } catch (ManagementException e) {
            LOG.debug("Failed to record a problem of backup {}: {}", run.id(), e.getMessage());
        }
    }

    private void recordFailure(Text reason) {
        LOG.error("Cluster backup {} failed: {}", run.id(), reason);
        ClusterRun ended = run.failed(reason, node.clock().millis());
        try {
            update(
                    RunLedger::isRunning,
                    ledger -> ledger.with(ended),
                    shared -> {
                        Set<String> affected = new HashSet<>(names(groups));
                        if (affected.isEmpty()) {
                            RunLedger.in(shared)
                                    .verified()
                                    .forEach(known -> affected.add(known.group()));
                        }
                        return LastBackups.changes(shared, affected, false, ended.endedMs());
                    });
            node.audit().accept(ended);
        } catch (ManagementException e) {
            LOG.debug("Failed to record the end of backup {}: {}", run.id(), e.getMessage());
        }
    }

    /**
     * Writes the history through the controller, provided that this run satisfies a condition. Even
     * an unchanged history is written, which proves that the condition held at that moment.
     */
    private void update(
            BiPredicate<RunLedger, String> condition,
            UnaryOperator<RunLedger> change,
            Function<KeyValues, Map<String, String>> otherChanges) {
        node.shared()
                .change(shared -> {
                    RunLedger ledger = RunLedger.in(shared);
                    if (!condition.test(ledger, run.id())) {
                        throw replaced();
                    }
                    Map<String, String> changes = RunLedger.STORED.changes(change.apply(ledger));
                    changes.putAll(otherChanges.apply(shared));
                    return changes;
                });
    }

    private static ManagementException replaced() {
        return Rejection.BACKUP_CANCELLED.exception();
    }
}
