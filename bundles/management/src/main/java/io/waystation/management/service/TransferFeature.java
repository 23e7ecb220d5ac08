package io.waystation.management.service;

import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.cluster.plugin.rollout.NodePlugins;
import io.waystation.management.cluster.plugin.rollout.PluginTransfer;
import io.waystation.management.cluster.rules.NodeRules;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.audit.AuditTransfer;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.recovery.transfer.Attachments;
import io.waystation.management.recovery.transfer.SettingsBackup;
import io.waystation.management.recovery.transfer.StateCapture;
import io.waystation.spi.cluster.ClusterFeatures;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The capture of the cluster's settings for backups, and their import after a restore. */
final class TransferFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of();
    }

    @Override
    public void start(NodeServices node) {

        KeyValueCache store = node.get(KeyValueCache.class);
        Path data = node.get(LocalNode.class).data();
        StateCapture capture =
                new StateCapture(
                        node.get(NodeTransport.class),
                        node.get(ClusterTopology.class),
                        node.get(SiteConfigurations.class),
                        node.get(NodeCalls.class),
                        node.get(LocalSettings.class),
                        node.dynamic(NodeRules.class),
                        data);
        SettingsBackup backup =
                node.add(
                        new SettingsBackup(
                                store,
                                Optional.of(node.get(Controller.class))
                                        .filter(_ -> !store.isStandalone()),
                                capture::capture,
                                data,
                                node.get(Management.Settings.class).backup_passphraseFile()));
        backup.applyPendingLocally(node.get(ClusterFeatures.class).clusterId());
        node.alarms(backup.alarms());
        Attachments attachments =
                node.add(
                        new Attachments(
                                new PluginTransfer(
                                        node.get(NodePlugins.class),
                                        store,
                                        node.get(ActionGuard.class)),
                                new AuditTransfer(node.get(AuditStore.class)),
                                data));
        node.alarms(attachments.alarms());
    }
}
