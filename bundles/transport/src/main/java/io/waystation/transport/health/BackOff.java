package io.waystation.transport.health;

import java.util.concurrent.TimeUnit;

/**
 * A delay that doubles with each use, up to five minutes, and is reset after ten minutes without
 * one. Times are ticks of the {@link DiskWatchdog}. Not thread-safe.
 */
final class BackOff {
    private static final long DELAY_TICKS_MAX = TimeUnit.MINUTES.toMillis(5) / DiskWatchdog.TICK_MS;
    private static final long RESET_TICKS = 2 * DELAY_TICKS_MAX;

    private final long firstTicks;
    private long delayTicks;
    private long usedTick = -RESET_TICKS;

    BackOff(long firstTicks) {
        this.firstTicks = firstTicks;
    }

    /** Starts the next delay. */
    void start(long tick) {
        delayTicks =
                tick - usedTick >= RESET_TICKS
                        ? firstTicks
                        : Math.min(2 * delayTicks, DELAY_TICKS_MAX);
        usedTick = tick;
    }

    long delayTicks() {
        return delayTicks;
    }

    boolean hasElapsed(long tick) {
        return tick - usedTick >= delayTicks;
    }
}
