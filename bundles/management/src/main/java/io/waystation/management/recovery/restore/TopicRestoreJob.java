package io.waystation.management.recovery.restore;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.waystation.internal.store.BackupParts;
import io.waystation.internal.store.BackupRecords;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.operation.Claim;
import io.waystation.management.core.operation.Execution;
import io.waystation.management.core.operation.Job;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.operation.Status;
import io.waystation.management.recovery.backup.ScratchSpace;
import io.waystation.management.recovery.backup.repository.AvailableBackup;
import io.waystation.management.recovery.backup.repository.BackupCatalog;
import io.waystation.management.recovery.backup.repository.BackupChoice;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.backup.repository.DirectoryTrees;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Reads a backup one segment at a time, and copies one topic out of it. Thread-safe. */
public final class TopicRestoreJob implements Job {
    private final RestoreParts node;
    private final Cluster cluster;
    private final ScratchSpace scratch;

    /**
     * The stored input of the operation, whose subject is the new name. It has no secrets.
     *
     * @param location the target's location
     * @param groups the cluster's groups at the start, the one with the most replicas first
     */
    record Input(String location, String backup, long untilMs, String topic, List<String> groups) {}

    TopicRestoreJob(RestoreParts node, Cluster cluster, ScratchSpace scratch) {
        this.node = node;
        this.cluster = cluster;
        this.scratch = scratch;
    }

    /** Checks a request, and starts its operation. */
    Operation start(TopicRestores.Request request, OperationRunner runner, String user) {
        TopicCopy.requireUnused(cluster, request.name());
        BackupTarget target = node.target(request.target());
        List<String> groups =
                node.groups().read().groups().stream()
                        .sorted(Comparator.comparingInt(group -> -group.members().size()))
                        .map(BrokerGroup::name)
                        .toList();
        String backup;
        try (BackupCatalog catalog = node.catalog(target)) {
            BackupChoice choice =
                    BackupChoice.of(catalog.list(), request.backup(), request.untilMs());
            catalog.requireLog(choice);
            backup = choice.backup().id();
        }
        Input input =
                new Input(target.location(), backup, request.untilMs(), request.topic(), groups);
        try (Claim claim =
                runner.claim(
                        OperationType.TOPIC_RESTORE,
                        request.name(),
                        user,
                        LENIENT.valueToTree(input).toString())) {
            return claim.proceed(execution -> run(execution, input, target));
        }
    }

    /** Continues for a lost owner, whose secrets only the schedule can replace. */
    @Override
    public Status run(Execution execution) {
        Input input;
        try {
            input = LENIENT.readValue(execution.input(), Input.class);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
        Optional<BackupTarget> scheduled =
                node.configuredTarget()
                        .get()
                        .filter(target -> target.location().equals(input.location()));
        if (scheduled.isEmpty()) {
            return Status.failed(
                    Text.of(
                            "TOPIC_RESTORE_OWNER_LOST",
                            "The restore was interrupted, and the access to {0} is not stored."
                                    + " Delete the incomplete topic, and start again",
                            input.location()));
        }
        return run(execution, input, scheduled.get());
    }

    private Status run(Execution execution, Input input, BackupTarget target) {
        TopicCopy copy = new TopicCopy(cluster, execution, input.groups());
        try (BackupCatalog catalog = node.catalog(target)) {
            BackupChoice choice = catalog.choose(input.backup(), input.untilMs());
            List<AvailableBackup.Copy> groups =
                    choice.backup().groups().stream()
                            .sorted(Comparator.comparing(AvailableBackup.Copy::name))
                            .toList();
            for (AvailableBackup.Copy group : groups) {
                execution.report(
                        Text.of(
                                "TOPIC_RESTORE_READING",
                                "Reading and verifying the backup of group {0}",
                                group.name()));
                Path directory = scratch.newDirectory();
                try {
                    BackupRecords records =
                            open(catalog, choice, group.name(), directory, execution);
                    copy.add(
                            group.name(),
                            sink ->
                                    node.require(node.stores().topics()).stream(
                                            records, input.topic(), sink));
                } finally {
                    DirectoryTrees.discard(directory);
                }
            }
            Status result = copy.result(input.topic());
            return new Status(
                    result.state(),
                    Text.join(
                            ". ",
                            Stream.concat(Stream.of(result.step()), caveats(choice.backup(), input))
                                    .toList()));
        } catch (WaystationException e) {
            return Status.failed(Text.of(e));
        }
    }

    private static Stream<Object> caveats(AvailableBackup backup, Input input) {
        return Stream.concat(
                input.groups().stream()
                        .filter(group -> backup.group(group).isEmpty())
                        .map(group ->
                                Text.of(
                                        "TOPIC_RESTORE_WITHOUT_GROUP",
                                        "Group {0} is not in this backup",
                                        group)),
                backup.warnings().stream());
    }

    private BackupRecords open(
            BackupCatalog catalog,
            BackupChoice choice,
            String group,
            Path directory,
            Execution execution) {
        BiFunction<AvailableBackup, String, BackupParts> source =
                (backup, role) ->
                        catalog.inParts(
                                backup.id(),
                                group,
                                directory.resolve(role),
                                scratch::require,
                                execution::check);
        return node.require(node.stores().restores())
                .open(
                        source.apply(choice.backup(), "backup"),
                        choice.base(group).map(base -> source.apply(base, "base")).orElse(null),
                        choice.untilMs());
    }
}
