package io.waystation.benchmark.load;

import org.HdrHistogram.Histogram;

/**
 * The result of one period of load.
 *
 * @param acknowledged the messages that were stored or received
 * @param latencies in nanoseconds; empty if the load takes none
 */
public record Outcome(long acknowledged, long failed, double seconds, Histogram latencies) {
    /** The significant digits of latencies. */
    public static final int DIGITS = 3;

    /** Returns the result of a period without latencies that ends now. */
    public static Outcome since(long startNs, long messages) {
        return new Outcome(messages, 0, (System.nanoTime() - startNs) / 1e9, new Histogram(DIGITS));
    }

    /** Returns the result of this period and another one together. */
    public Outcome plus(Outcome other) {
        Histogram both = latencies.copy();
        both.add(other.latencies);
        return new Outcome(
                acknowledged + other.acknowledged,
                failed + other.failed,
                seconds + other.seconds,
                both);
    }

    public double perSecond() {
        return acknowledged / seconds;
    }

    /** Returns a percentile of the latency, or NaN if there is none; 100 is the maximum. */
    public double latencyMs(double percentile) {
        return latencies.getTotalCount() == 0
                ? Double.NaN
                : latencies.getValueAtPercentile(percentile) / 1e6;
    }
}
