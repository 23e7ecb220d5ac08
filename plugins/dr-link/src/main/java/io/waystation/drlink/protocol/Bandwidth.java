package io.waystation.drlink.protocol;

import java.util.concurrent.TimeUnit;

/**
 * Limits the average rate at which a node receives compressed records and snapshots. Thread-safe.
 */
public final class Bandwidth {
    /** The maximum number of uncompressed bytes that one request may fetch. */
    public static final int REQUEST_BYTES_MAX = 8 << 20;

    private static final int REQUESTS_PER_SECOND = 4;

    private final long bytesPerSecond;
    private long paidUntilNs = System.nanoTime();

    /** Creates a limit; 0 means none. */
    public Bandwidth(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Returns how long to wait before the next request. */
    public synchronized long delayMs() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(paidUntilNs - System.nanoTime()));
    }

    int requestBytes() {
        return bytesPerSecond == 0
                ? REQUEST_BYTES_MAX
                : Math.clamp(bytesPerSecond / REQUESTS_PER_SECOND, 1, REQUEST_BYTES_MAX);
    }

    synchronized void charge(int bytes) {
        if (bytesPerSecond > 0) {
            // Deduct the time that the request itself took from the delay, but at most one request
            // interval.
            long earliestNs = System.nanoTime() - TimeUnit.SECONDS.toNanos(1) / REQUESTS_PER_SECOND;
            paidUntilNs =
                    earliestNs
                            + Math.max(0, paidUntilNs - earliestNs)
                            + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        }
    }
}
