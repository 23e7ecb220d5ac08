package io.waystation.internal.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The files of a restore that a running node prepares, and that its launcher installs at the next
 * start. Immutable.
 *
 * @param data the node's data directory
 */
public record StagedRestore(Path data) {
    /** The name of the marker file that shows that no node has run on a data directory yet. */
    public static final String NEW_NODE = "new-node";

    /** The start of a {@link #NEW_NODE} file that assigns the id of the restored cluster. */
    public static final String ASSIGNED_ID = "clusterId=";

    /** The name of the file in a restored store that makes it drop its link to another site. */
    public static final String UNLINK = "restore-unlink";

    /** The name of the file with the backup's CA and TLS mode, for a node that has lost its own. */
    public static final String TLS = "restore-tls";

    /** Returns the directory that holds all of these files. */
    public Path directory() {
        return data.resolve("restore-staged");
    }

    /** Returns the directory whose entries replace those of the data directory. */
    public Path content() {
        return directory().resolve("data");
    }

    /**
     * Returns whether an id is that of this node's cluster, now or before one of its restores. Each
     * restore gives the cluster a new id, and keeps the replaced one in {@code replaced-N}.
     */
    public boolean isOwnCluster(String id) throws IOException {
        try (Stream<Path> entries = Files.list(data)) {
            Stream<Path> replaced =
                    entries.filter(
                            each -> String.valueOf(each.getFileName()).startsWith("replaced-"));
            for (Path directory : Stream.concat(Stream.of(data), replaced).toList()) {
                Path file = directory.resolve("cluster.properties");
                if (!id.isEmpty()
                        && Files.exists(file)
                        && Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                                .anyMatch(line -> line.replace(" ", "").equals(ASSIGNED_ID + id))) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Returns the file that exists once the restore is final. It holds the restore's id. */
    public Path decided() {
        return directory().resolve("decided");
    }
}
