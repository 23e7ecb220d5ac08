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
 * The broker group that a node had for itself until it joined a cluster. Its data is put aside once
 * it has: the cluster's group can have the same name, and begins here with an empty replica.
 */
public final class FormerStandaloneGroup {

    private static final Logger LOG = LoggerFactory.getLogger(FormerStandaloneGroup.class);
    private static final String FILE = "left-group";

    private FormerStandaloneGroup() {}

    /** Notes that the next start is to be in a cluster. */
    static void note(Path data, String group) {
        SecretFile.write(data.resolve(FILE), group);
    }

    /**
     * After that start.
     *
     * @param isAlone whether the node still is: then it did not start as it should, and goes on as
     *     before
     */
    public static void putAside(Path data, boolean isAlone) {
        Path note = data.resolve(FILE);
        if (!Files.exists(note)) {
            return;
        }
        try {
            Path group = data.resolve("groups").resolve(Files.readString(note));
            if (!isAlone && Files.exists(group)) {
                Path aside = group.resolveSibling(group.getFileName() + ".left");
                for (int number = 2; Files.exists(aside); number++) {
                    aside = group.resolveSibling(group.getFileName() + ".left-" + number);
                }
                DurableFiles.move(group, aside);
                LOG.info("Moved this node's standalone data to the quarantine: {}", aside);
            }
            DurableFiles.delete(note);
        } catch (IOException e) {
            throw new ManagementException(Reason.FAILED, "Cannot move " + note + " aside: " + e, e);
        }
    }
}
