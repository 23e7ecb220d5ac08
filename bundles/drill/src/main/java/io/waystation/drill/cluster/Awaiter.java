package io.waystation.drill.cluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Polls for conditions in other processes, and periodically reports what is still pending. */
public final class Awaiter {

    private static final long POLL_INTERVAL_NS = Duration.ofMillis(20).toNanos();
    private static final long REPORT_INTERVAL_NS = Duration.ofSeconds(5).toNanos();

    private final Consumer<String> progress;

    /**
     * Creates an awaiter.
     *
     * @param progress receives progress messages for the user
     */
    public Awaiter(Consumer<String> progress) {
        this.progress = progress;
    }

    /** Shows a progress message to the user. */
    public void report(String line) {
        progress.accept(line);
    }

    /** Sleeps for the given duration, or until the thread is interrupted. */
    public void sleep(Duration duration) {
        long deadlineNs = System.nanoTime() + duration.toNanos();
        for (long leftNs = duration.toNanos();
                leftNs > 0 && !Thread.currentThread().isInterrupted();
                leftNs = deadlineNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    /**
     * Polls until a condition is met.
     *
     * @param pending returns a description of the unmet condition, or an empty string once it is
     *     met
     * @throws ClusterException with the last description, on timeout or interruption
     */
    public void await(Duration timeout, Supplier<String> pending) {
        long startNs = System.nanoTime();
        long nextReportNs = startNs + REPORT_INTERVAL_NS;
        for (String description = pending.get();
                !description.isEmpty();
                description = pending.get()) {
            long nowNs = System.nanoTime();
            if (nowNs - startNs > timeout.toNanos() || Thread.interrupted()) {
                throw new ClusterException(
                        "After " + (nowNs - startNs) / 1_000_000_000 + " s " + description);
            }
            if (nowNs - nextReportNs >= 0) {
                report(description);
                nextReportNs = nowNs + REPORT_INTERVAL_NS;
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }
}
