package io.waystation.benchmark.servers;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.Locations;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** The Artemis broker of the JMS tests, with fsync and a journal buffer tuned for a fast disk. */
public final class ArtemisServer implements Servers {
    private static final Path JMS_TESTS = Locations.root().resolve("tests/jms/target");

    private final String url = "tcp://127.0.0.1:" + FreePorts.allocate(1);
    private final Path directory = Locations.servers().resolve("artemis-" + UUID.randomUUID());
    private final List<String> jvmFlags;
    private @Nullable Process process;

    ArtemisServer(List<String> jvmFlags) {
        this.jvmFlags = jvmFlags;
    }

    /** Returns a class path with Artemis's broker and client. */
    public static String classPath() throws IOException {
        return JMS_TESTS.resolve("test-classes")
                + ":"
                + Files.readString(JMS_TESTS.resolve("benchmark.classpath")).strip();
    }

    @Override
    public void start(List<String> topics) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(System.getProperty("java.home") + "/bin/java");
        // Artemis pages beyond half its heap, and cannot compact its journal without Unsafe.
        command.addAll(List.of("-Xms512m", "-Xmx4g", "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(jvmFlags);
        command.addAll(
                List.of(
                        "-cp",
                        classPath(),
                        "io.waystation.jmstests.benchmark.ArtemisProcess",
                        url));
        Path log = Files.createDirectories(directory).resolve("output.log");
        process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectError(log.toFile())
                        .start();
        if (process.inputReader().lines().noneMatch("READY"::equals)) {
            throw new IOException("Artemis failed to start:\n" + Files.readString(log));
        }
    }

    @Override
    public String address() {
        return url;
    }

    @Override
    public List<Long> pids() {
        return List.of(Objects.requireNonNull(process).pid());
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
            Directories.delete(directory);
        }
    }
}
