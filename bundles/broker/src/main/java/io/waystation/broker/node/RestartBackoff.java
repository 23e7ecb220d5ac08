package io.waystation.broker.node;

import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/** Delays the restarts of a failing group exponentially. Confined to its executor. */
final class RestartBackoff {
    private static final long DELAY_S_MAX = 30;

    /** How long the group must run without a failure before the delay is reset. */
    private static final long STABLE_NS = TimeUnit.MINUTES.toNanos(5);

    private final SerialExecutor executor;
    private final NodeClock clock;
    private long delayS;
    private long failedNs;
    private @Nullable Pending pending;

    private record Pending(Runnable restart, SerialExecutor.Scheduled timer) {}

    RestartBackoff(SerialExecutor executor, NodeClock clock) {
        this.executor = executor;
        this.clock = clock;
    }

    /** Schedules a restart, and returns its delay in seconds. */
    long schedule(Runnable restart) {
        long nowNs = clock.monotonicNs();
        delayS = nowNs - failedNs > STABLE_NS ? 1 : Math.clamp(2 * delayS, 1, DELAY_S_MAX);
        failedNs = nowNs;
        pending =
                new Pending(
                        restart,
                        executor.schedule(TimeUnit.SECONDS.toNanos(delayS), () -> run(restart)));
        return delayS;
    }

    /** Forgets earlier failures, and runs a scheduled restart immediately. */
    void reset() {
        delayS = 0;
        if (pending != null) {
            pending.timer().cancel();
            run(pending.restart());
        }
    }

    private void run(Runnable restart) {
        pending = null;
        restart.run();
    }
}
