package io.waystation.broker.stats;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Counts durations in fixed buckets, without allocating. Thread-safe. */
public final class LatencyHistogram {
    /**
     * The inclusive upper bounds of the buckets. An additional bucket counts all longer durations.
     */
    private static final long[] BOUNDS_US = {
        250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000,
        3_000_000
    };

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_US.length + 1);
    private final LongAdder sumUs = new LongAdder();

    /** Counts one duration. */
    public void record(long durationNs) {
        long durationUs = TimeUnit.NANOSECONDS.toMicros(durationNs);
        int found = Arrays.binarySearch(BOUNDS_US, durationUs);
        counts.incrementAndGet(found >= 0 ? found : -found - 1);
        sumUs.add(durationUs);
    }

    /**
     * Encodes the histogram as text: the sum of all durations, then each bucket's upper bound and
     * count, separated by spaces. Times are in microseconds; the last bound is {@code Infinity}.
     */
    public String encode() {
        StringBuilder text = new StringBuilder().append(sumUs.sum());
        for (int i = 0; i < counts.length(); i++) {
            text.append(' ')
                    .append(i < BOUNDS_US.length ? Long.toString(BOUNDS_US[i]) : "Infinity")
                    .append(' ')
                    .append(counts.get(i));
        }
        return text.toString();
    }
}
