package io.waystation.launcher.node;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.transport.ClusterSecret;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Home;
import io.waystation.store.lmdb.env.Directories;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Detaches a stopped node from its cluster without deleting data. Its replicas move to the
 * quarantine, and the rest of its state to {@code data/reset-N}. An interrupted reset can be
 * repeated. Not thread-safe; the caller holds the node's lock.
 */
public record NodeReset(Home home) {
    /**
     * The name of the marker file that makes the node wait to rejoin an existing cluster, instead
     * of creating a new one.
     */
    static final String REJOINING = "rejoining";

    /**
     * The name of the marker file that makes the node start as a new node, which may create a
     * cluster.
     */
    private static final String NEW_NODE = "new-node";

    static final String CLUSTER_STATE = "cluster.properties";
    private static final Pattern UNAFFECTED =
            Pattern.compile(
                    "groups|container|node\\..*|emergency-reserve|lost\\+found|reset-[0-9]+|"
                            + String.join(
                                    "|", REJOINING, NEW_NODE, CLUSTER_STATE, OfflineAudit.SPOOL));
    private static final Pattern QUARANTINED =
            Pattern.compile(".*\\.(removed|left|damaged|rebuilt|reseeded|restored)(-[0-9]+)?");

    /** The settings that tie a node to a cluster or a site. */
    private static final Pattern SHARED_SETTING =
            Pattern.compile(
                    "cluster\\.(nodes|secret)|controller\\.voters|(nameserver|hazelcast)\\.list"
                            + "|broker\\.(groups|strategy)|node\\.generation|dr\\.(?!port).*");

    /** A rename of a file or directory. */
    public record Move(Path source, Path target) {
        void run() throws IOException {
            Directories.create(Directories.parent(target));
            DurableFiles.move(source, target);
        }
    }

    /**
     * Returns the file moves that make up the reset, in execution order. The file with the cluster
     * id moves last, so that a partly reset node cannot join another cluster.
     */
    public List<Move> plan() {
        Path archive = Directories.firstUnused(home.data(), "reset-");
        List<Move> moves = quarantineStores("removed", archive);

        for (Path entry : Directories.list(home.data())) {
            String name = String.valueOf(entry.getFileName());
            if (!UNAFFECTED.matcher(name).matches()) {
                moves.add(new Move(entry, archive.resolve(name)));
            }
        }
        if (Files.exists(home.data().resolve(CLUSTER_STATE))) {
            moves.add(new Move(home.data().resolve(CLUSTER_STATE), archive.resolve(CLUSTER_STATE)));
        }
        return moves;
    }

    /**
     * Performs the reset.
     *
     * @param node the node's name, for the audit log
     * @param isNewCluster whether the node may create a cluster, instead of waiting for one
     */
    public void run(String node, boolean isNewCluster) throws IOException {
        String note =
                "waystation node reset, by %s at %s\n"
                        .formatted(System.getProperty("user.name"), Instant.now());
        DurableFiles.replace(home.data().resolve(isNewCluster ? NEW_NODE : REJOINING), note);
        DurableFiles.delete(home.data().resolve(isNewCluster ? REJOINING : NEW_NODE));
        DurableFiles.delete(home.membership());
        DurableFiles.delete(home.siteConfiguration());
        for (Move move : plan()) {
            move.run();
        }
        OfflineAudit.append(home, "RESET_NODE", node, "newCluster=" + isNewCluster);
        Files.createDirectories(home.log());
        Files.writeString(
                home.log().resolve("reset.log"),
                note,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Performs the reset, and removes the cluster and the site from the node's settings. */
    public void runForStandalone(String node) throws IOException {
        run(node, true);
        Map<String, String> removed = SettingsFile.values(home.settings());
        removed.keySet().removeIf(SHARED_SETTING.asMatchPredicate().negate());
        removed.replaceAll((_, _) -> "");
        Settings _ = new SettingsEditor(home, Map.of()).applyWithoutFallback(removed);
        DurableFiles.delete(new RecordedSettings(home).file());
        DurableFiles.delete(KeyRing.outside(home.data(), ClusterSecret.FILE));
    }

    /**
     * Returns the moves that put all stores into the quarantine, and the groups' other files into
     * an archive directory. What is in the quarantine stays there.
     */
    List<Move> quarantineStores(String cause, Path archive) {
        List<Move> moves = new ArrayList<>();
        for (Path entry : Directories.list(home.groups())) {
            String name = String.valueOf(entry.getFileName());
            if (!name.contains(".")) {
                moves.add(
                        new Move(
                                entry,
                                Directories.firstUnused(home.groups(), name + "." + cause + "-")));
            } else if (!QUARANTINED.matcher(name).matches()) {
                moves.add(new Move(entry, archive.resolve("groups").resolve(name)));
            }
        }
        return moves;
    }
}
