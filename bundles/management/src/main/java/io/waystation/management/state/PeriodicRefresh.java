package io.waystation.management.state;

import io.waystation.management.ManagementException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Refreshes cached state every three seconds on a dedicated thread. To track the controller's
 * state, use {@link Controller#subscribe} instead. Thread-safe.
 */
public final class PeriodicRefresh implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicRefresh.class);

    private static final long INTERVAL_MS = 3_000;

    private final String name;
    private final Runnable refresh;
    private final ScheduledExecutorService thread;

    /**
     * Creates the task without starting it.
     *
     * @param name the name of the cached state, for the log and the thread's name
     * @param refresh refreshes the state; throws {@link ManagementException} if that is currently
     *     impossible
     */
    public PeriodicRefresh(String name, Runnable refresh) {
        this.name = name;
        this.refresh = refresh;
        thread =
                Executors.newSingleThreadScheduledExecutor(
                        task -> Thread.ofPlatform().daemon().name(name).unstarted(task));
    }

    /** Starts refreshing immediately, and then periodically until {@link #close}. */
    public void start() {
        Future<?> unused =
                thread.scheduleWithFixedDelay(this::tryNow, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /** Refreshes once on the calling thread. A failure is logged and not thrown. */
    public void tryNow() {
        try {
            refresh.run();
        } catch (ManagementException e) {
            LOG.debug("Failed to refresh {}; using the cached copy: {}", name, e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("Failed to refresh {}", name, e);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
