package io.waystation.management.cluster.plugin.rollout;

import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The plugins of all nodes. Immutable.
 *
 * @param plugins sorted by name
 * @param rollout the latest installation on the cluster; null before the first
 */
public record PluginOverview(List<Entry> plugins, @Nullable Rollout rollout) {

    /** Where a plugin comes from. */
    public enum Source {
        /** It was uploaded to the cluster, which gives it to every node. */
        CLUSTER,
        /** It was installed on individual nodes. */
        NODE,
        /** It is part of the installation. */
        SHIPPED,
        /** It is an {@link OptionalPlugin} that an administrator has installed. */
        OPTIONAL,
        /** It was removed from the cluster, and some nodes have yet to delete it. */
        REMOVED
    }

    /** What a node reports about a plugin. */
    public enum State {
        ACTIVE,
        /** It runs, but from another jar than the cluster's. */
        DIFFERENT,
        /** It is loaded but not started. */
        STOPPED,
        /** It cannot be resolved, or one of its components failed to start. */
        FAILED,
        MISSING,
        /** The node does not respond. */
        UNKNOWN
    }

    /**
     * One plugin.
     *
     * @param version the cluster's version; empty unless the source is the cluster
     * @param sha256 the hash of the cluster's jar; empty likewise
     */
    public record Entry(
            String name, Source source, String version, String sha256, List<OnNode> nodes) {

        /** Returns the nodes on which the plugin can be stopped. */
        public List<String> runningOn() {
            return nodesIn(State.ACTIVE, State.DIFFERENT, State.FAILED);
        }

        /** Returns the nodes on which the plugin is loaded but does not work. */
        public List<String> notRunningOn() {
            return nodesIn(State.STOPPED, State.FAILED);
        }

        private List<String> nodesIn(State... states) {
            return nodes.stream()
                    .filter(node -> List.of(states).contains(node.state()))
                    .map(OnNode::node)
                    .distinct()
                    .toList();
        }

        /** Returns whether the plugin may be on some node, but runs on none that responds. */
        boolean mayHideStrategies() {
            return nodesIn(State.ACTIVE, State.DIFFERENT).isEmpty()
                    && !nodesIn(State.STOPPED, State.FAILED, State.UNKNOWN).isEmpty();
        }

        /** Returns the replication strategies that the plugin provides on any node. */
        List<String> strategies() {
            return nodes.stream().flatMap(node -> node.strategies().stream()).distinct().toList();
        }
    }

    /**
     * A plugin on one node.
     *
     * @param version empty if it is missing or unknown, as is {@code sha256}
     * @param problem why it has failed, or why the node lacks the cluster's version; may be empty
     */
    public record OnNode(
            String node,
            State state,
            String version,
            String sha256,
            List<String> strategies,
            Text problem) {}

    /**
     * Combines the catalog with the nodes' reports.
     *
     * @param optional the names of the installed optional plugins
     * @param reports the reports of the nodes that responded
     */
    static PluginOverview of(
            PluginCatalog catalog,
            List<String> optional,
            List<String> nodes,
            Map<String, NodeReport> reports) {
        List<Entry> entries =
                Stream.of(
                                optional.stream(),
                                catalog.plugins().stream().map(PluginRelease::name),
                                catalog.removals().stream().map(PluginCatalog.Removal::name),
                                reports.values().stream()
                                        .flatMap(report -> report.plugins().stream())
                                        .map(NodeReport.Loaded::name))
                        .flatMap(names -> names)
                        .distinct()
                        .sorted()
                        .map(name -> entry(name, optional.contains(name), catalog, nodes, reports))
                        .toList();
        return new PluginOverview(entries, catalog.rollout());
    }

    List<String> strategies() {
        return plugins.stream().flatMap(entry -> entry.strategies().stream()).toList();
    }

    Optional<Entry> find(String name) {
        return plugins.stream().filter(entry -> entry.name().equals(name)).findFirst();
    }

    private static Entry entry(
            String name,
            boolean isOptional,
            PluginCatalog catalog,
            List<String> nodes,
            Map<String, NodeReport> reports) {
        Optional<PluginRelease> release = catalog.find(name);
        String sha256 = release.map(PluginRelease::sha256).orElse("");
        return new Entry(
                name,
                isOptional ? Source.OPTIONAL : source(name, catalog, reports),
                release.map(PluginRelease::version).orElse(""),
                sha256,
                nodes.stream()
                        .flatMap(node -> onNode(node, reports.get(node), name, sha256))
                        .toList());
    }

    private static Source source(
            String name, PluginCatalog catalog, Map<String, NodeReport> reports) {
        if (catalog.find(name).isPresent()
                || catalog.running()
                        .filter(each -> each.release().name().equals(name))
                        .isPresent()) {
            return Source.CLUSTER;
        }
        if (catalog.removals().stream().anyMatch(removal -> removal.name().equals(name))) {
            return Source.REMOVED;
        }
        return reports.values().stream()
                        .flatMap(report -> report.loaded(name).stream())
                        .allMatch(NodeReport.Loaded::isShipped)
                ? Source.SHIPPED
                : Source.NODE;
    }

    /** Returns several results if the node has several jars of the plugin. */
    private static Stream<OnNode> onNode(
            String node, @Nullable NodeReport report, String name, String desired) {
        if (report == null) {
            return Stream.of(new OnNode(node, State.UNKNOWN, "", "", List.of(), Text.EMPTY));
        }
        Text missed = report.problems().getOrDefault(name, Text.EMPTY);
        if (report.loaded(name).isEmpty()) {
            return Stream.of(new OnNode(node, State.MISSING, "", "", List.of(), missed));
        }
        return report.loaded(name).stream()
                .map(loaded ->
                        new OnNode(
                                node,
                                state(loaded, desired),
                                loaded.version(),
                                loaded.sha256(),
                                loaded.strategies(),
                                loaded.problem().isEmpty() ? missed : loaded.problem()));
    }

    private static State state(NodeReport.Loaded loaded, String desired) {
        if (!loaded.problem().isEmpty()) {
            return State.FAILED;
        }
        if (!loaded.isActive()) {
            return State.STOPPED;
        }
        return desired.isEmpty() || desired.equals(loaded.sha256())
                ? State.ACTIVE
                : State.DIFFERENT;
    }
}
