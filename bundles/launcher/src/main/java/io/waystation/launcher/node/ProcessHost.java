package io.waystation.launcher.node;

import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Logging;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.host.NativeLibraries;
import io.waystation.launcher.osgi.BundleSource;
import io.waystation.launcherapi.Machine;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Hosts a node that owns this process: its log, its signals and its exit code. Thread-safe. */
public final class ProcessHost implements NodeHost {

    /** {@code waystation stop} waits longer than this. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private volatile @Nullable Thread hook;

    /** Must be called before the process looks up a host name. */
    public ProcessHost() {
        HostNames.shortenCache();
    }

    @Override
    public void open(Home home) {
        Logging.configure(home);
        Thread _ =
                Thread.ofPlatform()
                        .daemon()
                        .name("compiler-threads")
                        .start(CompilerThreads::lowerPriority);
    }

    @Override
    public long pid() {
        return ProcessHandle.current().pid();
    }

    @Override
    public BundleSource bundles() {
        return BundleSource.JARS;
    }

    @Override
    public Machine machine() {
        return new LocalMachine();
    }

    @Override
    public Duration stopTimeout() {
        return STOP_TIMEOUT;
    }

    @Override
    public void onSignal(Runnable stop) {
        hook = new Thread(stop, "stop");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void shutDown(Runnable stopBundles) {
        Logging.beginShutdown();
        stopBundles.run();
        NativeLibraries.cleanUp();
        Logging.close();
    }

    /** Threads that hung during the shutdown end when the new JVM replaces this one. */
    @Override
    public void restart(Home home, List<String> command, Runnable preparation) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shutdownInProgress) {
            return;
        }
        // The process keeps its lock on the data directory across the exec call, so the node never
        // appears to be stopped.
        preparation.run();
        IOException failure = ProcessImage.exec(command, NodeLock.file(home));
        System.err.println("waystation: failed to restart: " + failure.getMessage());
        exit(ExitCode.FAILED);
    }

    /** Halts, because after SIGTERM the JVM would exit with 143, which scripts treat as failure. */
    @Override
    public void exit(int code) {
        Runtime.getRuntime().halt(code);
    }

    @Override
    public void awaitEnd() {
        while (true) {
            LockSupport.park(this);
        }
    }
}
