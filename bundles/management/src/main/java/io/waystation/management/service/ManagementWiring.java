package io.waystation.management.service;

import io.waystation.management.acl.KeyUseSurvey;
import io.waystation.management.acl.NodeAccess;
import io.waystation.management.alert.AlarmBoard;
import io.waystation.management.alert.Certificates;
import io.waystation.management.alert.NodeAlarms;
import io.waystation.management.alert.Notifiers;
import io.waystation.management.auth.Accounts;
import io.waystation.management.auth.ActionGuard;
import io.waystation.management.auth.ExternalUsers;
import io.waystation.management.auth.Passwords;
import io.waystation.management.auth.ResumeToken;
import io.waystation.management.auth.SessionRegistry;
import io.waystation.management.backup.BackupRuns;
import io.waystation.management.backup.RestoreOrder;
import io.waystation.management.backup.cluster.ClusterBackupService;
import io.waystation.management.certificate.TlsDisabledAlarm;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.config.NodeNetworks;
import io.waystation.management.connect.Cluster;
import io.waystation.management.connect.GroupReader;
import io.waystation.management.directory.Directory;
import io.waystation.management.metadata.NodeMetadata;
import io.waystation.management.metrics.HistoryStore;
import io.waystation.management.monitoring.Monitoring;
import io.waystation.management.oidc.OpenIdConnect;
import io.waystation.management.plugin.ClusterPorts;
import io.waystation.management.plugin.PluginExtensions;
import io.waystation.management.plugin.PluginPanels;
import io.waystation.management.plugin.cluster.NodePlugins;
import io.waystation.management.probe.NodeProbes;
import io.waystation.management.quarantine.QuarantineAgent;
import io.waystation.management.restore.RestoreAgent;
import io.waystation.management.restore.RestoreParts;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.management.secrets.DiscardedSecretsAlarm;
import io.waystation.management.secrets.NodeSecrets;
import io.waystation.management.site.Consoles;
import io.waystation.management.state.Controller;
import io.waystation.management.state.LocalBroker;
import io.waystation.management.state.LocalSettings;
import io.waystation.management.state.PeriodicRefresh;
import io.waystation.management.state.SecretFile;
import io.waystation.management.syslog.SyslogForwarder;
import io.waystation.management.topology.NodeAgent;
import io.waystation.management.transfer.SettingsBackup;
import io.waystation.management.transfer.StateCapture;
import io.waystation.spi.alarm.NodeAlarmSource;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.cluster.ClusterUpgrade;
import io.waystation.spi.console.ConsolePanel;
import io.waystation.spi.site.SiteConfigurations;
import io.waystation.spi.topology.ClusterTopology;
import io.waystation.spi.transport.NodeTransport;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds and starts the services behind {@link Management}, and closes them. Thread-safe. */
final class ManagementWiring {

    private static final Logger LOG = LoggerFactory.getLogger(Management.class);

    final ConsoleSynchronizer shared;
    final Accounts accounts;
    final SessionRegistry sessions;
    final ActionGuard guard;
    final Directory directory;
    final ExternalUsers externalUsers;
    private final Cluster cluster;
    private final BackupRuns backups;
    private final List<ServiceRegistration<NodeAlarmSource>> alarmSources;
    final SettingsBackup settingsBackup;
    private final HistoryStore history;
    private final Sampler sampler;
    private final Notifiers notifiers;
    private final PeriodicRefresh alarmPolling;
    final SecretFile setupCode;
    final SecretFile localKey;
    final ResumeToken resumeToken;
    final OperatorParts parts;
    private final Consoles consoles;
    final OpenIdConnect openIdConnect;

    ManagementWiring(
            Management.Settings settings,
            BundleContext context,
            NodeTransport transport,
            ClusterUpgrade upgrade,
            RestartCoordinator restarts,
            NodeCalls nodeCalls,
            PluginExtensions extensions,
            NodeAccess access,
            NodeSecrets secrets,
            NodeMetadata metadata,
            ClusterTopology topology,
            SiteConfigurations sites,
            NodeNetworks networks,
            NodeProtocols protocols,
            ClusterPorts ports,
            NodePlugins plugins,
            NodeProbes probes,
            NodeAlarms nodeAlarms) {
        Path data = Path.of(settings.data_folder());
        InstantSource clock = InstantSource.system();
        Controller controller = new Controller(context);
        NodeLookup lookup = new NodeLookup(settings, context);
        DutyElection duty =
                new DutyElection(
                        transport, nodeCalls, List.of(settings.node_roles()).contains("console"));
        shared =
                new ConsoleSynchronizer(metadata, settings.cluster_nodes().length, transport, duty);
        accounts = new Accounts(shared.keyValues(), new Passwords(Passwords.ROUNDS), clock);
        sessions = new SessionRegistry(clock);
        guard = new ActionGuard(shared.audit(), accounts, sessions, clock);
        directory = new Directory(shared.keyValues(), clock);
        openIdConnect = new OpenIdConnect(shared.keyValues()::current, clock);
        externalUsers = new ExternalUsers(List.of(directory, openIdConnect), guard, sessions);
        access.clientAudit().attach(shared.audit());
        SecurityBroadcast broadcast = new SecurityBroadcast(transport, nodeCalls);

        shared.keyValues().onChange(broadcast::announce);
        access.storeStartupRules();
        KeyUseSurvey.serve(nodeCalls, access);
        broadcast.serve(shared.keyValues()::refresh);
        cluster =
                new Cluster(
                        () -> lookup.nameServers(topology.current()),
                        access::own,
                        transport.tls(),
                        access.certificates());
        settingsBackup =
                new SettingsBackup(
                        shared.keyValues(),
                        Optional.of(controller).filter(_ -> settings.cluster_nodes().length > 0),
                        new StateCapture(
                                        transport,
                                        topology,
                                        sites,
                                        nodeCalls,
                                        new LocalSettings(context),
                                        data)
                                ::capture,
                        data,
                        settings.backup_passphraseFile());
        settingsBackup.applyPendingLocally(transport.features().clusterId());
        backups =
                new BackupRuns(
                        new LocalBroker(context),
                        guard,
                        shared.keyValues(),
                        settingsBackup,
                        data,
                        clock);
        RestoreOrder.consumeResult(data, backups::restored);
        ClusterBackupService clusterBackups =
                new ClusterBackupService(
                        new BackupWiring(settings, shared, cluster, settingsBackup, guard)
                                .node(context, transport, nodeCalls, data));
        history = HistoryStore.open(data.resolve("management"));
        notifiers =
                new Notifiers(
                        transport,
                        nodeCalls,
                        shared.keyValues(),
                        data.resolve("management"),
                        shared::isOnDuty);
        SyslogForwarder syslog =
                new SyslogForwarder(
                        transport,
                        nodeCalls,
                        shared.audit(),
                        shared.keyValues()::current,
                        data.resolve("management"),
                        settings.cluster_name());
        alarmSources =
                Stream.of(
                                backups.alarms(),
                                settingsBackup.alarms(),
                                notifiers,
                                syslog,
                                new DiscardedSecretsAlarm(shared.keyValues()::current),
                                new TlsDisabledAlarm(
                                        shared.keyValues()::current, transport.tls()::isEnabled),
                                history.alarms())
                        .map(source -> context.registerService(NodeAlarmSource.class, source, null))
                        .toList();
        new NodeAgent(context).serve(nodeCalls);
        AlarmBoard alarms = new AlarmBoard();
        setupCode = new SecretFile(data, SecretFile.SETUP_CODE);
        localKey = new SecretFile(data, SecretFile.LOCAL_KEY);
        boolean unused = localKey.delete();
        localKey.createIfAbsent();
        resumeToken = new ResumeToken(data, clock);
        RestoreAgent restores =
                new RestoreAgent(
                        new RestoreParts(
                                context,
                                transport,
                                topology,
                                sites,
                                nodeCalls,
                                shared.keyValues(),
                                new GroupReader(cluster, context),
                                guard,
                                restarts,
                                clusterBackups::configuredTarget,
                                settings.cluster_name(),
                                settings.cluster_nodes().length == 0,
                                data));
        parts =
                new OperatorParts(
                        lookup.self(),
                        restarts,
                        nodeCalls,
                        upgrade,
                        transport.features(),
                        guard,
                        sessions,
                        resumeToken,
                        cluster,
                        accounts,
                        shared.keyValues(),
                        access,
                        secrets,
                        networks,
                        protocols,
                        shared.audit(),
                        syslog,
                        backups,
                        clusterBackups,
                        new QuarantineAgent(
                                        settings.node_id(),
                                        List.of(settings.node_roles()),
                                        cluster,
                                        topology,
                                        new LocalBroker(context))
                                .serve(nodeCalls),
                        restores,
                        history,
                        alarms,
                        nodeAlarms,
                        probes,
                        new Monitoring(
                                settings.node_id(),
                                lookup::areRolesRunning,
                                extensions::reports,
                                clock),
                        extensions,
                        new PluginPanels(context, ConsolePanel.ANSWER_MS_MAX),
                        ports,
                        () -> consoles().urls(),
                        plugins,
                        context,
                        data);
        consoles = new Consoles(parts.localSite(), settings.node_id());
        if (needsSetUp()) {
            setupCode.createIfAbsent();
        }
        sampler =
                new Sampler(
                        cluster,
                        new GroupReader(cluster, context),
                        () ->
                                lookup.addresses().keySet().stream()
                                        .filter(
                                                node ->
                                                        !node.equals(settings.node_id())
                                                                && !restarts.isConnected(node))
                                        .toList(),
                        history,
                        alarms,
                        shared.keyValues(),
                        notifiers,
                        new MasterRebalancer(
                                shared.keyValues(),
                                shared::isOnDuty,
                                this::rebalanceMasters,
                                Thread::startVirtualThread),
                        parts.monitoring(),
                        clock);
        sampler.start();
        parts.monitoring().watchJms(history.traffic().jms()::latest);
        parts.monitoring().watchProbes(probes);
        parts.monitoring().watchBackups(clusterBackups::newestVerifiedMs);
        clusterBackups.start();
        plugins.start(shared.keyValues(), new GroupReader(cluster, context), guard);
        alarmPolling =
                new PeriodicRefresh(
                        "node-alarms",
                        () -> {
                            Map<String, List<ReplicaAlarm>> byNode = nodeAlarms.ofCluster();
                            duty.observe(byNode);
                            alarms.collectNodes(clock.millis(), byNode);
                            alarms.collectPlugins(clock.millis(), extensions.clusterAlarms());
                        });
        alarmPolling.start();
        shared.start(
                () -> {
                    syslog.poll();
                    ManagementActivation.remember(data, shared.keyValues().view().stored());
                    endSetUp();
                    secrets.maintainStandalone(shared.keyValues());
                    Certificates.recordExpiry(shared.keyValues(), transport.tls().admin().status());
                });
    }

    /**
     * Deletes the single-use code for creating the first account, once an account has been created
     * on any node.
     */
    void endSetUp() {
        if (!needsSetUp()) {
            boolean unused = setupCode.delete();
        }
    }

    boolean needsSetUp() {
        return accounts.isEmpty();
    }

    Consoles consoles() {
        return consoles;
    }

    private void rebalanceMasters() {
        Operator localOperator = new Operator(sessions.beginLocal(Management.AUTOMATIC), parts);
        try {
            localOperator
                    .nodes()
                    .balanceAutomatically(
                            planned -> {
                                if (!planned.isPossible()) {
                                    LOG.warn(
                                            "Master rebalancing will be retried: {}",
                                            planned.obstacle());
                                }
                            });
        } finally {
            localOperator.signOut();
        }
    }

    void close() {
        boolean unused = localKey.delete();
        alarmSources.forEach(ServiceRegistration::unregister);
        parts.plugins().stop();
        parts.clusterBackups().close();
        backups.close();
        parts.restores().close();
        cluster.close();
        sampler.close();
        notifiers.close();
        parts.syslog().close();
        alarmPolling.close();
        parts.access().clientAudit().detach();
        parts.monitoring().close();
        guard.flush();
        shared.close();
        history.close();
    }
}
