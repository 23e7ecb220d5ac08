package io.waystation.transport.features;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records the broker groups whose message logs already existed on this node when it joined a
 * cluster. These logs were written by a standalone node, or were restored from a backup. They must
 * never be replicated to a node at a lower level. Not thread-safe.
 */
record StandaloneLogs(Path data) {
    private static final String FILE = "standalone-groups";

    /**
     * The file that names the broker group whose data is discarded when this node joins a cluster.
     */
    private static final String DISCARDED = "left-group";

    /**
     * Records the broker groups that currently have a directory on this node. Call it when the node
     * first starts in a cluster.
     */
    void record() {
        Path groups = data.resolve("groups");
        if (Files.notExists(groups)) {
            return;
        }
        try (Stream<Path> entries = Files.list(groups)) {
            List<String> discarded = lines(DISCARDED);
            DurableFiles.replace(
                    data.resolve(FILE),
                    entries.map(entry -> entry.getFileName().toString())
                            // Skip the directories of stores that are no longer in use. Their names
                            // have a suffix that starts with a dot.
                            .filter(name -> !name.contains(".") && !discarded.contains(name))
                            .collect(Collectors.joining("\n")));
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /**
     * Returns the directories of the recorded broker groups that still exist. Call it before any
     * broker group is opened.
     */
    List<Path> remaining() {
        try {
            List<Path> remaining =
                    lines(FILE).stream()
                            .map(data.resolve("groups")::resolve)
                            .filter(Files::exists)
                            .toList();
            if (remaining.isEmpty()) {
                DurableFiles.delete(data.resolve(FILE));
            }
            return remaining;
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private List<String> lines(String name) throws IOException {
        Path file = data.resolve(name);
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private WaystationException failed(IOException cause) {
        return new WaystationException(
                Category.FATAL, "Cannot update " + data.resolve(FILE) + ": " + cause, cause);
    }
}
