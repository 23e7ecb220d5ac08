package io.waystation.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Interrupts a runner process in a tree of one module, whose only test starts other processes. */
final class InterruptionTest {
    private static final long POLL_NS = 10_000_000;
    private static final String PID_NAMESPACE = "unshare --map-root-user --net --pid --kill-child";

    /** Creates the file {@code $1}, and runs until its directory is deleted. */
    private static final String STAY = "touch \"$1\"; while [ -d \"${1%/*}\" ]; do sleep 1; done";

    /** Holds the tree. Every process of the test has this path in its command line. */
    @TempDir Path root;

    /** Stands in for the JVM of a suite, and runs the module's script. */
    static final class Suite {
        private Suite() {}

        public static void main(String[] arguments) throws Exception {
            String module = Path.of("").toAbsolutePath().toString();
            // Like nginx, this child does not show the environment that it has inherited.
            new ProcessBuilder("env", "-i", "setsid", "sh", "stay", module + "/child").start();
            new ProcessBuilder("sh", "-e", "script", module).inheritIO().start().waitFor();
        }
    }

    @AfterEach
    void endLeftovers() {
        processes().forEach(ProcessHandle::destroyForcibly);
    }

    @ParameterizedTest
    @ValueSource(strings = {"INT", "TERM", "HUP"})
    void aSignalEndsEveryProcess(String signal) throws Exception {
        Process runner =
                start(
                        """
                        setsid --fork sh stay "$1/daemon"
                        (env -i sh stay "$1/orphan" &)
                        sh stay "$1/paused" &
                        until [ -e paused ]; do sleep 0.01; done
                        kill -s STOP $!
                        sh stay "$1/script-running"
                        """);
        awaitFiles("child", "daemon", "orphan", "script-running");

        interrupt(runner, signal);

        assertEquals(List.of(), commandLines());
    }

    /** Like Podman, the container's init starts a daemon that has its own environment. */
    @Test
    void aSignalEndsAContainer() throws Exception {
        assumeTrue(run(PID_NAMESPACE + " true") == 0, "this needs user namespaces");
        Process runner =
                start(
                        PID_NAMESPACE
                                + " env -i sh -c 'setsid --fork sh stay \"$0/daemon\";"
                                + " exec sh stay \"$0/init\"' \"$1\"");
        awaitFiles("child", "daemon", "init");

        interrupt(runner, "TERM");

        assertEquals(List.of(), commandLines());
    }

    /** Maven does not pass a signal on to the programs that it has started. */
    @Test
    void theShortTierEndsWithMaven() throws Exception {
        Process maven = start("sh stay \"$1/node\"", "sh", "-c", "\"$@\" & wait", "sh");
        awaitFiles("child", "node");

        interrupt(maven, "TERM");

        await(() -> processes().isEmpty(), () -> "Still running: " + commandLines());
    }

    private Process start(String script, String... parent) throws IOException {
        String classPath = System.getProperty("java.class.path");
        Path module = root.resolve("module");
        Files.createDirectories(module.resolve("src/test/java"));
        Files.createDirectories(module.resolve("target"));
        Files.writeString(module.resolve("target/test.classpath"), "");
        Files.writeString(module.resolve("stay"), STAY);
        Files.writeString(module.resolve("script"), script);
        Files.writeString(
                module.resolve("pom.xml"), "<project><artifactId>m</artifactId></project>");
        Files.writeString(
                root.resolve("pom.xml"),
                """
                <project><version>1</version><modules><module>module</module></modules>
                <build><plugin><artifactId>maven-surefire-plugin</artifactId>
                <configuration><argLine>%s</argLine></configuration></plugin></build></project>
                """
                        .formatted(Suite.class.getName()));
        // A test that runs in the background inherits ignored signals.
        List<String> command = new ArrayList<>(List.of("env", "--default-signal"));
        command.addAll(List.of(parent));
        command.add(System.getProperty("java.home") + "/bin/java");
        command.addAll(
                List.of("-XX:TieredStopAtLevel=1", ShortTier.class.getName(), "-Dtree=" + root));
        ProcessBuilder runner = new ProcessBuilder(command).directory(root.toFile());
        runner.environment().put("CLASSPATH", classPath);
        return runner.redirectErrorStream(true)
                .redirectOutput(root.resolve("log").toFile())
                .start();
    }

    private static void interrupt(Process process, String signal) throws Exception {
        assertEquals(0, run("kill -s " + signal + " " + process.pid()));
        assertTrue(process.waitFor(1, TimeUnit.MINUTES), "The process has ignored SIG" + signal);
        assertNotEquals(0, process.exitValue(), "An interrupted run must not pass");
    }

    private static int run(String script) throws Exception {
        return new ProcessBuilder("sh", "-c", script).inheritIO().start().waitFor();
    }

    private void awaitFiles(String... names) {
        for (String name : names) {
            await(
                    () -> Files.exists(root.resolve("module/" + name)),
                    () -> name + " did not start");
        }
    }

    private static void await(BooleanSupplier condition, Supplier<String> failure) {
        long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, failure);
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses()
                .filter(process -> commandLine(process).contains(root.toString()))
                .toList();
    }

    private List<String> commandLines() {
        return processes().stream().map(InterruptionTest::commandLine).toList();
    }

    private static String commandLine(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid(), "cmdline"), ISO_8859_1)
                    .replace('\0', ' ');
        } catch (IOException exited) {
            return "";
        }
    }
}
