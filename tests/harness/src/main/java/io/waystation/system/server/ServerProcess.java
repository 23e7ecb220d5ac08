package io.waystation.system.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A server's operating-system process and its descendants. The output is written to a log file and
 * scanned for the line that reports a completed startup. Processes that are still running when this
 * JVM exits are killed.
 */
public final class ServerProcess {
    private static final Set<ServerProcess> RUNNING = ConcurrentHashMap.newKeySet();
    private static final int TAIL_LINES = 60;
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);

    static {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> RUNNING.forEach(ServerProcess::kill)));
    }

    private final String name;
    private final Path log;
    private final Process process;
    private final CompletableFuture<Matcher> ready = new CompletableFuture<>();

    private ServerProcess(String name, Path log, Process process) {
        this.name = name;
        this.log = log;
        this.process = process;
    }

    /**
     * Describes how to start a process: its command, environment and working directory, and the
     * output pattern that indicates a completed startup.
     */
    public record Launch(
            String name,
            List<String> command,
            Map<String, String> environment,
            Path directory,
            Pattern ready) {}

    /**
     * Starts a process.
     *
     * @throws UncheckedIOException if the program cannot be started
     */
    public static ServerProcess start(Launch launch) {
        Path log = launch.directory().resolve(launch.name() + ".log");
        ProcessBuilder builder =
                new ProcessBuilder(launch.command())
                        .directory(launch.directory().toFile())
                        .redirectErrorStream(true);
        builder.environment().putAll(launch.environment());
        try {
            ServerProcess started = new ServerProcess(launch.name(), log, builder.start());
            RUNNING.add(started);
            Thread.ofPlatform()
                    .daemon()
                    .name("output of " + launch.name())
                    .start(() -> started.watch(launch.ready()));
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Waits until the process's output reports a completed startup. Kills the process if the wait
     * fails.
     */
    public Matcher awaitReady(Duration timeout) {
        try {
            return ready.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            kill();
            throw new IllegalStateException(
                    name + " did not get ready within " + timeout + "\n" + tail(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            kill();
            throw new IllegalStateException(e);
        }
    }

    /** Sends SIGKILL to the process and its descendants, and waits for all of them to exit. */
    public void kill() {
        List<ProcessHandle> all = handles();
        all.forEach(ProcessHandle::destroyForcibly);
        awaitExit(all);
    }

    /** Sends SIGTERM, waits for the process to exit, and returns its exit code. */
    int stop() {
        List<ProcessHandle> all = handles();
        process.destroy();
        awaitExit(all);
        try {
            // Wait once more, because the ProcessHandle may report the exit before the Process has
            // the exit code.
            return process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Sends the named signal to the process and its descendants. */
    void signal(String signal) {
        for (ProcessHandle handle : handles()) {
            try {
                new ProcessBuilder("kill", "-" + signal, Long.toString(handle.pid()))
                        .inheritIO()
                        .start()
                        .waitFor();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    boolean alive() {
        return process.isAlive();
    }

    /** Returns the id of the process, followed by those of its descendants. */
    public List<Long> pids() {
        return handles().stream().map(ProcessHandle::pid).toList();
    }

    String tail() {
        return tail(log);
    }

    /** Returns the last lines of a server's output file. */
    static String tail(Path log) {
        if (!Files.exists(log)) {
            return "(no output in " + log + ")";
        }
        try {
            List<String> lines = Files.readAllLines(log);
            int from = Math.max(0, lines.size() - TAIL_LINES);
            return "--- end of "
                    + log
                    + "\n"
                    + String.join("\n", lines.subList(from, lines.size()));
        } catch (IOException e) {
            return "(" + log + ": " + e + ")";
        }
    }

    private List<ProcessHandle> handles() {
        List<ProcessHandle> all = new ArrayList<>(List.of(process.toHandle()));
        try (Stream<ProcessHandle> started = process.descendants()) {
            started.forEach(all::add);
        }
        return all;
    }

    private void awaitExit(List<ProcessHandle> all) {
        try {
            for (ProcessHandle handle : all) {
                handle.onExit().get(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            RUNNING.remove(this);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(name + " has not ended\n" + tail(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void watch(Pattern pattern) {
        try (BufferedReader output = process.inputReader();
                PrintWriter file =
                        new PrintWriter(
                                Files.newBufferedWriter(
                                        log, StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                                true)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                file.println(line);
                Matcher matcher = pattern.matcher(line);
                if (matcher.find()) {
                    ready.complete(matcher);
                }
            }
            ready.completeExceptionally(new IllegalStateException(name + " has ended"));
        } catch (IOException e) {
            ready.completeExceptionally(e);
        }
    }
}
