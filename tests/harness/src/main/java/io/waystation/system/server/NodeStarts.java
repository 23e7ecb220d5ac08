package io.waystation.system.server;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Counts how often nodes were started. It reads the nodes' logs, so it also counts nodes that
 * commands such as {@code drill} start. Not thread-safe.
 */
final class NodeStarts {

    private static final String START = " - Starting Waystation ";

    /** The maximum depth of a node's home directory below a test's directory. */
    private static final int DEPTH_MAX = 3;

    private final Map<Path, Long> counted = new HashMap<>();

    /**
     * Returns the number of node starts recorded in the log files under the given directories,
     * excluding starts that an earlier call counted.
     */
    long countNew(Collection<Path> directories) throws IOException {
        long starts = 0;
        for (Path directory : directories) {
            long all = count(directory, 0);
            starts += all - counted.getOrDefault(directory, 0L);
            counted.put(directory, all);
        }
        return starts;
    }

    private static long count(Path directory, int depth) throws IOException {
        Path log = directory.resolve("log/waystation.log");
        if (Files.isRegularFile(log)) {
            try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
                return lines.filter(line -> line.contains(START)).count();
            }
        }
        File[] children = directory.toFile().listFiles(File::isDirectory);
        long starts = 0;
        if (children != null && depth < DEPTH_MAX) {
            for (File child : children) {
                starts += count(child.toPath(), depth + 1);
            }
        }
        return starts;
    }
}
