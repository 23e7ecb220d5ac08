package io.waystation.raft.rpc;

import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * How much longer than its fixed timeouts a member waits for silent peers. That is the configured
 * extension plus this process's own recent pause, during which it could hear nobody. Raft's safety
 * depends on neither. Thread-safe, but only one thread may call {@link #tick}.
 */
final class SilenceAllowance {
    /** A longer interval between two ticks counts as a pause. */
    private static final long PAUSE_MS_MIN = 200;

    /** How long peers have to make themselves heard after a pause. */
    private static final long GRACE_MS = 500;

    /** Keeps sums of timeouts within an int. */
    private static final long PAUSE_MS_MAX = TimeUnit.DAYS.toMillis(1);

    private final IntSupplier extensionMs;
    private final LongSupplier monotonicNs;
    private volatile Tick last;

    /** The time of a tick, and the latest pause up to then. */
    private record Tick(long timeMs, long pauseMs, long resumedMs) {
        Tick next(long nowMs) {
            return nowMs - timeMs > PAUSE_MS_MIN
                    ? new Tick(nowMs, Math.min(nowMs - timeMs, PAUSE_MS_MAX), nowMs)
                    : new Tick(nowMs, pauseMs, resumedMs);
        }
    }

    SilenceAllowance(IntSupplier extensionMs, LongSupplier monotonicNs) {
        this.extensionMs = extensionMs;
        this.monotonicNs = monotonicNs;
        this.last = new Tick(nowMs(), 0, 0);
    }

    /** Records that this process is running. Call it several times per {@link #PAUSE_MS_MIN}. */
    void tick() {
        last = current();
    }

    int ms() {
        // After a pause, the caller's thread may run before the next tick.
        Tick now = current();
        return extensionMs.getAsInt()
                + (now.timeMs - now.resumedMs < GRACE_MS ? (int) now.pauseMs : 0);
    }

    private Tick current() {
        return last.next(nowMs());
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(monotonicNs.getAsLong());
    }
}
