package io.waystation.management.service;

import io.waystation.management.acl.NodeAccess;
import io.waystation.management.alert.AlarmBoard;
import io.waystation.management.alert.ClusterSettings;
import io.waystation.management.alert.NodeAlarms;
import io.waystation.management.alert.Setting;
import io.waystation.management.audit.AuditStore;
import io.waystation.management.auth.Accounts;
import io.waystation.management.auth.ActionGuard;
import io.waystation.management.auth.ResumeToken;
import io.waystation.management.auth.Session;
import io.waystation.management.auth.SessionRegistry;
import io.waystation.management.backup.BackupRuns;
import io.waystation.management.backup.cluster.ClusterBackupService;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.config.NodeNetworks;
import io.waystation.management.connect.Cluster;
import io.waystation.management.connect.GroupReader;
import io.waystation.management.jms.LinkRights;
import io.waystation.management.metrics.HistoryStore;
import io.waystation.management.monitoring.Monitoring;
import io.waystation.management.plugin.ClusterPorts;
import io.waystation.management.plugin.PluginExtensions;
import io.waystation.management.plugin.PluginPanels;
import io.waystation.management.plugin.cluster.NodePlugins;
import io.waystation.management.probe.NodeProbes;
import io.waystation.management.quarantine.QuarantineAgent;
import io.waystation.management.resilience.LayoutReader;
import io.waystation.management.restore.RestoreAgent;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.management.secrets.NodeSecrets;
import io.waystation.management.site.LocalSite;
import io.waystation.management.state.KeyValueCache;
import io.waystation.management.syslog.SyslogForwarder;
import io.waystation.management.transfer.SiteSettings;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterUpgrade;

import org.osgi.framework.BundleContext;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * The node-wide components from which an operator's features are built.
 *
 * @param data this node's data directory
 */
record OperatorParts(
        Nodes.Self self,
        RestartCoordinator restarts,
        NodeCalls nodeCalls,
        ClusterUpgrade upgrade,
        ClusterFeatures features,
        ActionGuard guard,
        SessionRegistry sessions,
        ResumeToken resumeToken,
        Cluster cluster,
        Accounts accounts,
        KeyValueCache shared,
        NodeAccess access,
        NodeSecrets secrets,
        NodeNetworks networks,
        NodeProtocols protocols,
        AuditStore audit,
        SyslogForwarder syslog,
        BackupRuns backups,
        ClusterBackupService clusterBackups,
        QuarantineAgent quarantine,
        RestoreAgent restores,
        HistoryStore history,
        AlarmBoard alarms,
        NodeAlarms nodeAlarms,
        NodeProbes probes,
        Monitoring monitoring,
        PluginExtensions extensions,
        PluginPanels panels,
        ClusterPorts ports,
        Supplier<List<String>> consoleUrls,
        NodePlugins plugins,
        BundleContext container,
        Path data) {

    LocalSite localSite() {
        return new LocalSite(
                container,
                nodeCalls,
                shared,
                data,
                change ->
                        guard.record(
                                SiteSettings.AUTHOR,
                                "automatic",
                                "FOLLOW_SITE",
                                change,
                                ActionGuard.DONE));
    }

    LinkRights jmsLinks(Session session) {
        return new LinkRights(
                access::rules,
                () ->
                        protocols
                                        .effective(Setting.JMS_LINK_ROLE, shared.current())
                                        .equals("operator")
                                || guard.allows(session, ClusterSettings.CHANGE_SETTINGS));
    }

    LayoutReader layouts() {
        return new LayoutReader(
                cluster,
                new GroupReader(cluster, container),
                nodeCalls,
                self,
                upgrade,
                nodeAlarms,
                probes);
    }
}
