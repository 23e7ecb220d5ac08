package io.waystation.drlink.protocol;

import java.util.concurrent.TimeUnit;

/**
 * Limits the average rate at which a node receives compressed records and snapshots. Thread-safe.
 */
public final class Bandwidth {
    /** The maximum number of uncompressed bytes that one request may fetch. */
    public static final int REQUEST_BYTES_MAX = 8 << 20;

    private static final int WINDOW_BYTES_MAX = 64 << 20;
    private static final int REQUESTS_PER_SECOND = 4;

    private long bytesPerSecond;
    private long paidUntilNs = System.nanoTime();

    /** Creates a rate limiter. A rate of 0 means unlimited. */
    public Bandwidth(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Returns how long the caller must wait before its next request in order to stay within the
     * rate limit.
     */
    public synchronized long delayMs() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(paidUntilNs - System.nanoTime()));
    }

    /** Changes the rate, and forgets any delay that the previous rate has caused. */
    public synchronized void limit(long nextBytesPerSecond) {
        if (nextBytesPerSecond != bytesPerSecond) {
            bytesPerSecond = nextBytesPerSecond;
            paidUntilNs = System.nanoTime();
        }
    }

    /** Returns how many uncompressed bytes may be in transit on one stream. */
    public synchronized int windowBytes() {
        return bytesPerSecond == 0
                ? WINDOW_BYTES_MAX
                : Math.clamp(bytesPerSecond / REQUESTS_PER_SECOND, 1, WINDOW_BYTES_MAX);
    }

    int requestBytes() {
        return Math.min(windowBytes(), REQUEST_BYTES_MAX);
    }

    synchronized void charge(int bytes) {
        if (bytesPerSecond > 0) {
            // Deduct the time already spent on the request from the throttling delay. The deduction
            // is capped at one request interval, which limits bursts.
            long earliestNs = System.nanoTime() - TimeUnit.SECONDS.toNanos(1) / REQUESTS_PER_SECOND;
            paidUntilNs =
                    earliestNs
                            + Math.max(0, paidUntilNs - earliestNs)
                            + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        }
    }
}
