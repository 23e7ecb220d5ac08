package io.waystation.management.service;

import io.waystation.internal.health.ClientPortHealth;
import io.waystation.internal.health.DiskHealth;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.launcherapi.Machine;
import io.waystation.management.ActionContext;
import io.waystation.management.cluster.plugin.InstalledStrategies;
import io.waystation.management.core.audit.AuditLog;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.auth.Accounts;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.auth.Passwords;
import io.waystation.management.core.auth.Session;
import io.waystation.management.core.auth.SessionContext;
import io.waystation.management.core.auth.SessionRegistry;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.FailingReplicas;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.connect.MirrorReplicas;
import io.waystation.management.core.connect.StatusRelay;
import io.waystation.management.core.feature.Duty;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.LocalBroker;
import io.waystation.management.core.state.LocalConsole;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.security.acl.NodeAccess;
import io.waystation.spi.cluster.ClusterFeatures;

import org.osgi.framework.BundleContext;

import java.time.InstantSource;
import java.util.List;

/**
 * What all other features use: the audit log, the role check, and the connections to the cluster.
 */
final class CoreFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(AuditLog.class);
    }

    @Override
    public void start(NodeServices node) {

        BundleContext container = node.get(BundleContext.class);
        NodeTransport transport = node.get(NodeTransport.class);
        InstantSource clock = node.add(InstantSource.class, InstantSource.system());
        node.add(ClusterFeatures.class, transport.features());
        node.add(NodeTls.class, transport.tls());
        Controller controller = node.add(new Controller(container));
        node.add(new LocalSettings(container));
        node.add(new LocalBroker(container));
        node.add(new LocalConsole(container));
        node.add(new InstalledStrategies(container));
        KeyValueCache store = node.add(node.get(NodeMetadata.class).store());
        AuditStore audit = node.add(synchronizeConsoles(node).audit());
        Passwords passwords =
                new Passwords(node.dynamic(Machine.class).find().orElseThrow().passwordRounds());
        Accounts accounts = node.add(new Accounts(store, passwords, clock));
        SessionRegistry sessions = node.add(new SessionRegistry(clock));
        node.onStop(node.add(new ActionGuard(audit, accounts, sessions, clock))::flush);
        node.perUser(
                SessionContext.class,
                user -> new SessionContext(user.get(Session.class), node.get(ActionGuard.class)));
        node.perUser(ActionContext.class, user -> user.get(SessionContext.class));

        SecurityBroadcast broadcast =
                new SecurityBroadcast(
                        transport, node.get(NodeCalls.class), Features.securityDocuments());
        store.onChange(broadcast::announce);
        broadcast.serve(store::refresh);
        node.onPoll(() ->
                ManagementActivation.remember(
                        node.get(LocalNode.class).data(), store.view().stored()));

        NodeAccess access = node.get(NodeAccess.class);
        Cluster cluster =
                node.add(
                        new Cluster(
                                () ->
                                        node.get(NodeLookup.class)
                                                .nameServers(
                                                        node.get(ClusterTopology.class).current()),
                                access::own,
                                transport.tls(),
                                access.certificates()));
        node.onStop(cluster::close);
        node.add(
                new GroupReader(
                        cluster,
                        controller,
                        node.dynamic(StatusRelay.class),
                        new MirrorReplicas(
                                node.get(SiteConfigurations.class),
                                node.dynamic(DisasterRecovery.class)),
                        FailingReplicas.reportedBy(
                                node.dynamic(DiskHealth.class),
                                node.dynamic(ClientPortHealth.class))));
    }

    private static ConsoleSynchronizer synchronizeConsoles(NodeServices node) {
        NodeTransport transport = node.get(NodeTransport.class);
        DutyElection duty =
                node.add(
                        new DutyElection(
                                transport, node.get(LocalNode.class).roles().contains("console")));
        ConsoleSynchronizer consoles =
                new ConsoleSynchronizer(
                        node.get(NodeMetadata.class), transport, node.get(NodeCalls.class), duty);
        node.add(Duty.class, duty::isOnDuty);
        node.onStarted(() -> consoles.start(node::poll));
        node.onStop(consoles::close);
        return consoles;
    }
}
