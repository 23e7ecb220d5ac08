package io.waystation.system.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A running HAProxy in TCP mode. Not thread-safe. */
public final class HaProxy implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/haproxy");
    private static final String DEFAULTS =
            """
            global
                maxconn 100
            defaults
                mode tcp
                log stdout format raw daemon
                option log-health-checks
                timeout connect 1m
                timeout client 1m
                timeout server 1m
            """;

    private static final String FOUND_SLAVE = "Server group-.* is DOWN";

    private final ServerProcess process;

    /**
     * Starts HAProxy, and waits for the first health check to pass. Skips the test if it is not
     * installed.
     *
     * @param sections its {@code listen} sections; at least one server needs {@code check}
     */
    public HaProxy(Path directory, String sections) throws IOException {
        this(directory, DEFAULTS + sections, "Health check .* succeeded");
    }

    /**
     * Starts HAProxy with a file that a node has generated, and waits until it has found a slave.
     */
    public static HaProxy generated(Path directory, String file) throws IOException {
        return new HaProxy(directory, file, FOUND_SLAVE);
    }

    /** Starts a second process that takes the ports over, as a reload does. */
    public HaProxy reload(Path directory, String file) throws IOException {
        return new HaProxy(
                directory, file, FOUND_SLAVE, "-sf", process.pids().getFirst().toString());
    }

    public boolean isRunning() {
        return process.pids().stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .anyMatch(ProcessHandle::isAlive);
    }

    private HaProxy(Path directory, String file, String readyLine, String... options)
            throws IOException {
        Prerequisites.require(Files.isExecutable(PROGRAM), "Install the package haproxy");
        Path settings =
                Files.writeString(Files.createDirectories(directory).resolve("haproxy.cfg"), file);
        process =
                ServerProcess.start(
                        new ServerProcess.Launch(
                                "haproxy",
                                Stream.concat(
                                                Stream.of(
                                                        PROGRAM.toString(),
                                                        "-db",
                                                        "-f",
                                                        settings.toString()),
                                                Stream.of(options))
                                        .toList(),
                                Map.of(),
                                directory,
                                Pattern.compile(readyLine)));
        process.awaitReady(Duration.ofSeconds(30));
    }

    /** Ends HAProxy at once, as a crash would. */
    public void kill() {
        process.kill();
    }

    @Override
    public void close() {
        kill();
    }
}
