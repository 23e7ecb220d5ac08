package io.waystation.management.state;

import io.waystation.management.ManagementException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Renews, again and again, what this node has copied from the controller. What is copied stays as
 * it is while no voter leads. Any thread.
 */
public final class PeriodicRefresh implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicRefresh.class);

    /** How late a node knows at the latest what was changed at another. */
    private static final long EVERY_MS = 3_000;

    private final String what;
    private final Runnable refresh;
    private final ScheduledExecutorService thread;

    /**
     * @param what is copied, for the log and the thread's name
     * @param refresh copies it; {@link ManagementException} when that cannot be done now
     */
    public PeriodicRefresh(String what, Runnable refresh) {
        this.what = what;
        this.refresh = refresh;
        thread =
                Executors.newSingleThreadScheduledExecutor(
                        task -> Thread.ofPlatform().daemon().name(what).unstarted(task));
    }

    /** From now on, until it is closed. */
    public void start() {
        Future<?> unused =
                thread.scheduleWithFixedDelay(this::tryNow, 0, EVERY_MS, TimeUnit.MILLISECONDS);
    }

    /** Where nothing is lost if it cannot be done now. */
    public void tryNow() {
        try {
            refresh.run();
        } catch (ManagementException e) {
            LOG.debug("Failed to refresh {}; using the cached copy: {}", what, e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("Failed to refresh {}", what, e);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
