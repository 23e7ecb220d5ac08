package io.waystation.runner;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** One running {@link SuiteRunner}, whose results are reported as they appear. Not thread-safe. */
final class Job {

    /** JUnit's timeouts cannot end a test that ignores interrupts. */
    private static final Duration SILENCE_MAX = Duration.ofHours(1);

    /** The name under which a JVM fails that was to run all classes, and ended between two. */
    private static final String WHOLE_MODULE = "(all classes)";

    private final Batch batch;
    private final Scheduler.Listener listener;
    private final Path directory;
    private final Descendants descendants;
    private final Process process;
    private final long startedNs = System.nanoTime();
    private final List<String> unreached;

    /** The classes that are running, each with the node processes that have started meanwhile. */
    private final SequencedMap<String, Integer> running = new LinkedHashMap<>();

    private long progressNs = startedNs;
    private int eventsRead;
    private boolean isComplete;

    /** Starts the JVM, with its log and events in an empty directory. */
    Job(Batch batch, ProcessBuilder jvm, Path directory, Scheduler.Listener listener)
            throws IOException {
        this.batch = batch;
        this.listener = listener;
        this.directory = directory;
        unreached = new ArrayList<>(batch.classes());
        Files.createFile(directory.resolve(SuiteRunner.EVENTS));
        // In a session of its own, the kernel gives each job an equal share of the processors.
        List<String> command = new ArrayList<>(List.of("setsid"));
        if (batch.isIsolated()) {
            command.addAll(NetworkNamespace.prefix());
        }
        command.addAll(jvm.command());
        command.addAll(List.of("run", directory.toString(), batch.suite()));
        command.addAll(batch.classes());
        descendants = new Descendants(jvm, directory.toString());
        process =
                jvm.command(command)
                        .redirectInput(new File("/dev/null"))
                        .redirectErrorStream(true)
                        .redirectOutput(log().toFile())
                        .start();
    }

    Batch batch() {
        return batch;
    }

    Path log() {
        return directory.resolve("output.log");
    }

    /** Returns the stack traces of the tests that have failed. */
    String failures() throws IOException {
        Path file = directory.resolve(SuiteRunner.FAILURES);
        return Files.exists(file) ? Files.readString(file) : "";
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startedNs);
    }

    /** Reports new results, and returns whether the job has ended. */
    boolean poll() throws IOException {
        boolean isAlive = process.isAlive();
        readEvents();
        int starts = descendants.countNewNodes();
        // Among concurrent classes, the last one to start is only a guess.
        Optional.ofNullable(running.lastEntry())
                .ifPresent(last -> running.merge(last.getKey(), starts, Integer::sum));
        if (isAlive && System.nanoTime() - progressNs < SILENCE_MAX.toNanos()) {
            return false;
        }
        kill();
        if (!isComplete) {
            failRest(
                    isAlive
                            ? "The class did not end in time"
                            : "The JVM exited with code " + process.exitValue());
        } else {
            unreached.forEach(test -> report(test, 0, "JUnit found no such tests"));
            unreached.clear();
        }
        return true;
    }

    /** Returns the classes that a JVM which ended early has left for another one. */
    Optional<Batch> rest() {
        return unreached.isEmpty()
                ? Optional.empty()
                : Optional.of(new Batch(batch.suite(), batch.module(), List.copyOf(unreached)));
    }

    /** Ends the JVM, and the processes that it has left behind. Thread-safe. */
    void kill() {
        descendants.killAll(process);
        process.destroyForcibly().onExit().join();
    }

    private void failRest(String cause) {
        if (!running.isEmpty()) {
            running.forEach((test, starts) -> report(test, starts, cause));
        } else if (unreached.isEmpty()) {
            report(WHOLE_MODULE, 0, cause);
        } else {
            unreached.forEach(test -> report(test, 0, cause));
            unreached.clear();
        }
    }

    private void report(String test, int starts, String failure) {
        double seconds = (System.nanoTime() - progressNs) / 1e9;
        listener.finished(batch.unit(test), new Result(seconds, 0, 1, 0, starts, failure), log());
    }

    private void readEvents() throws IOException {
        Path file = directory.resolve(SuiteRunner.EVENTS);
        List<String> lines = List.of(Files.readString(file).split("\n", -1));
        // The last element is empty, or a line that is still being written.
        for (; eventsRead < lines.size() - 1; eventsRead++) {
            progressNs = System.nanoTime();
            apply(lines.get(eventsRead).split("\t", -1));
        }
    }

    private void apply(String[] fields) {
        String test = fields[0];
        if (test.equals(SuiteRunner.END)) {
            isComplete = true;
        } else if (fields.length == 1) {
            unreached.remove(test);
            running.putIfAbsent(test, 0);
        } else {
            Result result =
                    new Result(
                            Long.parseLong(fields[1]) / 1e3,
                            Integer.parseInt(fields[2]),
                            Integer.parseInt(fields[3]),
                            Integer.parseInt(fields[4]),
                            running.getOrDefault(test, 0),
                            fields[5]);
            running.remove(test);
            listener.finished(batch.unit(test), result, log());
        }
    }
}
