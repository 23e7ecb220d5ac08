package io.waystation.management.service;

import io.waystation.management.ActionContext;
import io.waystation.management.acl.ClientUsers;
import io.waystation.management.acl.KeyUseSurvey;
import io.waystation.management.acl.NodeAccess;
import io.waystation.management.alert.Alarms;
import io.waystation.management.alert.ClusterSettings;
import io.waystation.management.alert.Setting;
import io.waystation.management.audit.AuditLog;
import io.waystation.management.auth.ApiTokenStore;
import io.waystation.management.auth.ApiTokens;
import io.waystation.management.auth.Session;
import io.waystation.management.auth.Sessions;
import io.waystation.management.auth.Users;
import io.waystation.management.backup.Backups;
import io.waystation.management.backup.cluster.ClusterBackups;
import io.waystation.management.certificate.ClientCertificateActions;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.cluster.Voters;
import io.waystation.management.cluster.Zones;
import io.waystation.management.config.ClusterConfiguration;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.Cluster;
import io.waystation.management.connect.GroupReader;
import io.waystation.management.connect.TopologyGroups;
import io.waystation.management.connection.Connections;
import io.waystation.management.diagnostics.Diagnostics;
import io.waystation.management.directory.LdapSignIn;
import io.waystation.management.jms.LinkRights;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.Topics;
import io.waystation.management.metrics.History;
import io.waystation.management.oidc.OidcConfiguration;
import io.waystation.management.plugin.PluginActions;
import io.waystation.management.plugin.Plugins;
import io.waystation.management.plugin.cluster.ClusterPlugins;
import io.waystation.management.probe.Availability;
import io.waystation.management.quarantine.Quarantines;
import io.waystation.management.quota.Quotas;
import io.waystation.management.resilience.DisasterCheck;
import io.waystation.management.resilience.LayoutReader;
import io.waystation.management.resilience.Resilience;
import io.waystation.management.restore.Restores;
import io.waystation.management.secrets.Secrets;
import io.waystation.management.settings.NodeSettings;
import io.waystation.management.setup.NodeReplacement;
import io.waystation.management.setup.NodeSetup;
import io.waystation.management.site.SiteChanges;
import io.waystation.management.site.SitePairing;
import io.waystation.management.site.Sites;
import io.waystation.management.state.Controller;
import io.waystation.management.state.LocalSettings;
import io.waystation.management.syslog.AuditForwarding;
import io.waystation.management.topology.TopologyAccess;
import io.waystation.management.trace.Traces;
import io.waystation.management.upgrade.RollingUpgrades;
import io.waystation.management.upgrade.Upgrades;
import io.waystation.spi.cluster.ClusterFeatures;

import java.util.Set;
import java.util.function.Supplier;

/** Builds the features that {@link Operator} keeps for one session. Thread-safe. */
final class UserFeatures {

    final BrokerGroups brokerGroups;
    final Nodes nodes;
    final NodeSetup setup;
    final NodeReplacement replacement;
    final Voters voters;
    final TopologyAccess topology;
    final Upgrades upgrades;
    final RollingUpgrades rollingUpgrades;
    final Resilience resilience;
    final Diagnostics diagnostics;
    final ClusterConfiguration configuration;
    final NodeSettings nodeSettings;
    final Zones zones;
    final Backups backups;
    final ClusterBackups clusterBackups;
    final Restores restores;
    final History history;
    final LinkRights jmsLinks;
    final Alarms alarms;
    final Availability availability;
    final ClusterSettings settings;
    final Quarantines quarantines;
    final Sites sites;
    final SitePairing pairing;
    final SiteChanges siteChanges;
    final Topics topics;
    final ConsumerGroups groups;
    final Messages messages;
    final Traces traces;
    final Plugins plugins;
    final ClusterPlugins clusterPlugins;
    final PluginActions pluginActions;
    final Users users;
    final ApiTokens apiTokens;
    final LdapSignIn ldapSignIn;
    final OidcConfiguration oidc;
    final ClientUsers clientUsers;
    final Quotas quotas;
    final ClusterFeatures levels;
    final Connections connections;
    final ClientCertificateActions clientCertificates;
    final TopologyGroups topologyGroups;
    final Sessions sessions;
    final Secrets secrets;
    final AuditLog audit;
    final AuditForwarding auditForwarding;

    UserFeatures(Session session, ActionContext context, OperatorParts parts) {
        Cluster cluster = parts.cluster();
        Controller controller = new Controller(parts.container());
        GroupReader reader = new GroupReader(cluster, parts.container());
        configuration = new ClusterConfiguration(context, controller, parts.self().id());

        Supplier<Set<String>> known = () -> parts.self().addresses().keySet();
        brokerGroups = new BrokerGroups(context, reader, controller, configuration, known);
        nodes =
                new Nodes(
                        context,
                        reader,
                        brokerGroups,
                        configuration,
                        parts.restarts(),
                        parts.self());
        zones = new Zones(context, nodes, configuration, parts.networks());
        setup =
                new NodeSetup(
                        context,
                        controller,
                        new LocalSettings(parts.container()),
                        parts.self(),
                        parts.data(),
                        cluster.tls());
        topology = new TopologyAccess(context, controller, parts.nodeCalls(), reader);
        replacement = new NodeReplacement(topology, setup, parts.container());
        voters = new Voters(context, controller, configuration, known);
        upgrades = new Upgrades(context, parts.upgrade());
        LayoutReader layouts = parts.layouts();
        rollingUpgrades = new RollingUpgrades(context, layouts, parts.container());
        diagnostics = new Diagnostics(context, parts.nodeCalls(), parts.self());
        nodeSettings =
                new NodeSettings(context, parts.nodeCalls(), parts.self(), parts.container());
        backups = new Backups(context, session, parts.backups(), parts.self(), parts.data());
        clusterBackups = new ClusterBackups(context, parts.clusterBackups());
        restores = new Restores(context, parts.restores());
        history = new History(context, parts.history());
        jmsLinks = parts.jmsLinks(session);
        availability = new Availability(context, parts.probes());
        alarms = new Alarms(context, parts.alarms(), parts.shared());
        settings = new ClusterSettings(context, parts.shared());
        quarantines = new Quarantines(context, parts.quarantine(), parts.nodeCalls(), known);
        topologyGroups = new TopologyGroups(parts.container());
        connections = new Connections(context, parts.nodeCalls(), known);
        clientCertificates =
                new ClientCertificateActions(
                        context,
                        new ClientCertificateActions.Node(
                                parts.shared(),
                                parts.features(),
                                cluster.tls(),
                                parts.access(),
                                NodeAccess::withNodeUser,
                                parts.data()),
                        connections);
        sites = new Sites(context, parts.container());
        pairing =
                new SitePairing(
                        context,
                        parts.localSite(),
                        () -> brokerGroups.list().stream().map(BrokerGroup::name).toList());
        siteChanges = new SiteChanges(context, parts.localSite());
        resilience =
                new Resilience(
                        context,
                        layouts,
                        configuration,
                        nodes,
                        new DisasterCheck(sites, siteChanges, clusterBackups, parts.shared()),
                        nodeSettings);
        topics = new Topics(context, cluster, reader, zones);
        groups = new ConsumerGroups(context, cluster);
        messages = new Messages(context, cluster);
        traces = new Traces(context, cluster, parts.container());
        clusterPlugins =
                parts.plugins()
                        .forUser(context, parts.shared(), reader, rollingUpgrades::inProgress);
        pluginActions = new PluginActions(context, parts.extensions());
        plugins = new Plugins(context, parts.plugins().installed(), parts.panels(), parts.ports());
        users =
                new Users(
                        context,
                        parts.accounts(),
                        stored -> Setting.LOCAL_PASSWORD_RESET.in(stored).equals("on"));
        apiTokens = new ApiTokens(context, new ApiTokenStore(parts.shared()));
        ldapSignIn = new LdapSignIn(context, parts.shared(), parts.features());
        oidc =
                new OidcConfiguration(
                        context, parts.shared(), parts.features(), parts.consoleUrls());
        clientUsers =
                new ClientUsers(
                        context,
                        parts.shared(),
                        reader,
                        new KeyUseSurvey(parts.nodeCalls(), known),
                        parts.features());
        levels = parts.features();
        quotas = new Quotas(context, parts.shared(), parts.features(), reader::queryReplicas);
        sessions = new Sessions(context, session, parts.guard(), parts.sessions());
        secrets = new Secrets(context, parts.secrets(), parts.shared());
        audit = new AuditLog(context, parts.audit());
        auditForwarding =
                new AuditForwarding(context, parts.shared(), parts.features(), parts.syslog());
    }
}
