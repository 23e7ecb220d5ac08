package io.waystation.transport.health;

import io.waystation.internal.health.FsyncProgress;

import java.util.concurrent.TimeUnit;

/** Derives the current fsync latency of one file from a sample per tick. Not thread-safe. */
final class FsyncMeter {
    /** How long a measurement describes the disk if no further fsync follows. */
    private static final int RECENT_TICKS = 6;

    private FsyncProgress last = new FsyncProgress(false, 0, 0);
    private long latencyMs;
    private long waitingTicks;
    private long ageTicks = RECENT_TICKS;

    void sample(FsyncProgress now) {
        long completed = now.completed() - last.completed();
        ageTicks++;
        // A pending fsync is timed in ticks, so that a pause of the process does not count.
        waitingTicks = completed == 0 && last.isWaiting() && now.isWaiting() ? waitingTicks + 1 : 0;
        if (completed > 0) {
            latencyMs = TimeUnit.NANOSECONDS.toMillis(now.totalNs() - last.totalNs()) / completed;
            ageTicks = 0;
        } else if (waitingTicks > 0) {
            latencyMs = Math.max(latencyMs, waitingTicks * DiskWatchdog.TICK_MS);
            ageTicks = 0;
        }
        last = now;
    }

    long latencyMs() {
        return latencyMs;
    }

    /** Returns whether the latency was measured in the latest tick. */
    boolean isFresh() {
        return ageTicks == 0;
    }

    boolean isRecent() {
        return ageTicks < RECENT_TICKS;
    }
}
