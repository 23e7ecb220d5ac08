package io.waystation.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Runs jobs whose JVM is a shell script, which appends its events to {@code $2/events}. */
final class JobTest {
    private static final long POLL_NS = 10_000_000;

    private final Map<String, Result> results = new LinkedHashMap<>();

    @TempDir Path directory;

    private Job start(String script, String... classes) throws IOException {
        return new Job(
                new Batch(Unit.SHORT, "module", List.of(classes)),
                new ProcessBuilder("sh", "-c", "exec >> \"$2/events\"; " + script, "sh"),
                directory,
                (unit, result, _) -> results.put(unit.test(), result));
    }

    private static Job awaitEnd(Job job) throws IOException {
        while (!job.poll()) {
            LockSupport.parkNanos(POLL_NS);
        }
        return job;
    }

    @Test
    void aCrashFailsTheRunningClassAndLeavesTheRest() throws IOException {
        String script = "printf 'A\\nA\\t1500\\t2\\t0\\t0\\t\\nB\\n'; exit 134";

        Job job = awaitEnd(start(script, "A", "B", "C"));

        assertEquals(new Result(1.5, 2, 0, 0, 0, ""), results.get("A"));
        assertEquals(Status.FAILED, results.get("B").status());
        assertEquals("The JVM exited with code 134", results.get("B").note());
        assertEquals(Optional.of(new Batch(Unit.SHORT, "module", List.of("C"))), job.rest());
    }

    @Test
    void aJvmThatExitsQuietlyBeforeItsEndHasFailed() throws IOException {
        awaitEnd(start("printf 'A\\nA\\t1\\t1\\t0\\t0\\t\\n'"));

        assertEquals(
                List.of(Status.PASSED, Status.FAILED),
                results.values().stream().map(Result::status).toList());
    }

    @Test
    void countsAndEndsANodeThatOutlivesItsJvm() throws IOException {
        // The job's own marker replaces that of the run, so the short tier does not count it.
        Job job =
                start(
                        """
                        echo A; mkfifo "$2/fifo"
                        setsid sh -c 'echo $$ > "$0/pid"; while [ -d "$0" ]; do read -r _ < "$0/fifo"; done' "$2" io.waystation.launcher.Main run &
                        until [ -e "$2/go" ]; do sleep 0.01; done
                        printf 'A\\t1\\t1\\t0\\t0\\t\\n(end)\\n'
                        """);
        Path node = awaitProcess();
        assertFalse(job.poll());
        Files.createFile(directory.resolve("go"));

        awaitEnd(job);

        assertEquals(1, results.get("A").starts());
        assertExits(node);
    }

    @Test
    void anInterruptionEndsAProcessWithANewEnvironment() throws IOException {
        Job job =
                start(
                        """
                        (env -i setsid sh -c 'echo $$ > "$0/pid"; while [ -d "$0" ]; do sleep 1; done' "$2" & wait) &
                        wait
                        """);
        Path container = awaitProcess();

        job.kill();

        assertExits(container);
    }

    /** Returns the directory in /proc of the process that writes its id to {@code $2/pid}. */
    private Path awaitProcess() throws IOException {
        Path pid = directory.resolve("pid");
        while (!Files.exists(pid) || Files.size(pid) == 0) {
            LockSupport.parkNanos(POLL_NS);
        }
        return Path.of("/proc", Files.readString(pid).strip());
    }

    private static void assertExits(Path process) {
        long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (isRunning(process)) {
            assertTrue(System.nanoTime() - deadlineNs < 0, process + " is still running");
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private static boolean isRunning(Path process) {
        try {
            return Files.readAllBytes(process.resolve("cmdline")).length > 0;
        } catch (IOException exited) {
            return false;
        }
    }
}
