package io.waystation.internal.status;

import java.util.List;

/** A histogram of durations, and their sum. */
public record Latencies(long sumUs, List<Bucket> buckets) {

    /**
     * The number of durations above the previous bucket's bound.
     *
     * @param boundUs the inclusive upper bound; infinite for the last bucket
     */
    public record Bucket(double boundUs, long count) {}
}
