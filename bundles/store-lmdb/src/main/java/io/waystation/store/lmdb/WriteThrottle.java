package io.waystation.store.lmdb;

import java.util.concurrent.locks.LockSupport;

/**
 * Throttles appends early and gradually when LMDB falls behind, so that the journal does not fill
 * up and block them abruptly. The log's writer thread calls {@link #throttle}, and the flusher
 * thread reports the flush rate.
 */
final class WriteThrottle {
    /**
     * The fill ratio of the journal or the in-memory tail cache above which appends are throttled.
     */
    private static final double THRESHOLD_RATIO = 0.5;

    /**
     * The maximum factor by which appends are slowed down. Appends never stop completely, so the
     * journal eventually fills if LMDB is stalled.
     */
    private static final double SLOWDOWN_MAX = 16;

    private static final double EXCESS_AT_MAX_SLOWDOWN = SLOWDOWN_MAX / (1 + SLOWDOWN_MAX);
    private static final double INITIAL_BYTES_PER_NS = 100e6 / 1e9;
    private static final double SMOOTHING_FACTOR = 0.3;

    /**
     * The minimum throttling delay. Shorter delays are accumulated, because they are below the
     * resolution of thread parking.
     */
    private static final long WAIT_NS_MIN = 500_000;

    private static final long WAIT_NS_MAX = 20_000_000;

    private final LogSources sources;
    private final long tailBytesMax;
    private final long backlogBytesMin;
    private volatile double bytesPerNs = INITIAL_BYTES_PER_NS;
    private volatile long waitedNs;
    private long pendingDelayNs;

    /**
     * Creates a throttle.
     *
     * @param backlogBytesMin the size of the unflushed backlog below which appends are never
     *     throttled
     */
    WriteThrottle(LogSources sources, long tailBytesMax, long backlogBytesMin) {
        this.sources = sources;
        this.tailBytesMax = tailBytesMax;
        this.backlogBytesMin = backlogBytesMin;
    }

    /** Records that a flush wrote the given number of bytes in the given time. */
    void recordFlush(long bytes, long elapsedNs) {
        double rate = (double) bytes / Math.max(1, elapsedNs);
        bytesPerNs = bytesPerNs * (1 - SMOOTHING_FACTOR) + rate * SMOOTHING_FACTOR;
    }

    /** Delays the caller, if necessary, before it appends the given number of bytes. */
    void throttle(long bytes) {
        double excess = excessFill();
        if (excess <= 0) {
            pendingDelayNs = 0;
            return;
        }
        pendingDelayNs =
                (long)
                        Math.min(
                                pendingDelayNs + bytes / bytesPerNs * slowdown(excess),
                                WAIT_NS_MAX);
        if (pendingDelayNs >= WAIT_NS_MIN) {
            long start = System.nanoTime();
            LockSupport.parkNanos(pendingDelayNs);
            long waited = System.nanoTime() - start;
            pendingDelayNs = Math.max(0, pendingDelayNs - waited);
            addWait(waited);
        }
    }

    /**
     * Returns the ratio of the flush rate to the permitted append rate. Under sustained load, the
     * unflushed backlog settles at the level where this ratio is 1. If the flush rate is
     * overestimated, the backlog settles at a higher level, but still below capacity.
     */
    static double slowdown(double excess) {
        return excess < EXCESS_AT_MAX_SLOWDOWN ? excess / (1 - excess) : SLOWDOWN_MAX;
    }

    /**
     * Returns how far the journal or the in-memory tail cache is filled beyond the throttling
     * threshold: 0 at the threshold, 1 when full.
     */
    private double excessFill() {
        long backlog = sources.progress().appliedPosition() - sources.segments().end().position();
        if (backlog < backlogBytesMin) {
            return 0;
        }
        double journal =
                (double) sources.journal().bytesInUse() / sources.journal().bytesGuaranteed();
        double tail = (double) sources.tail().bytesInUse() / tailBytesMax;
        return (Math.max(journal, tail) - THRESHOLD_RATIO) / (1 - THRESHOLD_RATIO);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes waitedNs
    private void addWait(long ns) {
        waitedNs += ns;
    }

    long waitedNs() {
        return waitedNs;
    }
}
