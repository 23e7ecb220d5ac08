package io.waystation.management.recovery.restore;

import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.store.BackupArchive;
import io.waystation.internal.store.BackupRestores;
import io.waystation.internal.store.BackupTopics;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.ControllerSeeds;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.cluster.plugin.InstalledStrategies;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.recovery.backup.ScratchSpace;
import io.waystation.management.recovery.backup.cluster.ClusterBackupService;
import io.waystation.management.recovery.transfer.Attachments;

import java.util.List;

/** The restore of a running cluster from a backup. */
public final class RestoreFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(Restores.class, TopicRestores.class);
    }

    @Override
    public void start(NodeServices node) {

        RestoreParts parts =
                new RestoreParts(
                        node.get(LocalSettings.class),
                        node.get(InstalledStrategies.class),
                        new RestoreParts.Stores(
                                node.dynamic(BackupArchive.class),
                                node.dynamic(BackupRestores.class),
                                node.dynamic(BackupTopics.class),
                                node.dynamic(ControllerSeeds.class)),
                        node.get(NodeTransport.class),
                        node.get(ClusterTopology.class),
                        node.get(SiteConfigurations.class),
                        node.get(NodeCalls.class),
                        node.get(KeyValueCache.class),
                        node.get(GroupReader.class),
                        node.get(ActionGuard.class),
                        node.get(RestartCoordinator.class),
                        node.get(OperationLedger.class),
                        node.get(Attachments.class),
                        node.get(ClusterBackupService.class)::configuredTarget,
                        node.get(LocalNode.class).clusterName(),
                        node.get(KeyValueCache.class).isStandalone(),
                        node.get(LocalNode.class).data());
        TopicRestoreJob topics =
                node.add(
                        new TopicRestoreJob(
                                parts, node.get(Cluster.class), node.get(ScratchSpace.class)));
        node.get(OperationLedger.class).define(OperationType.TOPIC_RESTORE, topics);
        node.onStop(node.add(new RestoreAgent(parts))::close);
    }
}
