package io.waystation.management.service;

import io.waystation.controller.KeyValues;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.RestoredGroup;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.launcherapi.Machine;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.feature.Duty;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.LocalBroker;
import io.waystation.management.monitoring.prometheus.Monitoring;
import io.waystation.management.recovery.backup.BackupRuns;
import io.waystation.management.recovery.backup.NodeExports;
import io.waystation.management.recovery.backup.cluster.BackupNode;
import io.waystation.management.recovery.backup.cluster.ClusterBackupService;
import io.waystation.management.recovery.backup.cluster.ClusterBackups;
import io.waystation.management.recovery.backup.cluster.ClusterRun;
import io.waystation.management.recovery.backup.cluster.OutdatedMirrors;
import io.waystation.management.recovery.backup.cluster.RunHistory;
import io.waystation.management.recovery.backup.cluster.StandaloneGroups;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.transfer.Attachments;
import io.waystation.management.recovery.transfer.SettingsBackup;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.List;

/** Backups of the whole cluster. */
final class ClusterBackupFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(ClusterBackups.class);
    }

    @Override
    public boolean hasBackgroundWork(KeyValues documents) {
        return ClusterBackupService.isScheduled(documents);
    }

    @Override
    public void start(NodeServices node) {

        ClusterBackupService service =
                node.add(
                        new ClusterBackupService(
                                backupNode(node),
                                node.get(NodeExports.class),
                                node.get(OperationRunner.class)));
        node.get(Monitoring.class).watchBackups(service::newestVerifiedMs);
        node.add(
                new RunHistory(
                        node.get(KeyValueCache.class),
                        node.get(NodeCalls.class),
                        node.get(LocalNode.class),
                        node.get(BackupRuns.class)));
        node.onStarted(service::start);
        node.onStop(service::close);
    }

    private static BackupNode backupNode(NodeServices node) {
        LocalNode self = node.get(LocalNode.class);
        KeyValueCache store = node.get(KeyValueCache.class);
        GroupReader reader = node.get(GroupReader.class);
        LocalBroker broker = node.get(LocalBroker.class);
        OperationLedger operations = node.get(OperationLedger.class);
        return new BackupNode(
                node.get(NodeTransport.class),
                node.get(NodeCalls.class),
                store,
                broker,
                self.data(),
                self.clusterName(),
                store.isStandalone()
                        ? new StandaloneGroups(reader, broker, self.id())::read
                        : () -> reader.read().groups(),
                target -> captureControllerState(node.get(SettingsBackup.class), target),
                node.get(Attachments.class),
                node.get(Duty.class)::isOnDuty,
                () ->
                        Files.exists(self.data().resolve(BackupSettings.PENDING))
                                || Files.exists(self.data().resolve(RestoredGroup.PENDING)),
                values -> !operations.conflicts(values, OperationType.TOPIC_RESTORE, "").isEmpty(),
                new OutdatedMirrors(
                                node.get(SiteConfigurations.class),
                                node.dynamic(DisasterRecovery.class))
                        ::contains,
                run -> auditBackup(node.get(ActionGuard.class), run),
                node.get(InstantSource.class),
                () -> node.dynamic(Machine.class).find().orElseThrow().monotonicNs());
    }

    private static byte[] captureControllerState(
            SettingsBackup settingsBackup, BackupTarget target) {
        SettingsBackup.Captured captured = settingsBackup.capture(!target.passphrase().isEmpty());
        if (captured.warning().isPresent()) {
            throw new ManagementException(Reason.FAILED, captured.warning().get());
        }
        try {
            return captured.settings().encode("");
        } catch (IOException e) {
            throw Reason.FAILED
                    .because("SETTINGS_NOT_ENCODED", "Cannot encode the settings: {0}", e)
                    .causedBy(e);
        }
    }

    private static void auditBackup(ActionGuard guard, ClusterRun run) {
        guard.record(
                "schedule",
                Management.AUTOMATIC,
                "BACKUP_ENDED",
                new Change("cluster", "", run.id() + " " + run.state() + " bytes=" + run.bytes()),
                run.state() == ClusterRun.State.FAILED || run.state() == ClusterRun.State.PARTIAL
                        ? ActionGuard.failure(Reason.FAILED, run.message())
                        : Text.plain(ActionGuard.DONE));
    }
}
