package io.waystation.launcher.node;

import io.waystation.launcher.home.Home;
import io.waystation.launcher.osgi.BundleSource;
import io.waystation.launcherapi.Machine;

import java.time.Duration;
import java.util.List;

/**
 * What a {@link Node} needs from the process in which it runs. A node normally owns its process
 * ({@link ProcessHost}); tests run several nodes in their own JVM. An instance serves one node, and
 * must be thread-safe.
 */
public interface NodeHost {

    /** Prepares the log. The node calls it as soon as it has locked its data directory. */
    void open(Home home);

    /** Returns the id of the process that {@code waystation stop} signals. */
    long pid();

    BundleSource bundles();

    Machine machine();

    /** Returns how long the bundles may take to stop, after the wait for clients. */
    Duration stopTimeout();

    /** Registers the action that stops the node at a signal, on a thread of its own. */
    void onSignal(Runnable stop);

    /** Runs the shutdown of the node's bundles, and closes the log afterwards. */
    void shutDown(Runnable stopBundles);

    /**
     * Starts a node that has shut down again, unless a signal has asked it to exit meanwhile.
     *
     * @param command the command line that runs the node
     * @param preparation runs once the restart is certain
     */
    void restart(Home home, List<String> command, Runnable preparation);

    /** Ends a node that has shut down. It does not return if the node owns its process. */
    void exit(int code);

    /**
     * Blocks until another thread has called {@link #exit} or {@link #restart}. It never returns
     * normally: either the process ends, or it throws.
     */
    void awaitEnd();
}
