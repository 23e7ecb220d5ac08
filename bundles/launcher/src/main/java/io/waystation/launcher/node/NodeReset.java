package io.waystation.launcher.node;

import io.waystation.launcher.home.Home;
import io.waystation.spi.file.DurableFiles;
import io.waystation.store.lmdb.env.Directories;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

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
    private static final String REJOINING = "rejoining";

    /**
     * The name of the marker file that makes the node start as a new node, which may create a
     * cluster.
     */
    private static final String NEW_NODE = "new-node";

    private static final String CLUSTER_STATE = "cluster.properties";
    private static final Pattern UNAFFECTED =
            Pattern.compile(
                    "groups|container|node\\..*|emergency-reserve|lost\\+found|reset-[0-9]+|"
                            + String.join(
                                    "|", REJOINING, NEW_NODE, CLUSTER_STATE, OfflineAudit.SPOOL));
    static final Pattern QUARANTINED =
            Pattern.compile(".*\\.(removed|left|damaged|rebuilt|reseeded|restored)(-[0-9]+)?");

    /** A rename of a file or directory. */
    public record Move(Path source, Path target) {}

    /**
     * Returns the file moves that make up the reset, in execution order. The file with the cluster
     * id moves last, so that a partly reset node cannot join another cluster.
     */
    public List<Move> plan() {
        Path archive = firstUnusedPath(home.data(), "reset-");
        List<Move> moves = new ArrayList<>();
        for (Path entry : Directories.list(home.groups())) {
            String name = String.valueOf(entry.getFileName());
            if (!name.contains(".")) {
                moves.add(new Move(entry, firstUnusedPath(home.groups(), name + ".removed-")));
            } else if (!QUARANTINED.matcher(name).matches()) {
                moves.add(new Move(entry, archive.resolve("groups").resolve(name)));
            }
        }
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
            Directories.create(move.target().resolve("..").normalize());
            DurableFiles.move(move.source(), move.target());
        }
        OfflineAudit.append(home, "RESET_NODE", node, "newCluster=" + isNewCluster);
        Files.createDirectories(home.log());
        Files.writeString(
                home.log().resolve("reset.log"),
                note,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    static Path firstUnusedPath(Path directory, String prefix) {
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> directory.resolve(prefix + number))
                .filter(path -> !Files.exists(path))
                .findFirst()
                .orElseThrow();
    }
}
