package io.waystation.system.warm.host;

import io.waystation.launcher.home.AlreadyRunningException;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.node.Node;
import io.waystation.launcher.node.NodeHost;
import io.waystation.launcher.osgi.BundleSource;
import io.waystation.launcherapi.Machine;
import io.waystation.system.server.TestMachine;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Stands in for the process of one node, from its start to its exit or restart. Thread-safe. */
public final class WarmHost implements NodeHost {

    /** The value of {@link #end} for a node that starts again. */
    private static final int RESTART = -1;

    /** No process has this id, so {@code waystation stop} cannot signal the test's JVM. */
    private static final long NO_PROCESS = Integer.MAX_VALUE;

    /** A busy machine must not fail an orderly stop. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(150);

    private final Machine machine;
    private final CompletableFuture<?> signal;
    private final NodeLog log;
    private final HomeLock lock = new HomeLock();
    private final CompletableFuture<Integer> end = new CompletableFuture<>();

    /** Unwinds the thread that runs the node, where a process would simply end. */
    private static final class Ended extends RuntimeException {}

    private WarmHost(Machine machine, CompletableFuture<?> signal, PrintStream output) {
        this.machine = machine;
        this.signal = signal;
        log = new NodeLog(output);
    }

    /**
     * Runs a node on a new thread.
     *
     * @param signal stops the node when it completes
     * @return the exit code, once the node has released its home
     */
    public static CompletableFuture<Integer> start(
            Path home,
            Path output,
            Map<String, String> overrides,
            Duration clockOffset,
            CompletableFuture<?> signal)
            throws IOException {
        PrintStream out = new PrintStream(output.toFile(), StandardCharsets.UTF_8);
        Machine machine = new TestMachine(clockOffset, Duration.ZERO);
        return CompletableFuture.supplyAsync(
                () -> runUntilExit(new Home(home), overrides, machine, signal, out),
                WarmHost::startThread);
    }

    private static void startThread(Runnable work) {
        Thread thread = Thread.ofPlatform().daemon().name("node").unstarted(work);
        thread.setContextClassLoader(WarmHost.class.getClassLoader());
        thread.start();
    }

    private static int runUntilExit(
            Home home,
            Map<String, String> overrides,
            Machine machine,
            CompletableFuture<?> signal,
            PrintStream out) {
        try (out) {
            int code = RESTART;
            while (code == RESTART) {
                code = new WarmHost(machine, signal, out).run(home, overrides, out);
            }
            return code;
        }
    }

    private int run(Home home, Map<String, String> overrides, PrintStream out) {
        try (log;
                lock) {
            return Node.run(Installation.find(), home, overrides, this, out);
        } catch (Ended e) {
            return end.join();
        } catch (IOException | InterruptedException | RuntimeException | LinkageError e) {
            e.printStackTrace(out);
            return switch (e) {
                case ConfigurationException _ -> ExitCode.BAD_USAGE;
                case AlreadyRunningException _ -> ExitCode.ALREADY_RUNNING;
                default -> ExitCode.FAILED;
            };
        } finally {
            end.complete(ExitCode.FAILED);
        }
    }

    @Override
    public void open(Home home) {
        SharedBundles.load();
        lock.acquire(home);
        log.open(home);
    }

    @Override
    public long pid() {
        return NO_PROCESS;
    }

    @Override
    public BundleSource bundles() {
        return SharedBundles.load();
    }

    @Override
    public Machine machine() {
        return machine;
    }

    @Override
    public Duration stopTimeout() {
        return STOP_TIMEOUT;
    }

    @Override
    public void onSignal(Runnable stop) {
        Runnable stopIfRunning =
                () -> {
                    if (!end.isDone()) {
                        log.adoptCurrentThread();
                        stop.run();
                    }
                };
        var _ = signal.thenRunAsync(stopIfRunning, WarmHost::startThread);
    }

    @Override
    public void shutDown(Runnable stopBundles) {
        stopBundles.run();
    }

    @Override
    public void restart(Home home, List<String> command, Runnable preparation) {
        if (!signal.isDone()) {
            preparation.run();
            end.complete(RESTART);
        }
    }

    @Override
    public void exit(int code) {
        end.complete(code);
    }

    @Override
    public void awaitEnd() {
        end.join();
        throw new Ended();
    }
}
