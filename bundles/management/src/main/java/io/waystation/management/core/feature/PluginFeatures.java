package io.waystation.management.core.feature;

import org.osgi.framework.BundleContext;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The features of the optional plugins that run on this node
 * (docs/design/plugins.md#optional-plugins). Thread-safe.
 */
public final class PluginFeatures {
    private record Running(String plugin, ManagementFeature feature, NodeServices scope) {}

    private final NodeServices node;
    private final List<Running> running = new CopyOnWriteArrayList<>();

    PluginFeatures(NodeServices node) {
        this.node = node;
    }

    /**
     * Starts a plugin's feature. It can use all built-in services, and its own are private to it.
     *
     * @return the feature's services; closing them stops it
     */
    public NodeServices start(BundleContext bundle, ManagementFeature feature) {
        NodeServices scope = node.copyFor(bundle);
        scope.start(List.of(feature));
        Running started = new Running(bundle.getBundle().getSymbolicName(), feature, scope);
        running.add(started);
        scope.onStop(() -> running.remove(started));
        return scope;
    }

    /** Returns the feature of the plugin with a symbolic name, if it runs. */
    public Optional<ManagementFeature> find(String plugin) {
        return running.stream()
                .filter(each -> each.plugin().equals(plugin))
                .map(Running::feature)
                .findFirst();
    }

    /** Returns the plugins' classes that declare actions or HTTP routes. */
    public List<Class<?>> endpoints() {
        return running.stream().flatMap(each -> each.feature().endpoints().stream()).toList();
    }

    List<NodeServices> scopes() {
        return running.stream().map(Running::scope).toList();
    }

    Optional<NodeServices> scopeOf(Class<?> endpoint) {
        return running.stream()
                .filter(each -> each.feature().endpoints().contains(endpoint))
                .map(Running::scope)
                .findFirst();
    }
}
