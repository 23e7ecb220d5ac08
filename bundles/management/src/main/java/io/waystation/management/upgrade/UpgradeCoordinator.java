package io.waystation.management.upgrade;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.resilience.ClusterLayout;
import io.waystation.management.resilience.GroupLayout;
import io.waystation.management.resilience.LayoutReader;
import io.waystation.management.rpc.NodeCall;
import io.waystation.management.rpc.NodeCalls;
import io.waystation.management.upgrade.NodeRelease.Phase;
import io.waystation.management.upgrade.NodeRelease.Progress;
import io.waystation.spi.GroupName;
import io.waystation.spi.route.BrokerRoute;
import io.waystation.spi.route.RouteRegistry;
import io.waystation.spi.topology.ClusterTopology;
import io.waystation.spi.topology.NodeInfo;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reports this node's release, and runs the rolling upgrades that are started here. Thread-safe.
 */
@Component(service = UpgradeCoordinator.class, immediate = true)
public final class UpgradeCoordinator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeCoordinator.class);
    private static final NodeCall<Query, NodeRelease> RELEASE =
            new NodeCall<>("node.release", Query.class, NodeRelease.class, Duration.ofSeconds(5))
                    .readOnly();

    /**
     * The system property, set by {@code bin/waystation}, that names the installation from which
     * the node restarts.
     */
    private static final String CURRENT_TREE = "waystation.current";

    private static final String RUNNING_TREE = "waystation.install";

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final NodeCalls calls;
    private final RestartCoordinator restarts;
    private final NodeInfo self;
    private final String runningVersion;
    private final BundleContext container;
    private volatile Progress progress = Progress.NONE;
    private volatile @Nullable Thread worker;

    /**
     * A request for a node's release, and for the masters that its name server lists for the given
     * broker groups.
     */
    public record Query(List<String> groups) {}

    @Activate
    public UpgradeCoordinator(
            BundleContext container,
            @Reference NodeCalls calls,
            @Reference RestartCoordinator restarts,
            @Reference ClusterTopology topology) {
        this.calls = calls;
        this.restarts = restarts;
        this.self = topology.self();
        this.container = container;
        this.runningVersion = version(RUNNING_TREE);
        calls.serve(RELEASE, this::describe);
    }

    RollingPlan plan(LayoutReader layouts, boolean all) {
        ClusterLayout layout = layouts.read();
        Query query = new Query(layout.groups().stream().map(GroupLayout::name).toList());
        return RollingPlan.of(
                layout,
                layout.nodes().stream().map(node -> queryRelease(node.id(), query)).toList(),
                self.id().value(),
                all);
    }

    /**
     * Verifies that the cluster is ready for a rolling upgrade, and starts restarting the nodes in
     * the background.
     */
    synchronized RollingPlan start(
            LayoutReader layouts,
            boolean all,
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
            RollingPlan plan = plan(layouts, all);
            check(plan, allowDowntime);
            RollingRestart restart =
                    new RollingRestart(
                            () -> plan(layouts, false),
                            node -> restarts.restart(node, user),
                            step -> report(Phase.RUNNING, step),
                            POLL_INTERVAL,
                            timeout);
            worker = Thread.ofVirtual().name("rolling-upgrade").start(() -> run(restart, plan));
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
        if (!allowDowntime && !plan.interrupting().isEmpty()) {
            throw new ManagementException(
                    Reason.CONFLICT,
                    "Restarting "
                            + String.join(", ", plan.interrupting())
                            + " interrupts the service. Repair the cluster first, or accept that"
                            + " with allowDowntime (--allow-downtime).");
        }
    }

    private static ManagementException alreadyRunning(String node) {
        return new ManagementException(
                Reason.CONFLICT, "Node " + node + " is already coordinating a rolling upgrade");
    }

    private void run(RollingRestart restart, RollingPlan plan) {
        try {
            restart.run(plan);
            report(Phase.IDLE, "All nodes run their installed release");
        } catch (InterruptedException stopping) {
            // This is the normal end of an upgrade that includes this node: it restarts itself
            // last, and its shutdown interrupts this thread.
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            report(Phase.FAILED, String.valueOf(e.getMessage()));
        }
    }

    private void report(Phase phase, String message) {
        progress = Progress.now(phase, message);
        if (phase == Phase.FAILED) {
            LOG.warn("Rolling upgrade: {}", message);
        } else {
            LOG.info("Rolling upgrade: {}", message);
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
        return new NodeRelease(
                self.id().value(),
                runningVersion,
                version(CURRENT_TREE),
                restarts.startedMs(self.id().value()),
                routes(query.groups()),
                progress);
    }

    private String version(String treeProperty) {
        Path file = Path.of(System.getProperty(treeProperty, ""), "VERSION");
        try {
            // Only packaged installations have a VERSION file.
            return Files.exists(file) ? Files.readString(file).strip() : self.version();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
        Thread running = worker;
        if (running != null) {
            running.interrupt();
        }
    }
}
