package io.waystation.broker.node;

import io.waystation.broker.replica.DiskUsageReader;
import io.waystation.broker.replica.NodeQuarantine;
import io.waystation.broker.replica.scrub.ScrubTarget;
import io.waystation.broker.replica.scrub.Scrubber;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.OpenConnections;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.health.DiskUser;
import io.waystation.internal.health.LocalReplicas;
import io.waystation.internal.mastership.MastershipProvider;
import io.waystation.internal.replication.GroupQuarantines;
import io.waystation.internal.route.ClientNetworks;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.settings.data.DataSettings;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.site.SiteGroups;
import io.waystation.internal.store.GroupBackups;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.launcherapi.GroupHandOver;
import io.waystation.launcherapi.Machine;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.wire.net.RelayKey;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The OSGi component that runs a node's brokers, one for each group that has a replica on the node.
 * It supplies them with their configuration and with the store, route, transport, controller and
 * access-control services, and tracks replication strategies as they are installed and removed.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = {"io.waystation.node", "io.waystation.store", "io.waystation.broker"},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class BrokerComponent {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerComponent.class);

    /** The endpoint that a node reports while it hosts no replica. */
    private static final String NO_GROUP = "none";

    /**
     * The delay before the first scrub (background checksum verification) after startup. It leaves
     * the disk bandwidth to recovery and to clients.
     */
    private static final long SCRUB_IDLE_MS = 60_000;

    private final NodeThreads threads = new NodeThreads();
    private final NodeGroups groups;
    private final Scrubber scrubber;
    private final BundleContext context;
    private final ServiceRegistration<GroupBackups> backups;
    private final ServiceRegistration<?> handOver;
    private final ServiceRegistration<SiteGroups> sites;
    private final SiteConfigurations.Subscription siteChanges;
    private final NodeQuarantine quarantine;
    private final ServiceRegistration<GroupQuarantines> quarantines;
    private final ServiceRegistration<NodeAlarmSource> quarantineAlarm;
    private final HostedHealth hostedHealth;
    private final ServiceRegistration<?> health;
    private final ServiceRegistration<LocalReplicas> localReplicas;
    private final ServiceRegistration<OpenConnections> connections;
    private @Nullable ServiceRegistration<BrokerComponent> registration;
    private @Nullable ServiceRegistration<BrokerComponent> problem;
    private String problemText = "";
    private boolean isClosed;
    private volatile SiteConfiguration site;

    /**
     * Opens the node's brokers and registers their services.
     *
     * @throws io.waystation.spi.WaystationException if a port or a store cannot be opened
     */
    @Activate
    public BrokerComponent(
            BrokerSettings settings,
            ProtectionSettings protection,
            BundleContext context,
            @Reference GroupStoreProvider stores,
            @Reference RouteRegistry registry,
            @Reference NodeTransport transport,
            @Reference MastershipProvider controllers,
            @Reference ClientAccess access,
            @Reference ClusterTopology topology,
            @Reference ClientNetworks networks,
            @Reference DataSettings dataSettings,
            @Reference SiteConfigurations configurations,
            @Reference Machine machine) {
        site = configurations.current();
        this.context = context;
        NodeServices node =
                new NodeServices(
                        stores,
                        registry,
                        new ClientZones("", networks),
                        access,
                        transport,
                        controllers,
                        new ThreadEnvironment(
                                (name, e) -> LOG.error("A task of {} failed", name, e),
                                transport.features(),
                                transport.clock()),
                        threads,
                        () -> site,
                        new RelayKey(transport::acceptedSecrets),
                        dataSettings,
                        new ReaderExchange(transport, transport.clock()),
                        directory -> new DiskUsageReader(machine, directory));
        try {
            GroupLayout layout = new GroupLayout(settings, topology, transport.features());
            groups = new NodeGroups(new HostedGroups(settings, layout), node, this::ready);
        } catch (RuntimeException e) {
            threads.close();
            throw e;
        }
        dataSettings.observe(groups::dataSettings);
        siteChanges =
                configurations.subscribe(
                        "the broker",
                        next -> SiteUpdate.apply(next, groups::all, () -> site = next));
        scrubber =
                new Scrubber(
                        new Scrubber.Options(
                                TimeUnit.HOURS.toMillis(protection.scrub_intervalHours()),
                                protection.scrub_bytesPerSecond(),
                                SCRUB_IDLE_MS),
                        this::scrubTargets,
                        node.environment());
        SiteGroups replicas = () -> groups.all().stream().map(HostedGroup::site).toList();
        sites = context.registerService(SiteGroups.class, replicas, null);
        connections =
                context.registerService(
                        OpenConnections.class,
                        new BrokerConnections(groups::all, node.clientZones()),
                        null);
        hostedHealth = new HostedHealth(groups::all);
        health =
                context.registerService(
                        new String[] {DiskUser.class.getName(), NodeAlarmSource.class.getName()},
                        hostedHealth,
                        null);
        localReplicas =
                context.registerService(LocalReplicas.class, new HostedReplicas(groups::all), null);
        groups.onHealthChange(this::publishHealth);
        publishHealth();
        backups =
                context.registerService(
                        GroupBackups.class,
                        new HostedBackups(groups, protection.backup_dutyPercent()),
                        null);
        handOver = context.registerService(GroupHandOver.class, groups::prepareStop, null);
        quarantine = new NodeQuarantine(groups.directory(), stores, node.environment());
        quarantines = context.registerService(GroupQuarantines.class, quarantine, null);
        quarantineAlarm = context.registerService(NodeAlarmSource.class, quarantine, null);
    }

    private List<ScrubTarget> scrubTargets() {
        return groups.all().stream()
                .flatMap(group -> Stream.ofNullable(group.broker()))
                .map(broker -> broker.maintenance().scrubTarget())
                .toList();
    }

    /**
     * Registers the readiness service that the launcher waits for. Called when all groups are
     * ready, and again when their endpoints change.
     */
    private synchronized void ready(Supplier<List<String>> current) {
        if (isClosed) {
            return;
        }
        List<String> endpoints = current.get();
        Map<String, Object> readiness =
                Map.of(
                        "waystation.role",
                        "broker",
                        "waystation.endpoint",
                        endpoints.isEmpty() ? NO_GROUP : String.join(",", endpoints));
        if (registration == null) {
            registration =
                    context.registerService(
                            BrokerComponent.class, this, FrameworkUtil.asDictionary(readiness));
        } else {
            registration.setProperties(FrameworkUtil.asDictionary(readiness));
        }
    }

    /**
     * Registers an OSGi service that lists the broker groups that have stopped on this node or are
     * read-only copies, so that {@code waystation status} can report them.
     */
    private synchronized void publishHealth() {
        String stopped = String.join("; ", groups.stopped());
        String text =
                Stream.of(
                                stopped.isEmpty() ? "" : "stopped " + stopped,
                                hostedHealth.readOnlyCopies())
                        .filter(part -> !isClosed && !part.isEmpty())
                        .collect(Collectors.joining("; "));
        if (text.equals(problemText)) {
            return;
        }
        problemText = text;
        ServiceRegistration<BrokerComponent> previous = problem;
        problem =
                text.isEmpty()
                        ? null
                        : context.registerService(
                                BrokerComponent.class,
                                this,
                                FrameworkUtil.asDictionary(Map.of("waystation.problem", text)));
        if (previous != null) {
            previous.unregister();
        }
    }

    /** Attaches a newly available strategy to the groups that use it. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            unbind = "unbindStrategy")
    public void bindStrategy(ReplicationStrategy strategy) {
        LOG.info("Replication strategy {} is available", strategy.name());
        groups.attach(strategy);
    }

    /** Detaches a strategy that is being removed. In-flight writes fail with a retryable error. */
    public void unbindStrategy(ReplicationStrategy strategy) {
        // Removing a strategy is normal during node shutdown, so do not log a warning then.
        boolean isStopping = context.getBundle(0).getState() == Bundle.STOPPING;
        LOG.atLevel(isStopping ? Level.INFO : Level.WARN)
                .log(
                        "Replication strategy {} was removed: groups that use it reject writes",
                        strategy.name());
        if (isStopping) {
            groups.detachForShutdown(strategy);
        } else {
            groups.detach(strategy);
        }
    }

    @Deactivate
    public void close() {
        siteChanges.close();
        scrubber.close();
        health.unregister();
        localReplicas.unregister();
        sites.unregister();
        connections.unregister();
        backups.unregister();
        handOver.unregister();
        quarantines.unregister();
        quarantineAlarm.unregister();
        quarantine.close();
        synchronized (this) {
            isClosed = true;
            publishHealth();
            if (registration != null) {
                registration.unregister();
            }
        }
        groups.close();
        threads.close();
    }
}
