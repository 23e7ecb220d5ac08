package io.waystation.management.lifecycle.upgrade;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.cluster.plugin.ClusterPorts;
import io.waystation.management.cluster.plugin.rollout.NodePlugins;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.core.state.Releases;
import io.waystation.management.lifecycle.resilience.ClusterLayout;
import io.waystation.management.lifecycle.resilience.GroupLayout;
import io.waystation.management.lifecycle.resilience.LayoutReader;
import io.waystation.management.lifecycle.upgrade.NodeRelease.Progress;
import io.waystation.management.lifecycle.upgrade.RollingPlan.Selection;
import io.waystation.spi.GroupName;

import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports this node's release, even before the management service starts, and queries the others'.
 * Thread-safe.
 */
@Component(service = NodeReleases.class, immediate = true)
public final class NodeReleases {

    private static final NodeCall<Query, NodeRelease> RELEASE =
            new NodeCall<>("node.release", Query.class, NodeRelease.class, Duration.ofSeconds(5))
                    .readOnly();

    private final NodeCalls calls;
    private final RestartCoordinator restarts;
    private final NodePlugins plugins;
    private final ClusterPorts ports;
    private final NodeInfo self;
    private final Releases releases = new Releases();

    private final BundleContext container;
    private volatile Supplier<Progress> progress = () -> Progress.NONE;

    /**
     * A request for a node's release, and for the masters that its name server lists for the given
     * broker groups.
     */
    public record Query(List<String> groups) {}

    @Activate
    public NodeReleases(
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

        calls.serve(RELEASE, this::describe);
    }

    /** Sets what this node reports about the latest rolling restart. */
    void report(Supplier<Progress> latest) {
        progress = latest;
    }

    RollingPlan plan(LayoutReader layouts, Selection selection) {
        ClusterLayout layout = layouts.read();
        Query query = new Query(layout.groups().stream().map(GroupLayout::name).toList());
        List<String> nodes = layout.nodes().stream().map(ClusterLayout.Member::id).toList();
        return RollingPlan.of(
                layout,
                calls.callAll(nodes, RELEASE, query)
                        .map((_, release) -> release, (node, _) -> NodeRelease.unknown(node)),
                self.id().value(),
                selection);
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
                progress.get(),
                container.getProperty(Constants.FRAMEWORK_UUID),
                saved.pending(),
                releases.startProblem(saved),
                settings.refusal().toString(),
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
}
