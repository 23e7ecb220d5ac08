package io.waystation.management.cluster.plugin.rollout;

import io.waystation.controller.KeyValues;
import io.waystation.management.ActionContext;
import io.waystation.management.Body;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.cluster.plugin.InstalledPlugins;
import io.waystation.management.cluster.plugin.PluginFile;
import io.waystation.management.cluster.plugin.Plugins;
import io.waystation.management.cluster.plugin.rollout.Rollout.Step;
import io.waystation.management.cluster.plugin.rollout.Rollout.StepState;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.text.Text;

import org.osgi.framework.Version;

import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** Manages the plugins of all nodes on behalf of one operator. Thread-safe; its methods block. */
public final class ClusterPlugins {

    private final ActionContext context;
    private final NodePlugins local;
    private final Peers peers;
    private final KeyValueCache store;
    private final StrategyUsers users;
    private final OperationLedger operations;
    private final OptionalPlugins optional;

    ClusterPlugins(
            ActionContext context,
            NodePlugins local,
            KeyValueCache store,
            StrategyUsers users,
            OperationLedger operations,
            OptionalPlugins optional) {
        this.optional = optional;
        this.operations = operations;
        this.context = context;
        this.local = local;
        this.store = store;
        this.users = users;
        peers = local.peers();
    }

    /** Returns the name of the node that serves this session. */
    public String node() {
        return peers.self();
    }

    @Endpoint(
            route = "GET /cluster-plugins",
            action = "SEE_PLUGINS",
            summary = "Lists each node's version of every plugin, and the latest installation")
    public PluginOverview overview() {
        return context.read(Plugins.SEE_PLUGINS, this::read);
    }

    private PluginOverview read() {
        // The catalog comes first, so that a finished rollout is never shown with older reports.
        PluginCatalog catalog = PluginCatalog.of(store.current());
        List<String> nodes = peers.all();
        Map<String, NodeReport> reports =
                peers.calls().callAll(nodes, NodePlugins.REPORT, "").responses();
        List<String> installed =
                Stream.of(OptionalPlugin.values())
                        .filter(each -> each.isInstalledIn(store.view().stored()))
                        .map(OptionalPlugin::symbolicName)
                        .toList();
        return PluginOverview.of(catalog, installed, nodes, reports);
    }

    /**
     * Returns what {@link #install} would do.
     *
     * @throws ManagementException INVALID if the jar is not an OSGi bundle
     */
    @Endpoint(
            route = "POST /cluster-plugins/preview",
            action = "INSTALL_PLUGIN",
            summary = "Previews installing the plugin whose jar is the body on all nodes")
    public RolloutPlan previewInstall(@Body byte[] jar) {
        return context.preview(Plugins.INSTALL_PLUGIN, () -> plan(PluginFile.read(jar), jar));
    }

    private RolloutPlan plan(PluginFile file, byte[] jar) {
        List<String> strategies =
                read().find(file.symbolicName())
                        .map(PluginOverview.Entry::strategies)
                        .orElse(List.of());
        // This node is last, so that its console shows the progress for as long as possible.
        List<String> all = Stream.concat(peers.others().stream(), Stream.of(node())).toList();
        List<String> nodes = all.stream().filter(peers::isReachable).toList();
        List<Text> obstacles = new ArrayList<>();
        if (OptionalPlugin.named(file.symbolicName()).isPresent()) {
            obstacles.add(
                    Text.of(
                            "PLUGIN_OPTIONAL",
                            "Every node already has the jar of {0}. Install it by that name,"
                                    + " without an upload",
                            file.symbolicName()));
        } else if (local.installed().isShipped(file.symbolicName())) {
            obstacles.add(InstalledPlugins.shipped(file.symbolicName()));
        } else {
            obstacles.addAll(local.installed().incompatibilities(file.symbolicName(), jar));
        }
        if (nodes.size() <= all.size() / 2) {
            obstacles.add(
                    Text.of(
                            "PLUGIN_NO_MAJORITY",
                            "Only {0} of {1} nodes are reachable, but a majority must store the"
                                    + " plugin",
                            nodes.size(),
                            all.size()));
        }
        PluginCatalog.of(store.current()).obstacle(file.symbolicName()).ifPresent(obstacles::add);
        operations
                .conflicts(OperationType.PLUGIN_ROLLOUT, file.symbolicName())
                .forEach(obstacles::add);
        return new RolloutPlan(
                file,
                nodes,
                all.stream().filter(node -> !nodes.contains(node)).toList(),
                users.groups(strategies),
                users.degraded(strategies),
                obstacles);
    }

    /** Returns a failed precondition while a plugin is being installed, and may be rolled back. */
    public static List<Text> busy(KeyValues shared) {
        return busy(PluginCatalog.of(shared));
    }

    private static List<Text> busy(PluginCatalog catalog) {
        return catalog.running().stream()
                .map(rollout ->
                        Text.of(
                                "PLUGIN_INSTALLING",
                                "Plugin {0} is still being installed. Wait until that has"
                                        + " finished",
                                rollout.release().name()))
                .toList();
    }

    /**
     * Copies a jar to all reachable nodes, and starts its rollout. {@link #overview} shows the
     * progress.
     *
     * @throws ManagementException INVALID if the jar is not an OSGi bundle or a precondition fails,
     *     FAILED if a node cannot store it. No node's plugins have changed then
     */
    @Endpoint(
            route = "POST /cluster-plugins",
            action = "INSTALL_PLUGIN",
            summary =
                    "Starts installing the plugin whose jar is the body on all nodes, one at a"
                            + " time")
    public Rollout install(@Body byte[] jar, @Default("false") boolean allowDowntime) {
        PluginFile file = PluginFile.read(jar);
        return context.apply(
                Plugins.INSTALL_PLUGIN,
                new Change(
                        file.symbolicName(),
                        "",
                        file.version() + " sha256=" + file.sha256() + " on all nodes"),
                () -> begin(file, jar, allowDowntime));
    }

    private Rollout begin(PluginFile file, byte[] jar, boolean allowDowntime) {
        store.refresh();
        RolloutPlan plan = plan(file, jar);
        plan.check(allowDowntime);
        local.jars().put(file.sha256(), target -> Channels.newOutputStream(target).write(jar));
        peers.requireAll(
                plan.nodes(), NodePlugins.STAGE, new NodePlugins.Staging(file.sha256(), node()));
        Rollout rollout =
                new Rollout(
                        new PluginRelease(
                                UUID.randomUUID().toString(),
                                file.symbolicName(),
                                Version.parseVersion(file.version()).toString(),
                                file.sha256()),
                        context.user(),
                        System.currentTimeMillis(),
                        Rollout.State.INSTALLING,
                        Stream.concat(
                                        steps(plan.nodes(), StepState.WAITING),
                                        steps(plan.deferred(), StepState.DEFERRED))
                                .toList());
        store.change(shared -> {
            operations.requireLocks(shared, OperationType.PLUGIN_ROLLOUT, file.symbolicName());
            PluginCatalog catalog = PluginCatalog.of(shared);
            ManagementException.requireNone(
                    catalog.obstacle(file.symbolicName()).stream().toList());
            return PluginCatalog.STORED.changes(catalog.with(rollout));
        });
        local.wake();
        return rollout;
    }

    private static Stream<Step> steps(List<String> nodes, StepState state) {
        return nodes.stream().map(node -> new Step(node, state, Text.EMPTY));
    }

    /**
     * Orders all nodes to delete a plugin, however it was installed.
     *
     * @throws ManagementException INVALID if it is shipped, a broker group uses its strategy, or it
     *     is optional and has unfinished work
     */
    @Endpoint(
            route = "DELETE /cluster-plugins/{name}",
            action = "REMOVE_PLUGIN",
            summary = "Deletes a plugin on all nodes; an unreachable node does so when it returns")
    public void remove(String name) {
        context.change(
                Plugins.REMOVE_PLUGIN,
                new Change(name, "", "on all nodes"),
                () -> {
                    store.refresh();
                    optional.installed(name)
                            .ifPresentOrElse(optional::remove, () -> removeJars(name));
                });
    }

    private void removeJars(String name) {
        checkRemovable(read(), name);
        boolean _ = PluginCatalog.update(store, catalog -> remove(catalog, name));
        local.wake();
    }

    private void checkRemovable(PluginOverview overview, String name) {
        PluginOverview.Entry plugin = entry(overview, name);
        if (plugin.source() == PluginOverview.Source.SHIPPED) {
            throw new ManagementException(Reason.INVALID, InstalledPlugins.shipped(plugin.name()));
        }
        List<String> groups = users.groups(plugin.strategies());
        if (!groups.isEmpty()) {
            throw Reason.INVALID.because(
                    "PLUGIN_IN_USE",
                    "The plugin's strategy is used by {0}. Delete those broker groups first",
                    String.join(", ", groups));
        }
        // Only a running plugin reports its strategies, so any that is missing may be this one's.
        List<String> orphans =
                plugin.mayHideStrategies() ? users.groupsWithout(overview.strategies()) : List.of();
        if (!orphans.isEmpty()) {
            throw Reason.INVALID.because(
                    "PLUGIN_NOT_RUNNING",
                    "The plugin does not run, and may have the missing strategy of {0}. Start it"
                            + " first",
                    String.join(", ", orphans));
        }
    }

    private PluginCatalog remove(PluginCatalog catalog, String name) {
        ManagementException.requireNone(busy(catalog));
        PluginCatalog next = catalog.remove(name, peers.all());
        if (next.removals().size() > PluginCatalog.PLUGINS_MAX) {
            throw Reason.INVALID.because(
                    "PLUGIN_REMOVALS_PENDING",
                    "{0} removed plugins are still on unreachable nodes. Start or decommission"
                            + " those",
                    PluginCatalog.PLUGINS_MAX);
        }
        return next;
    }

    @Endpoint(
            route = "POST /cluster-plugins/{name}/start",
            action = "START_PLUGIN",
            summary = "Starts a plugin on the given nodes")
    public void start(String name, List<String> nodes) {
        context.change(
                Plugins.START_PLUGIN,
                new Change(name, "", "on " + nodes),
                () -> setRunning(name, nodes, true));
    }

    @Endpoint(
            route = "POST /cluster-plugins/{name}/stop",
            action = "STOP_PLUGIN",
            summary = "Stops a plugin on the given nodes, until it or the node is started again")
    public void stop(String name, List<String> nodes) {
        context.change(
                Plugins.STOP_PLUGIN,
                new Change(name, "", "on " + nodes),
                () -> setRunning(name, nodes, false));
    }

    private void setRunning(String name, List<String> nodes, boolean isRunning) {
        if (nodes.isEmpty()) {
            throw Reason.INVALID.because("NO_NODE_CHOSEN", "Choose at least one node");
        }
        List<String> all = peers.all();
        for (String node : nodes) {
            if (!all.contains(node)) {
                throw Rejection.NO_NODE.exception(node);
            }
        }
        PluginOverview.Entry plugin = entry(read(), name);
        peers.requireAll(
                nodes, NodePlugins.SWITCH, new NodePlugins.Switch(plugin.name(), isRunning));
    }

    private static PluginOverview.Entry entry(PluginOverview overview, String name) {
        return overview.find(name).orElseThrow(() -> ManagementException.notFound("plugin", name));
    }
}
