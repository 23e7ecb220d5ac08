package io.waystation.management.cluster.plugin.rollout;

import io.waystation.controller.KeyValues;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.Plugins;
import io.waystation.management.core.feature.PluginFeatures;
import io.waystation.management.core.state.KeyValueCache;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Installs and removes the optional plugins on behalf of one operator. Thread-safe; its methods
 * block.
 */
public final class OptionalPlugins {
    /** An optional plugin, and whether the cluster has it installed. */
    public record OptionalPluginStatus(String name, boolean installed) {}

    private final ActionContext context;
    private final Peers peers;
    private final KeyValueCache store;
    private final PluginFeatures running;

    OptionalPlugins(
            ActionContext context, NodePlugins local, KeyValueCache store, PluginFeatures running) {
        this.context = context;
        this.store = store;
        this.running = running;
        peers = local.peers();
    }

    @Endpoint(
            route = "GET /optional-plugins",
            action = "SEE_PLUGINS",
            summary = "Lists the shipped plugins that run only after they have been installed")
    public List<OptionalPluginStatus> list() {
        return context.read(
                Plugins.SEE_PLUGINS,
                () -> Stream.of(OptionalPlugin.values()).map(this::status).toList());
    }

    @Endpoint(
            route = "GET /optional-plugins/{name}",
            action = "INSTALL_PLUGIN",
            summary = "Checks that an optional plugin can be installed")
    public OptionalPluginStatus previewInstall(String name) {
        return context.preview(Plugins.INSTALL_PLUGIN, () -> status(named(name)));
    }

    /**
     * Installs a plugin, and waits until the reachable nodes run it.
     *
     * @throws ManagementException FAILED if a node cannot start it. It stays installed, and another
     *     call makes that node try again
     */
    @Endpoint(
            route = "PUT /optional-plugins/{name}",
            action = "INSTALL_PLUGIN",
            summary =
                    "Installs an optional plugin on all nodes; an unreachable node does so when it"
                            + " returns")
    public OptionalPluginStatus install(String name) {
        return context.apply(
                Plugins.INSTALL_PLUGIN,
                new Change(name, "", "on all nodes"),
                () -> {
                    OptionalPlugin plugin = named(name);
                    store.change(_ -> plugin.installation());
                    peers.requireAll(peers.reachable(), NodePlugins.REFRESH, plugin);
                    return status(plugin);
                });
    }

    private static OptionalPlugin named(String name) {
        return OptionalPlugin.named(name)
                .orElseThrow(() -> ManagementException.notFound("plugin", name));
    }

    private OptionalPluginStatus status(OptionalPlugin plugin) {
        return new OptionalPluginStatus(
                plugin.symbolicName(), plugin.isInstalledIn(store.view().stored()));
    }

    /** Returns the plugin with a name, if it is optional and installed. */
    Optional<OptionalPlugin> installed(String name) {
        return OptionalPlugin.named(name).filter(plugin -> status(plugin).installed());
    }

    /** Removes a plugin with its state and jars. The caller has authorized the user. */
    void remove(OptionalPlugin plugin) {
        store.changeStored(documents -> {
            if (plugin.hasStateIn(documents.stored())) {
                checkFinished(plugin, documents.plain());
            }
            return plugin.removal();
        });
        peers.requireAll(peers.reachable(), NodePlugins.REFRESH, plugin);
    }

    /** Only the running plugin can tell whether its state describes unfinished work. */
    private void checkFinished(OptionalPlugin plugin, KeyValues plain) {
        if (!plugin.hasStateIn(plain)) {
            throw Reason.FAILED.because(
                    "PLUGIN_STATE_LOCKED",
                    "This node cannot decrypt the plugin's state; see Security > Secrets in the"
                            + " console");
        }
        ManagementException.requireNone(
                running.find(plugin.symbolicName())
                        .orElseThrow(() -> plugin.notRunning(peers.self()))
                        .removalObstacles(plain));
    }
}
