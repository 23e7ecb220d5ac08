package io.waystation.management.lifecycle.setup;

import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.SecretFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Handles the data of the broker group that a standalone node hosted before it joined a cluster.
 * The data is moved aside after the join. The cluster may have a group of the same name, and that
 * group's replica on this node must start empty.
 */
public final class FormerStandaloneGroup {

    private static final Logger LOG = LoggerFactory.getLogger(FormerStandaloneGroup.class);
    private static final String FILE = "left-group";

    /** Names the directory that the last start has moved aside. */
    private static final String MOVED_FILE = "left-group.moved";

    private static final String SUFFIX = ".left";

    private FormerStandaloneGroup() {}

    /**
     * Records that the group's data must be moved aside at the node's next start, when it joins a
     * cluster.
     */
    static void markPending(Path data, String group) {
        SecretFile.write(data.resolve(FILE), group);
    }

    /**
     * Moves the recorded group's data aside at startup, if a join was pending. If the previous
     * start did so and the join was then rolled back, moves it back.
     *
     * @param isStandalone whether the node is standalone, which means that the join has failed
     */
    public static void moveAside(Path data, boolean isStandalone) {
        Path groups = data.resolve("groups");
        Path pending = data.resolve(FILE);
        Path moved = data.resolve(MOVED_FILE);
        try {
            if (Files.exists(moved)) {
                String name = Files.readString(moved);
                if (isStandalone && name.contains(SUFFIX)) {
                    moveBack(groups.resolve(name));
                }
                DurableFiles.delete(moved);
            }
            if (Files.exists(pending)) {
                Path group = groups.resolve(Files.readString(pending));
                if (!isStandalone && Files.exists(group)) {
                    Path aside = unusedName(group);
                    SecretFile.write(moved, aside.getFileName().toString());
                    DurableFiles.move(group, aside);
                    LOG.info("Moved this node's standalone data to the quarantine: {}", aside);
                }
                DurableFiles.delete(pending);
            }
        } catch (IOException e) {
            throw Reason.FAILED
                    .because(
                            "STANDALONE_DATA_NOT_MOVED",
                            "Cannot move the standalone data in {0}: {1}",
                            groups,
                            e)
                    .causedBy(e);
        }
    }

    private static Path unusedName(Path group) {
        Path aside = group.resolveSibling(group.getFileName() + SUFFIX);
        for (int number = 2; Files.exists(aside); number++) {
            aside = group.resolveSibling(group.getFileName() + SUFFIX + "-" + number);
        }
        return aside;
    }

    /** Leaves the data in the quarantine if the cluster has put a replica in its place. */
    private static void moveBack(Path aside) throws IOException {
        String name = aside.getFileName().toString();
        Path group = aside.resolveSibling(name.substring(0, name.lastIndexOf(SUFFIX)));
        if (Files.exists(aside) && !Files.exists(group)) {
            DurableFiles.move(aside, group);
            LOG.info("The join failed; moved this node's standalone data back to {}", group);
        }
    }
}
