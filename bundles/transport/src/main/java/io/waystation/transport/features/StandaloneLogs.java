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
 * Remembers the groups whose logs a node wrote above level 1 while it was standalone, or restored
 * from a backup, and then took into a cluster. Nodes at a lower level must never receive such a
 * log. Not thread-safe.
 */
record StandaloneLogs(Path data) {
    private static final String FILE = "standalone-groups";

    /** Names the group that a join sets aside. */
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
                            // Directories that are no longer used have a suffix.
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
