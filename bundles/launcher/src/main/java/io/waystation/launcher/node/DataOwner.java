package io.waystation.launcher.node;

import io.waystation.internal.site.SiteConfigurations;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;
import io.waystation.store.lmdb.env.Directories;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Determines whether a node's data belongs to a cluster or a paired site, and refuses settings with
 * which the node would use that data alone. The evidence is in files that earlier releases wrote
 * too. An instance serves one thread, and one start or command.
 */
public final class DataOwner {
    static final String NODE_ID = "node.id";
    static final String NODES = "cluster.nodes";
    static final String GROUPS = "broker.groups";
    static final String STRATEGY = "broker.strategy";

    /** The settings whose defaults would make a member another node, or stop its replication. */
    private static final List<String> IDENTITY =
            List.of(NODE_ID, "node.generation", GROUPS, STRATEGY);

    private final Home home;
    private final Optional<Map<String, String>> recorded;

    /** The transport's stage at the last start; empty if that is unknown. */
    private final String stage;

    public DataOwner(Home home) throws IOException {
        this.home = home;
        recorded = new RecordedSettings(home).read();
        stage =
                SettingsFile.values(home.data().resolve(NodeReset.CLUSTER_STATE))
                        .getOrDefault("stage", "");
    }

    /** Returns whether the data belongs to a cluster or to a paired site. */
    public boolean isShared() throws IOException {
        return isMember() || isPaired();
    }

    boolean isMember() {
        if (stage.equals("STANDALONE") || hasAbandonedSetup()) {
            return false;
        }
        boolean hasClusterData =
                has("controller") || has(NodeReset.REJOINING) || !replicas().isEmpty();
        return switch (stage) {
            case "MEMBER", "FINALIZED" -> true;
            case "JOINING" -> hasClusterData;
            default -> hasClusterData || recorded.filter(DataOwner::namesCluster).isPresent();
        };
    }

    /** Returns whether a standalone node tried to become a member, and never started as one. */
    private boolean hasAbandonedSetup() {
        return recorded.filter(values -> !namesCluster(values)).isPresent()
                && (stage.equals("JOINING")
                        || !new SettingsEditor(home, Map.of()).refusal().isEmpty());
    }

    static boolean namesCluster(Map<String, String> values) {
        return !values.getOrDefault(NODES, "").isEmpty();
    }

    private boolean isPaired() throws IOException {
        Path file = home.data().resolve(SiteConfigurations.FILE);
        return Files.exists(file)
                && Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                        .anyMatch(line -> line.matches("site\t.+"));
    }

    /** Returns the recorded settings, unless the data is a copy of another node's. */
    Optional<Map<String, String>> recordedFor(Settings settings) {
        return recorded.filter(values ->
                !settings.sources().containsKey(NODE_ID)
                        || settings.text(NODE_ID).equals(RecordedSettings.text(values, NODE_ID)));
    }

    /**
     * Checks that the settings keep the node in its cluster or site.
     *
     * @throws ConfigurationException with the remedy, if they do not
     */
    public void require(Settings settings) throws IOException {
        boolean isMember = isMember();
        List<String> missing = isMember ? missingForMember(settings) : missingForSite(settings);
        if (missing.isEmpty()) {
            return;
        }
        throw new ConfigurationException(
                List.of(
                        "The data in %s belongs to a %s, but %s lacks its values of %s. The node does not use this data alone, and has changed nothing."
                                .formatted(
                                        home.data(),
                                        isMember ? "cluster" : "paired site",
                                        home.settings(),
                                        String.join(", ", missing)),
                        "To rejoin, put the node's settings back, or run "
                                + (isMember
                                        ? "'waystation node rejoin JOIN_TOKEN' with the output of"
                                                + " 'waystation node join-token' on another node."
                                        : "'waystation node rejoin'."),
                        "To leave for good, run 'waystation node reset --standalone'."));
    }

    private List<String> missingForMember(Settings settings) {
        if (settings.list(NODES).isEmpty()) {
            return List.of(NODES);
        }
        List<String> replicas = replicas();
        if (settings.list(GROUPS).isEmpty() && replicas.contains(settings.text("broker.group"))) {
            return List.of(GROUPS);
        }
        boolean hasOtherReplicas =
                settings.list(GROUPS).stream()
                        .anyMatch(group ->
                                group.contains("+") && replicas.contains(group.split("@", 2)[0]));
        if (hasOtherReplicas && settings.text(STRATEGY).equals("single")) {
            return List.of(STRATEGY);
        }
        return dropped(recordedFor(settings).orElse(Map.of()), settings)
                .filter(IDENTITY::contains)
                .toList();
    }

    /**
     * A site of one node may remove any setting on purpose. So its file counts as lost only if it
     * is empty, or if the site configuration that is kept beside it is gone too.
     */
    private List<String> missingForSite(Settings settings) throws IOException {
        if (!isPaired()) {
            return List.of();
        }
        if (Files.notExists(home.siteConfiguration())) {
            return dropped(recorded.orElse(Map.of(NODE_ID, "unknown")), settings).toList();
        }
        return SettingsFile.values(home.settings()).isEmpty()
                ? dropped(recorded.orElse(Map.of()), settings).toList()
                : List.of();
    }

    private static Stream<String> dropped(Map<String, String> before, Settings settings) {
        return before.entrySet().stream()
                .filter(entry -> !entry.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .filter(key -> !settings.sources().containsKey(key));
    }

    /**
     * Refuses to bring replicas back that an earlier release has run standalone. Their logs
     * continue the cluster's in a term that no election granted, so the cluster would take them for
     * the newest and adopt whatever was deleted.
     */
    void requireUnforked(Settings settings) {
        int nodes = settings.list(NODES).size();
        boolean hasPeers = nodes > 1 || (nodes == 1 && has("cluster-nodes"));
        // A join moves the standalone group to the quarantine by itself.
        boolean hasRunAlone = stage.equals("STANDALONE") && has("topology") && !has("left-group");
        if (hasPeers && hasRunAlone && !replicas().isEmpty()) {
            throw new ConfigurationException(
                    List.of(
                            "This node has run standalone with its replicas of %s, so they may differ from the cluster's."
                                    .formatted(String.join(", ", replicas())),
                            "Run 'waystation node reset --yes': they move to the quarantine, and"
                                    + " are rebuilt from the other nodes."));
        }
    }

    /** Returns the groups whose store has been a replica in a cluster. */
    private List<String> replicas() {
        return Directories.list(home.groups()).stream()
                .filter(store -> Files.exists(store.resolve("replica-id")))
                .map(store -> String.valueOf(store.getFileName()))
                .filter(name -> !name.contains("."))
                .toList();
    }

    private boolean has(String name) {
        return Files.exists(home.data().resolve(name));
    }
}
