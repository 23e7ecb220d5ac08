package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.drill.PlannedLoad;

import org.junit.jupiter.api.Assertions;
import org.junit.platform.commons.JUnitException;
import org.opentest4j.AssertionFailedError;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/**
 * A {@link PlannedLoad} inside a {@link DebianContainer}, which ends with the container. Like an
 * application, it keeps the client library that was installed at its start. Not thread-safe.
 */
final class ContainerLoad {
    private static final int MORE = 'm';

    private final Process process;
    private final Path log;

    /** Starts the load; {@code packages} is the directory that the container has mounted. */
    ContainerLoad(Shell system, Path packages, String nameServers) throws Exception {
        for (Class<?> type :
                List.of(
                        ContainerLoad.class,
                        Assertions.class,
                        JUnitException.class,
                        AssertionFailedError.class)) {
            Shell.HOST.run(
                    "mkdir -p \"$2\"; cp -r \"$1\" \"$2\"",
                    Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()),
                    packages.resolve("load"));
        }
        system.run("cp -aL /usr/lib/waystation/{lib,runtime} /opt");
        Shell java =
                system.within(
                        "/opt/runtime/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        "/opt/lib/*:load/*:load/test-classes",
                        ContainerLoad.class.getName(),
                        nameServers);
        log = packages.resolve("load.log");
        process = new ProcessBuilder(java.prefix()).redirectError(log.toFile()).start();
    }

    /** See {@link PlannedLoad#awaitMore}. */
    void awaitMore() throws IOException {
        process.getOutputStream().write(MORE);
        process.getOutputStream().flush();
        assertEquals(MORE, process.getInputStream().read(), "the load has ended; see " + log);
    }

    /** See {@link PlannedLoad#check}. */
    void check() throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertEquals(0, process.waitFor(), "the load has failed; see " + log);
    }

    /** Runs in the container until the end of its standard input. */
    public static void main(String[] arguments) throws Exception {
        PrintStream responses = System.out;
        System.setOut(System.err);
        try (PlannedLoad load = new PlannedLoad(arguments[0], "Load")) {
            while (System.in.read() == MORE) {
                load.awaitMore();
                responses.write(MORE);
                responses.flush();
            }
            load.check();
        }
    }
}
