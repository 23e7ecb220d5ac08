package io.waystation.system.warm;

import io.waystation.drill.cluster.ProcessState;
import io.waystation.drill.cluster.StartedNode;
import io.waystation.system.server.DiskImage;
import io.waystation.system.server.InstalledClasses;
import io.waystation.system.server.Locations;
import io.waystation.system.server.TestMachine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * One run of a node in this JVM, as {@code waystation run} would start it. Thread-safe.
 *
 * <p>It differs from a node process as follows:
 *
 * <ul>
 *   <li>It cannot be paused, or killed except by {@link #killIdle}, and {@code waystation stop}
 *       does not find it.
 *   <li>It ignores {@code etc/jvm.options} and {@code etc/logback.xml} of its home, and shares the
 *       heap, the threads' limits and the environment with the test.
 *   <li>It runs on a {@link TestMachine}.
 *   <li>A log line from a thread that the nodes share goes to the logs of all running nodes.
 *   <li>SOFAJRaft allows one member of a name in a JVM, so clusters that run at the same time need
 *       different node names.
 * </ul>
 */
public final class WarmNode implements StartedNode {

    private static final Method START =
            InstalledClasses.method(
                    InstalledClasses.newLoader(Locations.ownClasses()),
                    "io.waystation.system.warm.host.WarmHost",
                    "start",
                    Path.class,
                    Path.class,
                    Map.class,
                    Duration.class,
                    CompletableFuture.class);

    private final CompletableFuture<Boolean> signal = new CompletableFuture<>();
    private final CompletableFuture<?> exit;
    private final Path home;

    /**
     * Starts a node, and returns without waiting for it to become ready.
     *
     * @param output the file that is replaced by what a process would print
     * @param overrides the settings that {@code -D} would pass
     */
    public WarmNode(Path home, Path output, Map<String, String> overrides) {
        this(home, output, overrides, Duration.ZERO);
    }

    /** Starts a node whose wall clock is ahead of the machine's. */
    public WarmNode(Path home, Path output, Map<String, String> overrides, Duration clockOffset) {
        this.home = home;
        exit =
                (CompletableFuture<?>)
                        InstalledClasses.invoke(
                                START, home, output, overrides, clockOffset, signal);
    }

    /** Stops the node like {@code waystation stop --now}, and waits until it has ended. */
    public void stopNow() {
        if (!exit.isDone()) {
            try {
                Files.write(home.resolve("data/node.stop-now"), new byte[0]);
            } catch (IOException noDataDirectory) {
                // Such a node has no clients to wait for.
            }
        }
        terminate();
        int _ = awaitExit();
    }

    /**
     * Ends the node, and leaves the files that a kill would have left: a copy that is taken before
     * the node shuts down. Its clients must be idle, because the copy lacks what is acknowledged
     * later. It must have no peers, which would see an orderly shutdown.
     */
    public void killIdle() {
        Path data = home.resolve("data");
        try {
            // The next start deletes the container's large cache anyway.
            DiskImage image = DiskImage.of(data, path -> !path.startsWith("container"));
            stopNow();
            image.writeTo(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the node has ended, and returns its exit code. */
    public int awaitExit() {
        return (Integer) exit.join();
    }

    @Override
    public ProcessState state() {
        return exit.isDone() ? ProcessState.ENDED : ProcessState.RUNNING;
    }

    @Override
    public long pid() {
        return 0;
    }

    @Override
    public void terminate() {
        signal.complete(true);
    }

    @Override
    public void kill() {
        throw needsProcess("killed");
    }

    @Override
    public void pause() {
        throw needsProcess("paused");
    }

    @Override
    public void resume() {
        throw needsProcess("resumed");
    }

    private static UnsupportedOperationException needsProcess(String action) {
        return new UnsupportedOperationException(
                "A warm node cannot be " + action + "; run this test's nodes as processes");
    }
}
