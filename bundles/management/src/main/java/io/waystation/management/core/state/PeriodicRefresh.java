package io.waystation.management.core.state;

import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.management.ManagementException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * Refreshes cached state every three seconds in the background. To track the controller's state,
 * use {@link Controller#subscribe} instead. Thread-safe.
 */
public final class PeriodicRefresh implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicRefresh.class);

    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final String name;
    private final Runnable refresh;
    private final BackgroundExecutor executor;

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
        executor =
                new BackgroundExecutor(
                        name, 1, (_, e) -> LOG.error("Failed to refresh {}", name, e));
    }

    /** Starts refreshing immediately, and then periodically until {@link #close}. */
    public void start() {
        executor.repeat(Duration.ZERO, INTERVAL, this::tryNow);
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

    /**
     * Interrupts a running refresh and waits up to five seconds for its end, so that it does not
     * write to files that the owner's successor already uses.
     */
    @Override
    public void close() {
        if (!executor.abort(CLOSE_TIMEOUT)) {
            LOG.warn("The refresh of {} is still running at shutdown", name);
        }
    }
}
