package io.waystation.benchmark;

import io.waystation.system.server.ProcessCost;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Samples the memory use of a server's processes and records the peak. */
final class PeakMemoryMonitor implements AutoCloseable {
    private static final long PERIOD_MS = 500;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    task -> Thread.ofPlatform().daemon().unstarted(task));
    private final ProcessCost cost;
    private volatile double rssAnonMiB;
    private volatile double rssMiB;

    PeakMemoryMonitor(ProcessCost cost) {
        this.cost = cost;
        var unused =
                timer.scheduleWithFixedDelay(this::sample, 0, PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    double rssAnonMiB() {
        return rssAnonMiB;
    }

    double rssMiB() {
        return rssMiB;
    }

    @Override
    public void close() {
        timer.close();
    }

    private void sample() {
        rssAnonMiB = Math.max(rssAnonMiB, cost.rssAnonMiB());
        rssMiB = Math.max(rssMiB, cost.rssMiB());
    }
}
