package io.waystation.launcher.osgi;

import io.waystation.launcher.home.StopFiles;
import io.waystation.launcherapi.GroupHandOver;
import io.waystation.launcherapi.StopCountdown;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * The step before a node closes its broker ports: it hands over its groups, and keeps forwarding
 * until clients have refreshed their routes (docs/design/clients.md#stopping-a-node). Thread-safe.
 */
public final class ClientWait {
    /** The longest wait after the hand-over. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(35);

    private static final Logger LOG = LoggerFactory.getLogger(ClientWait.class);
    private static final String STOPPING = "waystation.stopping";
    private static final int HAND_OVER_S_MAX = 4;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Bundle framework;
    private final StopFiles files;
    private volatile boolean isSkipped;

    ClientWait(Bundle framework, StopFiles files) {
        this.framework = framework;
        this.files = files;
        clearFiles();
    }

    /** Returns the line that tells the operator of a wait. */
    public static String describe(long seconds) {
        return "Forwarding for up to " + seconds + " s, until clients have refreshed their routes";
    }

    /** Ends the current wait and prevents later ones. */
    public void skip() {
        isSkipped = true;
    }

    /** Hands over and waits. Returns in time also if a broker hangs. */
    public void run() {
        announceStop();
        for (GroupHandOver brokers : services(GroupHandOver.class)) {
            FutureTask<LongSupplier> handOver = new FutureTask<>(brokers::handOver);
            Thread.ofPlatform().daemon().name("hand-over").start(handOver);
            try {
                await(handOver.get(HAND_OVER_S_MAX, TimeUnit.SECONDS));
            } catch (ExecutionException | TimeoutException e) {
                LOG.warn("The broker groups were not handed over: {}", e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        clearFiles();
    }

    /** Makes the node report that it is not ready, so that it gets no new clients. */
    private void announceStop() {
        BundleContext context = framework.getBundleContext();
        if (context != null) {
            context.registerService(
                    ClientWait.class, this, FrameworkUtil.asDictionary(Map.of(STOPPING, true)));
        }
    }

    private boolean isSkipped() {
        if (files.isSkipRequested()) {
            skip();
        }
        return isSkipped;
    }

    private void await(LongSupplier neededNs) {
        long deadlineNs = System.nanoTime() + WAIT_MAX.toNanos();
        long shown = 0;
        while (!isSkipped()) {
            long leftNs = Math.min(neededNs.getAsLong(), deadlineNs - System.nanoTime());
            long seconds = Math.ceilDiv(leftNs, TimeUnit.SECONDS.toNanos(1));
            if (seconds <= 0) {
                return;
            }
            if (shown == 0) {
                LOG.info("{}", describe(seconds));
            }
            if (seconds != shown) {
                show(seconds);
                shown = seconds;
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private void show(long seconds) {
        services(StopCountdown.class).forEach(listener -> listener.remaining(seconds));
        try {
            files.publish(seconds);
        } catch (IOException e) {
            LOG.debug("Failed to publish the remaining wait", e);
        }
    }

    private void clearFiles() {
        try {
            files.clear();
        } catch (IOException e) {
            LOG.warn("Failed to delete the files of the last stop: {}", e.toString());
        }
    }

    private <T> List<T> services(Class<T> type) {
        BundleContext context = framework.getBundleContext();
        if (context == null) {
            return List.of();
        }
        try {
            return context.getServiceReferences(type, null).stream()
                    .map(context::getService)
                    .filter(Objects::nonNull)
                    .toList();
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
