package io.waystation.controller.lease;

import java.util.function.LongSupplier;

/**
 * A monotonic clock that omits the pauses of its thread. A voter receives no heartbeats while it is
 * paused, so that time is no evidence against a master. A slow clock only lengthens promises, which
 * is safe. Not thread-safe.
 */
public final class RunningClock {
    /** The most that the clock advances between two readings: two ticks of an idle voter. */
    private static final long STEP_NS_MAX = 200_000_000;

    private final LongSupplier monotonicNs;
    private long readNs;
    private long runningNs;

    public RunningClock(LongSupplier monotonicNs) {
        this.monotonicNs = monotonicNs;
        this.readNs = monotonicNs.getAsLong();
    }

    /** Returns the running time since this clock was created. */
    public long nowNs() {
        long nowNs = monotonicNs.getAsLong();
        runningNs += Math.min(nowNs - readNs, STEP_NS_MAX);
        readNs = nowNs;
        return runningNs;
    }
}
