package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.store.lmdb.backup.Backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Makes backups the data of a node that does not run.
 *
 * @param home of the node
 * @param settings of the node
 */
public record Restore(Home home, Settings settings) {

    private static final String STRATEGY = "single";

    /**
     * Whether a backup can be restored to this node.
     *
     * @throws StartException when not, and why
     */
    public void check(Backup backup) {
        String group = backup.origin().group().value();
        String theirs = backup.origin().strategy();
        String ours = settings.text("broker.strategy");
        if (!theirs.equals(STRATEGY)) {
            throw new StartException(
                    "The backup of group "
                            + group
                            + " is of strategy "
                            + theirs
                            + ": so far only those of strategy single can be restored");
        }
        if (!ours.equals(STRATEGY) || ((String[]) settings.value("cluster.nodes")).length > 0) {
            throw new StartException(
                    "The node of "
                            + home.root()
                            + " belongs to a cluster, or has broker.strategy="
                            + ours
                            + ": a backup can be restored to a node that is alone, with strategy"
                            + " single; a replica of a cluster is rebuilt from the others");
        }
        if (!settings.text("broker.group").equals(group)) {
            throw new StartException(
                    "The node of "
                            + home.root()
                            + " has the group "
                            + settings.text("broker.group")
                            + " ("
                            + settings.source("broker.group")
                            + "), and the backup is of "
                            + group
                            + ": set broker.group there");
        }
    }

    public Path target(Backup backup) {
        return home.groups().resolve(backup.origin().group().value());
    }

    /** Whether there is something that a restore would delete. */
    public boolean replaces(Backup backup) throws IOException {
        Path target = target(backup);
        if (!Files.exists(target)) {
            return false;
        }
        try (Stream<Path> there = Files.list(target)) {
            return there.findAny().isPresent();
        }
    }

    /**
     * Copies it, and then deletes what it replaces.
     *
     * @param replace whether there may be something
     */
    public void carryOut(Backup backup, boolean replace) {
        StoredBackups.reportingErrors(
                () -> {
                    backup.restoreTo(target(backup), replace);
                    return true;
                });
    }
}
