package io.waystation.management.cluster.plugin;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One call into a plugin, with a deadline. It runs on a platform thread, because a plugin that
 * loops would starve virtual threads. Thread-safe.
 */
final class PluginInvocation<T> {
    private static final Logger LOG = LoggerFactory.getLogger(PluginInvocation.class);

    private final String plugin;
    private final FutureTask<T> result;
    private final long timeoutMs;
    private final long deadlineNs;

    /** Starts the call into the plugin on a separate thread. */
    PluginInvocation(String plugin, long timeoutMs, Callable<T> call) {
        this.plugin = plugin;
        this.timeoutMs = timeoutMs;
        deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        result = new FutureTask<>(call);
        Thread _ = Thread.ofPlatform().daemon().name("plugin-" + plugin).start(result);
    }

    String plugin() {
        return plugin;
    }

    /**
     * Waits for the plugin call to return, until its timeout expires. A call that times out is not
     * cancelled.
     *
     * @throws ManagementException if the call fails or times out
     */
    T await() {
        try {
            return result.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw Reason.FAILED.because(
                    "PLUGIN_CALL_TIMEOUT", "no response within {0} ms", timeoutMs);
        } catch (ExecutionException e) {
            LOG.debug("A call to plugin {} failed", plugin, e.getCause());
            throw new ManagementException(
                    e.getCause() instanceof IllegalArgumentException
                            ? Reason.INVALID
                            : Reason.FAILED,
                    String.valueOf(e.getCause()),
                    e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Rejection.INTERRUPTED.exception();
        }
    }
}
