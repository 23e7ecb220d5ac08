package io.waystation.management.cluster.plugin.rollout;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.StoredDocument;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plugins of the cluster, as one document in the shared key-value store. Immutable.
 *
 * @param plugins the releases that every node must have installed once, oldest first
 * @param removals the plugins that some nodes have yet to delete. A node deletes a plugin only for
 *     such an entry, so a controller that has lost its data uninstalls nothing
 * @param rollout the latest rollout; null before the first
 */
record PluginCatalog(
        List<PluginRelease> plugins, List<Removal> removals, @Nullable Rollout rollout) {

    static final PluginCatalog EMPTY = new PluginCatalog(List.of(), List.of(), null);

    /** The maximum number of plugins, and of removals that wait for a node. */
    static final int PLUGINS_MAX = 32;

    static final StoredDocument<PluginCatalog> STORED =
            new StoredDocument<>(DocumentType.PLUGIN_CATALOG, PluginCatalog.class);

    /** A plugin, and the nodes that have yet to delete it. */
    record Removal(String name, List<String> nodes) {}

    static boolean isIn(KeyValues shared) {
        return STORED.isIn(shared);
    }

    static PluginCatalog of(KeyValues shared) {
        return STORED.read(shared).orElse(EMPTY);
    }

    /**
     * Changes the stored catalog, and returns false if the function left it as it was.
     *
     * @param change is called again after a concurrent change
     */
    static boolean update(KeyValueCache store, UnaryOperator<PluginCatalog> change) {
        AtomicBoolean isChanged = new AtomicBoolean();
        store.change(shared -> {
            PluginCatalog current = of(shared);
            PluginCatalog next = change.apply(current);
            isChanged.set(!next.equals(current));
            return isChanged.get() ? STORED.changes(next) : Map.of();
        });
        return isChanged.get();
    }

    Optional<PluginRelease> find(String name) {
        return plugins.stream().filter(plugin -> plugin.name().equals(name)).findFirst();
    }

    /** Returns why a plugin cannot be installed, if the catalog has no room for it. */
    Optional<Text> obstacle(String name) {
        return find(name).isEmpty() && plugins.size() >= PLUGINS_MAX
                ? Optional.of(
                        Text.of(
                                "TOO_MANY_PLUGINS",
                                "A cluster has at most {0} plugins. Remove one first",
                                PLUGINS_MAX))
                : Optional.empty();
    }

    /** Returns the rollout, if it is in progress. */
    Optional<Rollout> running() {
        return Optional.ofNullable(rollout).filter(Rollout::inProgress);
    }

    /** Returns the hashes of the jars that a node may still need. */
    Set<String> jars() {
        return Stream.concat(plugins.stream(), running().map(Rollout::release).stream())
                .map(PluginRelease::sha256)
                .collect(Collectors.toSet());
    }

    /** Records a rollout's progress. Its release joins the plugins when it is done. */
    PluginCatalog with(Rollout next) {
        if (next.state() != Rollout.State.DONE) {
            return new PluginCatalog(plugins, removals, next);
        }
        PluginRelease release = next.release();
        // A new version keeps its place, so that a joining node installs it before its dependents.
        Stream<PluginRelease> all =
                find(release.name()).isPresent()
                        ? plugins.stream()
                                .map(each -> each.name().equals(release.name()) ? release : each)
                        : Stream.concat(plugins.stream(), Stream.of(release));
        return new PluginCatalog(all.toList(), otherRemovals(release.name()).toList(), next);
    }

    /**
     * Orders all nodes to delete a plugin.
     *
     * @param nodes the nodes of the cluster. Earlier removals stop waiting for any others
     */
    PluginCatalog remove(String name, Collection<String> nodes) {
        Stream<Removal> earlier =
                otherRemovals(name)
                        .map(each ->
                                new Removal(
                                        each.name(),
                                        each.nodes().stream().filter(nodes::contains).toList()));
        return new PluginCatalog(
                plugins.stream().filter(each -> !each.name().equals(name)).toList(),
                open(Stream.concat(earlier, Stream.of(new Removal(name, List.copyOf(nodes))))),
                rollout);
    }

    /** Adds a plugin from a backup, unless one of its name is installed or being removed. */
    PluginCatalog withRestored(PluginRelease release) {
        boolean isKnown =
                find(release.name()).isPresent()
                        || removals.stream().anyMatch(each -> each.name().equals(release.name()));
        return isKnown
                ? this
                : new PluginCatalog(
                        Stream.concat(plugins.stream(), Stream.of(release)).toList(),
                        removals,
                        rollout);
    }

    /** Records that a node has deleted a plugin. */
    PluginCatalog removed(String name, String node) {
        Stream<Removal> next =
                removals.stream()
                        .map(each ->
                                each.name().equals(name)
                                        ? new Removal(name, without(each.nodes(), node))
                                        : each);
        return new PluginCatalog(plugins, open(next), rollout);
    }

    private Stream<Removal> otherRemovals(String name) {
        return removals.stream().filter(each -> !each.name().equals(name));
    }

    private static List<Removal> open(Stream<Removal> removals) {
        return removals.filter(each -> !each.nodes().isEmpty()).toList();
    }

    private static List<String> without(List<String> nodes, String node) {
        return nodes.stream().filter(each -> !each.equals(node)).toList();
    }
}
