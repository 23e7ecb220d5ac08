package io.waystation.management.recovery.backup;

import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.LocalBroker;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.recovery.transfer.Attachments;
import io.waystation.management.recovery.transfer.SettingsBackup;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/** Backups of one node's broker groups. */
public final class BackupFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(Backups.class);
    }

    @Override
    public void start(NodeServices node) {

        LocalNode self = node.get(LocalNode.class);
        Map<String, String> settings = node.get(LocalSettings.class).inEffect();
        ScratchSpace scratch = node.add(new ScratchSpace(self, settings));
        BackupRuns runs =
                node.add(
                        new BackupRuns(
                                self.data(),
                                node.get(SettingsBackup.class),
                                node.get(Attachments.class),
                                scratch,
                                node.get(LocalBroker.class),
                                node.get(ActionGuard.class),
                                node.get(KeyValueCache.class),
                                node.get(InstantSource.class)));
        node.add(new NodeExports(runs, self, settings, node.get(InstantSource.class)));
        node.onStop(runs::close);
        node.get(OperationLedger.class)
                .observe(_ ->
                        runs.list().stream()
                                .filter(run -> run.kind() == BackupRun.Kind.BACKUP)
                                .map(BackupRun::asOperation)
                                .toList());
        node.alarms(runs.alarms());
        runs.recordRestore(self.data().resolve("restore.done"));
    }
}
