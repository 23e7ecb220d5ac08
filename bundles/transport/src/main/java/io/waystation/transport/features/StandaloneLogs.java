package io.waystation.transport.features;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records the groups whose logs a node brought into a cluster after writing them above level 1 as a
 * standalone node, or after restoring them from a backup. Nodes at a lower level must never receive
 * such a log. Not thread-safe.
 */
record StandaloneLogs(Path data) {
    private static final String FILE = "standalone-groups";

    /** The file that names the group whose data a join discards. */
    private static final String DISCARDED = "left-group";

    /** Records the groups that exist now. Call it when the node first starts in a cluster. */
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
                            // Skip the retired directories, whose names have a suffix.
                            .filter(name -> !name.contains(".") && !discarded.contains(name))
                            .collect(Collectors.joining("\n")));
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Returns the recorded directories that still exist. Call it before any group is opened. */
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
