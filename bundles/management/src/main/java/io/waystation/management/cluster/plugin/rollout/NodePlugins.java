package io.waystation.management.cluster.plugin.rollout;

import io.waystation.controller.KeyValues;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.cluster.plugin.InstalledPlugins;
import io.waystation.management.cluster.plugin.Plugin;
import io.waystation.management.cluster.plugin.Plugins;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * This node's part in the cluster's plugins: it answers the other nodes, and runs the {@link
 * RolloutAgent}. It is activated on every node before any plugin is loaded. Thread-safe.
 */
@Component(
        service = {NodePlugins.class, NodeAlarmSource.class},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodePlugins implements NodeAlarmSource {

    static final NodeCall<String, NodeReport> REPORT =
            new NodeCall<>("plugins.report", String.class, NodeReport.class, Duration.ofSeconds(3))
                    .readOnly();
    static final NodeCall<Staging, String> STAGE =
            new NodeCall<>("plugins.stage", Staging.class, String.class, Duration.ofMinutes(2));
    static final NodeCall<Switch, String> SWITCH =
            new NodeCall<>("plugins.switch", Switch.class, String.class, Duration.ofSeconds(40));
    static final NodeCall<OptionalPlugin, String> REFRESH =
            new NodeCall<>(
                    "plugins.refresh", OptionalPlugin.class, String.class, Duration.ofMinutes(2));

    /** A request to download a jar from the node {@code source}. */
    record Staging(String sha256, String source) {}

    /** A request to start or stop a plugin. */
    record Switch(String name, boolean isRunning) {}

    /** The node settings that this component reads. */
    public @interface Settings {
        /** The absolute path of the node's data directory. */
        String data_folder();
    }

    private final Peers peers;
    private final InstalledPlugins installed;
    private final BundleProbe probe;
    private final JarStore jars;
    private final PluginJournal journal;
    private final Subscription subscription;
    private final Map<OptionalPlugin, OptionalLoader> loaders = new EnumMap<>(OptionalPlugin.class);
    private final AtomicBoolean hasActivatedManagement = new AtomicBoolean();
    private volatile @Nullable AgentThread thread;

    @Activate
    public NodePlugins(
            Settings settings,
            BundleContext container,
            @Reference NodeTransport transport,
            @Reference NodeCalls calls,
            @Reference NodeMetadata metadata) {
        Path directory = resolved(Path.of(settings.data_folder()).resolveSibling("plugins"));
        peers = new Peers(transport, calls);
        installed = new InstalledPlugins(container, directory);
        probe = new BundleProbe(container);
        jars = new JarStore("plugins", directory.resolve(".cluster/jars"));
        journal = new PluginJournal(directory, directory.resolve(".cluster/journal"), jars);
        journal.recover();
        for (OptionalPlugin plugin : OptionalPlugin.values()) {
            SharedJars uploads =
                    new SharedJars(plugin.symbolicName(), directory.resolve(".cluster"), peers);
            loaders.put(plugin, new OptionalLoader(plugin, metadata.store(), probe, uploads));
        }
        jars.serve(calls);
        calls.serve(REFRESH, this::refresh);
        calls.serve(REPORT, _ -> report());
        calls.serve(STAGE, this::stage);
        calls.serve(SWITCH, this::apply);
        subscription =
                new Controller(container)
                        .subscribe(
                                "the cluster's plugins",
                                snapshot -> {
                                    if (PluginCatalog.isIn(snapshot.keyValues())) {
                                        onCatalog(container);
                                    }
                                });
    }

    /** Resolves symbolic links, as the container does in the locations of bundles. */
    private static Path resolved(Path directory) {
        try {
            return directory.toRealPath();
        } catch (IOException e) {
            return directory;
        }
    }

    private void onCatalog(BundleContext container) {
        // The management service starts the agent, but is itself activated only on first use.
        if (thread == null && !hasActivatedManagement.getAndSet(true)) {
            Thread.ofPlatform()
                    .daemon()
                    .name("plugin-activation")
                    .start(() -> NodeCalls.activateHandlers(container));
        }
        wake();
    }

    /** Returns this node's plugins. */
    public InstalledPlugins installed() {
        return installed;
    }

    /** Returns the jars that were uploaded for a plugin. Removing the plugin deletes them. */
    public SharedJars jarsOf(OptionalPlugin plugin) {
        return Objects.requireNonNull(loaders.get(plugin)).jars();
    }

    /** Returns the names of the plugins of which a component has failed to start. */
    public List<String> failed() {
        return Stream.of(probe.container().getBundles())
                .filter(bundle -> InstalledPlugins.file(bundle).isPresent())
                .filter(bundle -> !probe.problem(bundle).isEmpty())
                .map(bundle -> String.valueOf(bundle.getSymbolicName()))
                .toList();
    }

    /** Returns the latest rollout as an operation, if there is one. */
    public static List<Operation> operations(KeyValues shared) {
        return Stream.ofNullable(PluginCatalog.of(shared).rollout())
                .map(Rollout::asOperation)
                .toList();
    }

    /** Follows the cluster's plugins until {@link #stop}. */
    public void start(KeyValueCache store, GroupReader groups, ActionGuard guard) {

        PluginInstaller installer =
                new PluginInstaller(
                        peers.self(), installed, journal, probe, new StrategyUsers(groups));
        thread =
                AgentThread.start(
                        new RolloutAgent(
                                peers, store, jars, installer, failed -> audit(guard, failed)),
                        probe::isWatching);
    }

    private static void audit(ActionGuard guard, Rollout rollout) {
        String cause =
                rollout.failure().map(step -> step.node() + ": " + step.problem()).orElse("");
        guard.record(
                rollout.user(),
                "automatic",
                Plugins.INSTALL_PLUGIN.name(),
                new Change(
                        rollout.release().name(),
                        rollout.release().version(),
                        "rollback after a failure on " + cause),
                ManagementException.Reason.FAILED.name());
    }

    /** Stops following the cluster's plugins. Idempotent. */
    public void stop() {
        AgentThread running = thread;
        thread = null;
        if (running != null) {
            running.close();
        }
    }

    Peers peers() {
        return peers;
    }

    JarStore jars() {
        return jars;
    }

    /** Makes the agent look at the catalog now. */
    void wake() {
        AgentThread running = thread;
        if (running != null) {
            running.wake();
        }
    }

    private Map<PluginRelease, Text> problems() {
        AgentThread running = thread;
        return running == null ? Map.of() : running.agent().problems();
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return Stream.concat(
                        rolloutAlarms(),
                        loaders.values().stream().flatMap(each -> each.alarm().stream()))
                .toList();
    }

    private Stream<ReplicaAlarm> rolloutAlarms() {
        return problems().entrySet().stream()
                .map(each ->
                        new ReplicaAlarm(
                                "PLUGIN_NOT_INSTALLED",
                                each.getKey().name(),
                                0,
                                "The node lacks version %s of the cluster's plugin: %s"
                                        .formatted(each.getKey().version(), each.getValue())));
    }

    private NodeReport report() {
        Map<String, Text> problems = new TreeMap<>();
        problems().forEach((release, problem) -> problems.put(release.name(), problem));
        loaders.forEach((plugin, loader) -> problems.put(plugin.symbolicName(), loader.failure()));
        return new NodeReport(installed.list().stream().map(this::describe).toList(), problems);
    }

    private NodeReport.Loaded describe(Plugin plugin) {
        Bundle bundle = probe.container().getBundle(plugin.id());
        boolean isActive = bundle != null && bundle.getState() == Bundle.ACTIVE;
        Text problem =
                plugin.state().equals("INSTALLED")
                        ? Text.of(
                                "PLUGIN_UNRESOLVED",
                                "The plugin's imports are not resolved. Start it to see the reason")
                        : Text.EMPTY;
        return new NodeReport.Loaded(
                plugin.symbolicName(),
                plugin.version(),
                plugin.sha256(),
                isActive,
                !plugin.isRemovable(),
                bundle == null ? List.of() : probe.strategies(bundle),
                bundle != null && isActive ? Text.plain(probe.problem(bundle)) : problem);
    }

    private String refresh(OptionalPlugin plugin) {
        Objects.requireNonNull(loaders.get(plugin)).refresh();
        return "";
    }

    private String stage(Staging staging) {
        jars.fetch(staging.sha256(), peers.calls(), List.of(staging.source()));
        return "";
    }

    private String apply(Switch request) {
        List<Bundle> bundles =
                installed.list().stream()
                        .filter(plugin -> plugin.symbolicName().equals(request.name()))
                        .map(installed::bundle)
                        .toList();
        if (bundles.isEmpty()) {
            throw ManagementException.notFound("plugin", request.name());
        }
        bundles.forEach(request.isRunning() ? probe::start : probe::stop);
        return "";
    }

    @Deactivate
    public void close() {
        subscription.close();
        loaders.values().forEach(OptionalLoader::close);
        stop();
    }
}
