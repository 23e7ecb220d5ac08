package io.waystation.launcher.node;

import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.spi.WaystationException;
import io.waystation.spi.file.DurableFiles;
import io.waystation.store.lmdb.backup.RestorePoint;
import io.waystation.store.lmdb.env.Directories;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Restores a stopped cluster node from backups, replacing all of its broker groups and its
 * controller state. Once every node is restored from the same backups, the nodes start as a new
 * cluster with identical replicas.
 */
record ClusterRestore(Home home) {
    /**
     * The files and subdirectories of the data directory that a restore replaces, because they
     * refer to the old cluster's logs, terms and id.
     */
    private static final List<String> REPLACED =
            List.of(
                    "groups",
                    "controller",
                    "topology",
                    "cluster.properties",
                    "cluster-nodes",
                    "initial-voters",
                    "restore-staged");

    /** Returns the paths that a restore would replace. */
    List<Path> replaced() {
        return REPLACED.stream().map(home.data()::resolve).filter(Files::exists).toList();
    }

    /**
     * Restores the message stores to a staging directory, and then moves them into place. The old
     * stores move to the quarantine, and the other replaced files to {@code data/replaced-N}.
     *
     * @param beforeStart an action to run as the last step of the restore; the node cannot start
     *     until it has succeeded
     */
    void run(List<RestorePoint> points, long offsetGap, Restore.FileWork beforeStart)
            throws IOException {
        Path staged = home.data().resolve("groups.restoring");
        Directories.delete(staged);
        Directories.create(staged);
        try {
            points.forEach(
                    point ->
                            point.restoreTo(
                                    staged.resolve(Restore.group(point.backup())),
                                    false,
                                    offsetGap));
        } catch (WaystationException e) {
            Directories.delete(staged);
            throw e;
        }
        DurableFiles.replace(marker(), "");
        Path archive = Directories.firstUnused(home.data(), "replaced-");
        for (NodeReset.Move move : new NodeReset(home).quarantineStores("restored", archive)) {
            move.run();
        }
        for (Path old : replaced()) {
            if (!old.equals(home.groups())) {
                RestoreSwitch.move(old, archive).run();
            }
        }
        DurableFiles.delete(home.membership());
        for (Path store : Directories.list(staged)) {
            RestoreSwitch.move(store, home.groups()).run();
        }
        DurableFiles.delete(staged);
        DurableFiles.delete(ClusterRecovery.marker(home));
        beforeStart.run();
        DurableFiles.delete(marker());
    }

    /**
     * Fails if a restore was interrupted, so that the node does not start on a mixture of old and
     * restored data.
     */
    void requireComplete() {
        if (Files.exists(marker())) {
            throw new StartException(
                    "A restore into "
                            + home.root()
                            + " was interrupted. Run 'waystation backup restore --replace' again");
        }
    }

    private Path marker() {
        return home.data().resolve("restore.incomplete");
    }
}
