package io.waystation.management.setup;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.state.SecretFile;
import io.waystation.spi.file.DurableFiles;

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

    private FormerStandaloneGroup() {}

    /**
     * Records that the group's data must be moved aside at the node's next start, when it joins a
     * cluster.
     */
    static void markPending(Path data, String group) {
        SecretFile.write(data.resolve(FILE), group);
    }

    /**
     * Moves the recorded group's data aside at startup, if a join was pending.
     *
     * @param isStandalone whether the node is still standalone; the join has then failed, and the
     *     data stays in place
     */
    public static void moveAside(Path data, boolean isStandalone) {
        Path marker = data.resolve(FILE);
        if (!Files.exists(marker)) {
            return;
        }
        try {
            Path group = data.resolve("groups").resolve(Files.readString(marker));
            if (!isStandalone && Files.exists(group)) {
                Path aside = group.resolveSibling(group.getFileName() + ".left");
                for (int number = 2; Files.exists(aside); number++) {
                    aside = group.resolveSibling(group.getFileName() + ".left-" + number);
                }
                DurableFiles.move(group, aside);
                LOG.info("Moved this node's standalone data to the quarantine: {}", aside);
            }
            DurableFiles.delete(marker);
        } catch (IOException e) {
            throw new ManagementException(
                    Reason.FAILED, "Cannot move " + marker + " aside: " + e, e);
        }
    }
}
