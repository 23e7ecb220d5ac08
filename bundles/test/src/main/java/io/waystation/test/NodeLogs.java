package io.waystation.test;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/** Copies the logs of a test broker's nodes, because its directory ends with it. Thread-safe. */
final class NodeLogs {
    private NodeLogs() {}

    /** Returns the directory of the copies. A later call replaces them with the longer logs. */
    static synchronized Path save(Path cluster) {
        Path copies =
                Stream.of("target", "build")
                        .map(Paths::get)
                        .filter(Files::isDirectory)
                        .findFirst()
                        .orElse(cluster.resolveSibling(""))
                        .resolve(cluster.getFileName() + "-logs")
                        .toAbsolutePath();
        try {
            Files.createDirectories(copies);
            for (File home : filesOf(cluster.toFile())) {
                for (File log : filesOf(new File(home, "log"))) {
                    if (log.getName().endsWith(".log")) {
                        Files.copy(
                                log.toPath(),
                                copies.resolve(home.getName() + "-" + log.getName()),
                                StandardCopyOption.REPLACE_EXISTING);
                    }
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("Cannot copy the logs to " + copies + ": " + e, e);
        }
        return copies;
    }

    private static File[] filesOf(File directory) {
        File[] files = directory.listFiles();
        return files == null ? new File[0] : files;
    }
}
