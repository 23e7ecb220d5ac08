package io.waystation.system.server;

import io.waystation.drill.cluster.FreePorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A Tinyproxy on the loopback interface that requires a password. Not thread-safe. */
public final class TinyProxy implements AutoCloseable {
    public static final String USER = "queues";
    public static final String PASSWORD = "password-of-the-proxy";

    private static final Path PROGRAM = Path.of("/usr/bin/tinyproxy");

    private final int port = FreePorts.allocate(1);
    private final ServerProcess process;

    /** Starts the proxy. Skips the test if it is not installed. */
    public TinyProxy(Path directory) throws IOException {
        Prerequisites.require(Files.isExecutable(PROGRAM), "Install the package tinyproxy-bin");
        Path settings =
                Files.writeString(
                        Files.createDirectories(directory).resolve("tinyproxy.conf"),
                        "Listen 127.0.0.1\nPort %d\nBasicAuth %s %s\nLogLevel Info\n"
                                .formatted(port, USER, PASSWORD));
        process =
                ServerProcess.start(
                        new ServerProcess.Launch(
                                "tinyproxy",
                                List.of(PROGRAM.toString(), "-d", "-c", settings.toString()),
                                Map.of(),
                                directory,
                                Pattern.compile("Accepting connections")));
        process.awaitReady(Duration.ofSeconds(30));
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    public void kill() {
        process.kill();
    }

    @Override
    public void close() {
        kill();
    }
}
