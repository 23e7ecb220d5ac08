package io.waystation.management.service;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.site.SiteGroups;
import io.waystation.internal.site.SiteMessageHandler;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.Dynamic;
import io.waystation.management.ManagementException;
import io.waystation.management.core.auth.Session;
import io.waystation.management.core.auth.SessionRegistry;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.LocalConsole;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.lifecycle.topology.GroupLifecycle;
import io.waystation.management.recovery.site.FormerCopies;
import io.waystation.management.recovery.site.LocalSite;
import io.waystation.management.recovery.site.SiteAgent;
import io.waystation.management.recovery.site.SiteComparison;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs this node's {@link SiteAgent}, with or without a console. It starts no thread, and does not
 * activate the management service, until the node has a key for the link.
 */
@Component(
        service = SiteMessageHandler.class,
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class SiteService implements SiteMessageHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SiteService.class);

    private static final long CHANGE_INTERVAL_MS = 200;
    private static final long FOLLOW_INTERVAL_MS = 1_000;
    private static final long CLOSE_S_MAX = 2;

    private final BundleContext context;
    private final ServiceReference<Management> reference;
    private final SiteConfigurations.Subscription subscription;
    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(
                    2, task -> Thread.ofPlatform().daemon().name("sites").unstarted(task));

    private volatile @Nullable SiteAgent agent;
    private boolean isStarted;

    /** The node settings that this component reads. */
    public @interface Settings {
        int dr_port();
    }

    @Activate
    public SiteService(
            Settings settings,
            BundleContext context,
            @Reference ServiceReference<Management> reference,
            @Reference SiteConfigurations configurations,
            @Reference ClusterTopology topology,
            @Reference NodeTransport transport,
            @Reference NodeCalls calls) {
        this.context = context;
        this.reference = reference;
        LocalSite.serve(
                calls,
                configurations,
                topology.self().endpoints().host() + ":" + settings.dr_port(),
                new LocalConsole(context));
        SiteComparison.serve(calls, new LocalSettings(context), transport.tls().admin());
        FormerCopies.serve(calls, Dynamic.in(context, SiteGroups.class));
        subscription =
                configurations.subscribe(
                        "the changes of the sites",
                        configuration -> {
                            startIfLinked(configuration);
                            LocalSite.trustOtherSite(transport.tls().admin(), configuration);
                        });
    }

    private synchronized void startIfLinked(SiteConfiguration configuration) {
        if (!isStarted && !configuration.keys().isEmpty()) {
            isStarted = true;
            repeat(CHANGE_INTERVAL_MS, SiteAgent::stepChange);
            repeat(FOLLOW_INTERVAL_MS, SiteAgent::stepFollowers);
        }
    }

    private void repeat(long intervalMs, Consumer<SiteAgent> step) {
        Future<?> _ =
                threads.scheduleWithFixedDelay(
                        () -> run(step), 0, intervalMs, TimeUnit.MILLISECONDS);
    }

    private void run(Consumer<SiteAgent> step) {
        try {
            step.accept(agent());
        } catch (ManagementException | WaystationException e) {
            LOG.debug("Work between the sites will be retried: {}", e.getMessage());
        } catch (RuntimeException e) {
            if (!threads.isShutdown()) {
                LOG.error("Work between the sites failed", e);
            }
        }
    }

    @Override
    public String handle(String message) {
        return agent().handle(message);
    }

    private SiteAgent agent() {
        SiteAgent known = agent;
        if (known != null) {
            return known;
        }
        Management management = context.getService(reference);
        if (management == null) {
            throw new WaystationException(
                    WaystationException.Category.RETRY, "The node is starting");
        }
        NodeServices node = management.services();
        SiteAgent created =
                new SiteAgent(node.get(LocalSite.class), group -> createGroup(node, group));
        agent = created;
        return created;
    }

    private static void createGroup(NodeServices node, String group) {
        Session session = node.get(SessionRegistry.class).beginLocal("automatic");
        try {
            new Operator(session, node).feature(GroupLifecycle.class).createCopy(group);
        } finally {
            node.get(SessionRegistry.class).end(session);
        }
    }

    @Deactivate
    public void close() {
        subscription.close();
        // The threads are not interrupted, because they may be writing to the audit database.
        threads.shutdown();
        try {
            if (!threads.awaitTermination(CLOSE_S_MAX, TimeUnit.SECONDS)) {
                LOG.debug("A request to the other site is still in flight at shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
