package io.waystation.system.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A running nginx, whose files are in one directory. Thread-safe. */
public final class NginxProcess implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/nginx");
    private static final String CONFIGURATION =
            """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
            access_log access.log;
            client_body_temp_path body;
            proxy_temp_path proxy;
            fastcgi_temp_path fastcgi;
            uwsgi_temp_path uwsgi;
            scgi_temp_path scgi;
            %s
            }
            """;

    private final Process process;

    /** Starts nginx with the contents of its {@code http} block, and waits until it listens. */
    public NginxProcess(Path directory, String servers) throws IOException, InterruptedException {
        Path output = directory.resolve("output.log");
        Files.writeString(directory.resolve("nginx.conf"), CONFIGURATION.formatted(servers));
        process =
                new ProcessBuilder(
                                PROGRAM.toString(),
                                "-p",
                                directory + "/",
                                "-c",
                                "nginx.conf",
                                "-e",
                                "stderr")
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        // nginx writes this file after it has opened its ports.
        while (!Files.exists(directory.resolve("nginx.pid"))) {
            if (process.waitFor(20, TimeUnit.MILLISECONDS) || System.nanoTime() - deadlineNs > 0) {
                close();
                throw new IOException("nginx did not start: " + Files.readString(output));
            }
        }
    }

    public static void assumeInstalled() {
        Prerequisites.require(
                Files.isExecutable(PROGRAM), "nginx is needed (apt-get install nginx-light)");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
