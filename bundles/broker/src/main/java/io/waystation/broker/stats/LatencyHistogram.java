package io.waystation.broker.stats;

import io.waystation.internal.status.Latencies;
import io.waystation.internal.status.Latencies.Bucket;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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

    public Latencies snapshot() {
        List<Bucket> buckets = new ArrayList<>();
        for (int i = 0; i < counts.length(); i++) {
            double boundUs =
                    i < BOUNDS_US.length ? (double) BOUNDS_US[i] : Double.POSITIVE_INFINITY;
            buckets.add(new Bucket(boundUs, counts.get(i)));
        }
        return new Latencies(sumUs.sum(), buckets);
    }
}
