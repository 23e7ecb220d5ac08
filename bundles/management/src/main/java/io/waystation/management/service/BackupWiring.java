package io.waystation.management.service;

import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.auth.ActionGuard;
import io.waystation.management.backup.cluster.BackupNode;
import io.waystation.management.backup.cluster.ClusterRun;
import io.waystation.management.backup.cluster.OutdatedMirrors;
import io.waystation.management.backup.cluster.StandaloneGroups;
import io.waystation.management.connect.Cluster;
import io.waystation.management.connect.GroupReader;
import io.waystation.management.restore.RestoreAgent;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.management.state.LocalBroker;
import io.waystation.management.transfer.SettingsBackup;
import io.waystation.spi.store.BackupSettings;
import io.waystation.spi.store.RestoredGroup;
import io.waystation.spi.transport.NodeTransport;

import org.osgi.framework.BundleContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;

/** Connects cluster backups to this node's other management services. Thread-safe. */
record BackupWiring(
        Management.Settings settings,
        ConsoleSynchronizer shared,
        Cluster cluster,
        SettingsBackup settingsBackup,
        ActionGuard guard) {

    BackupNode node(BundleContext context, NodeTransport transport, NodeCalls calls, Path data) {
        GroupReader reader = new GroupReader(cluster, context);
        boolean isStandalone = settings.cluster_nodes().length == 0;
        return new BackupNode(
                transport,
                calls,
                shared.keyValues(),
                new LocalBroker(context),
                data,
                settings.cluster_name(),
                isStandalone
                        ? new StandaloneGroups(reader, new LocalBroker(context), settings.node_id())
                                ::read
                        : () -> reader.read().groups(),
                this::captureControllerState,
                shared::isOnDuty,
                () ->
                        Files.exists(data.resolve(BackupSettings.PENDING))
                                || Files.exists(data.resolve(RestoredGroup.PENDING)),
                RestoreAgent::isStaging,
                new OutdatedMirrors(context)::contains,
                this::auditBackup,
                InstantSource.system());
    }

    private byte[] captureControllerState() {
        SettingsBackup.Captured captured = settingsBackup.capture();
        if (captured.warning().isPresent()) {
            throw new ManagementException(Reason.FAILED, captured.warning().get());
        }
        try {
            return captured.settings().encode("");
        } catch (IOException e) {
            throw new ManagementException(Reason.FAILED, "Cannot encode the settings: " + e, e);
        }
    }

    private void auditBackup(ClusterRun run) {
        guard.record(
                "schedule",
                Management.AUTOMATIC,
                "BACKUP_ENDED",
                new Change("cluster", "", run.id() + " " + run.state() + " bytes=" + run.bytes()),
                run.state() == ClusterRun.State.FAILED || run.state() == ClusterRun.State.PARTIAL
                        ? Reason.FAILED + ": " + run.message()
                        : ActionGuard.DONE);
    }
}
