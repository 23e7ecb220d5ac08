package io.waystation.management.upgrade;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.plugin.ClusterPorts;
import io.waystation.management.plugin.cluster.NodePlugins;
import io.waystation.management.resilience.ClusterLayout;
import io.waystation.management.resilience.GroupLayout;
import io.waystation.management.resilience.LayoutReader;
import io.waystation.management.rpc.NodeCall;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.management.state.LocalSettings;
import io.waystation.management.state.Releases;
import io.waystation.management.upgrade.NodeRelease.Phase;
import io.waystation.management.upgrade.NodeRelease.Progress;
import io.waystation.management.upgrade.RollingPlan.Selection;
import io.waystation.management.upgrade.RunFile.Run;
import io.waystation.spi.GroupName;
import io.waystation.spi.route.BrokerRoute;
import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.topology.ClusterTopology;
import io.waystation.spi.topology.NodeInfo;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports this node's release, and runs the rolling restarts that are started here, for an upgrade
 * or for changed settings. A run continues after this node's own restart. Thread-safe.
 */
@Component(
        service = UpgradeCoordinator.class,
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class UpgradeCoordinator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeCoordinator.class);
    private static final NodeCall<Query, NodeRelease> RELEASE =
            new NodeCall<>("node.release", Query.class, NodeRelease.class, Duration.ofSeconds(5))
                    .readOnly();

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final NodeCalls calls;
    private final RestartCoordinator restarts;
    private final NodePlugins plugins;
    private final ClusterPorts ports;
    private final NodeInfo self;
    private final Releases releases = new Releases();
    private final RunFile file;
    private final BundleContext container;
    private volatile Progress progress = Progress.NONE;
    private volatile @Nullable Thread worker;
    private volatile boolean isClosed;

    /** The run that this node's last stop interrupted, until it is resumed. */
    private @Nullable Run unfinished;

    /** The node settings that this component reads. */
    public @interface Settings {
        String data_folder();
    }

    private interface Steps {
        void run(RollingRestart restart) throws InterruptedException;
    }

    /**
     * A request for a node's release, and for the masters that its name server lists for the given
     * broker groups.
     */
    public record Query(List<String> groups) {}

    @Activate
    public UpgradeCoordinator(
            Settings settings,
            BundleContext container,
            @Reference NodeCalls calls,
            @Reference RestartCoordinator restarts,
            @Reference ClusterTopology topology,
            @Reference NodePlugins plugins,
            @Reference ClusterPorts ports) {
        this.plugins = plugins;
        this.ports = ports;
        this.calls = calls;
        this.restarts = restarts;
        this.self = topology.self();
        this.container = container;
        file = new RunFile(Path.of(settings.data_folder(), "rolling-restart.json"));
        file.read().ifPresent(this::adopt);
        calls.serve(RELEASE, this::describe);
    }

    private synchronized void adopt(Run run) {
        if (run.isExpired(System.currentTimeMillis())) {
            file.delete();
            report(
                    Phase.FAILED,
                    "The restart ended, because the coordinating node was down for too long");
        } else {
            unfinished = run;
            report(Phase.RUNNING, "Waiting for the cluster after the coordinating node's restart");
        }
    }

    /**
     * Continues in the background the run that this node's last stop interrupted, if there is one.
     */
    public synchronized void resume(Supplier<LayoutReader> layouts) {
        Run run = unfinished;
        unfinished = null;
        if (run != null) {
            begin(run, layouts, restart -> restart.resume(run.nodes()));
        }
    }

    RollingPlan plan(LayoutReader layouts, Selection selection) {
        ClusterLayout layout = layouts.read();
        Query query = new Query(layout.groups().stream().map(GroupLayout::name).toList());
        return RollingPlan.of(
                        layout,
                        layout.nodes().stream()
                                .map(node -> queryRelease(node.id(), query))
                                .toList(),
                        self.id().value(),
                        selection)
                .withProblems(plugins.rolloutInProgress());
    }

    /**
     * Verifies that the cluster is ready for a rolling upgrade, and starts restarting the nodes in
     * the background.
     */
    synchronized RollingPlan start(
            LayoutReader layouts,
            Selection selection,
            boolean allowDowntime,
            Duration timeout,
            String user) {
        if (progress.phase() == Phase.RUNNING) {
            throw alreadyRunning(self.id().value());
        }
        // Set the phase before querying the other nodes. If two nodes start an upgrade at the same
        // time, at least one of them then detects the other.
        Progress before = progress;
        progress = Progress.now(Phase.RUNNING, "Checking the cluster");
        try {
            RollingPlan plan = plan(layouts, selection);
            check(plan, allowDowntime);
            Run run = new Run(user, timeout.toSeconds(), allowDowntime, plan.pendingNodes(), 0);
            begin(run, () -> layouts, restart -> restart.run(plan));
            return plan;
        } catch (RuntimeException e) {
            progress = before;
            throw e;
        }
    }

    private void check(RollingPlan plan, boolean allowDowntime) {
        for (NodeRelease node : plan.nodes()) {
            if (node.progress().phase() == Phase.RUNNING
                    && !node.node().equals(self.id().value())) {
                throw alreadyRunning(node.node());
            }
        }
        if (!plan.problems().isEmpty()) {
            throw new ManagementException(Reason.CONFLICT, String.join(" ", plan.problems()));
        }
        plan.checkDowntime(
                allowDowntime,
                ". See 'waystation cluster check' for the cause, or accept that with"
                        + " allowDowntime (--allow-downtime).");
    }

    private static ManagementException alreadyRunning(String node) {
        return new ManagementException(
                Reason.CONFLICT, "Node " + node + " is already coordinating a rolling upgrade");
    }

    private void begin(Run run, Supplier<LayoutReader> layouts, Steps steps) {
        RollingRestart restart =
                new RollingRestart(
                        () -> plan(layouts.get(), Selection.ALL),
                        node -> restart(node, run),
                        restarts::stopsInSeconds,
                        step -> report(Phase.RUNNING, step),
                        POLL_INTERVAL,
                        Duration.ofSeconds(run.timeoutSeconds()),
                        run.allowDowntime());
        worker = Thread.ofVirtual().name("rolling-upgrade").start(() -> run(restart, steps));
    }

    private void restart(String node, Run run) {
        if (node.equals(self.id().value()) && !running().equals(installed())) {
            // This is the last step, and an earlier release would leave the file behind.
            file.delete();
        } else {
            file.write(run.at(System.currentTimeMillis()));
        }
        restarts.restart(node, run.user());
    }

    private void run(RollingRestart restart, Steps steps) {
        try {
            steps.run(restart);
            finish(Phase.IDLE, "All nodes have restarted");
        } catch (InterruptedException stopping) {
            // This node stops, usually because it is the last to restart. The file remains.
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            finish(Phase.FAILED, String.valueOf(e.getMessage()));
        }
    }

    private void finish(Phase phase, String message) {
        // A failure during the shutdown is only its side effect.
        if (!isClosed) {
            file.delete();
            report(phase, message);
        }
    }

    private void report(Phase phase, String message) {
        progress = Progress.now(phase, message);
        if (phase == Phase.FAILED) {
            LOG.warn("Rolling restart: {}", message);
        } else {
            LOG.info("Rolling restart: {}", message);
        }
    }

    private NodeRelease queryRelease(String node, Query query) {
        try {
            return calls.call(node, RELEASE, query);
        } catch (ManagementException noResponse) {
            return NodeRelease.unknown(node);
        }
    }

    private NodeRelease describe(Query query) {
        LocalSettings settings = new LocalSettings(container);
        LocalSettings.Saved saved = settings.saved();
        return new NodeRelease(
                self.id().value(),
                running(),
                installed(),
                restarts.startedMs(self.id().value()),
                routes(query.groups()),
                progress,
                container.getProperty(Constants.FRAMEWORK_UUID),
                saved.pending(),
                releases.startProblem(saved),
                settings.refusal(),
                pendingQuorum(saved),
                Stream.concat(plugins.failed().stream(), ports.failed().stream()).toList());
    }

    private static Map<String, String> pendingQuorum(LocalSettings.Saved saved) {
        return Stream.of("minInSync", "belowMinimum")
                .filter(option -> saved.pending().contains("broker." + option))
                .collect(
                        Collectors.toMap(
                                option -> option,
                                option -> saved.values().get("broker." + option)));
    }

    private String running() {
        return releases.running().orElse(self.version());
    }

    private String installed() {
        return releases.installed().orElse(self.version());
    }

    private Map<String, String> routes(List<String> groups) {
        ServiceReference<RouteRegistry> reference =
                container.getServiceReference(RouteRegistry.class);
        RouteRegistry registry =
                reference == null || !self.roles().contains("nameserver")
                        ? null
                        : container.getService(reference);
        if (registry == null) {
            return Map.of();
        }
        try {
            return groups.stream()
                    .collect(Collectors.toMap(group -> group, group -> master(registry, group)));
        } finally {
            container.ungetService(reference);
        }
    }

    private static String master(RouteRegistry registry, String group) {
        return registry.replicas(new GroupName(group)).stream()
                .filter(route -> route.brokerId() == 0)
                .map(BrokerRoute::address)
                .findAny()
                .orElse("");
    }

    @Deactivate
    @Override
    public void close() {
        isClosed = true;
        Thread running = worker;
        if (running == null) {
            return;
        }
        running.interrupt();
        try {
            if (!running.join(CLOSE_TIMEOUT)) {
                LOG.warn("A step of the rolling restart is still running at shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
