package io.waystation.benchmark.compare;

import java.util.Locale;
import java.util.stream.DoubleStream;

/** The median and range of samples. All three are NaN if any sample is unknown or infinite. */
record Spread(double median, double min, double max) {
    static Spread of(DoubleStream samples) {
        double[] sorted = samples.sorted().toArray();
        int last = sorted.length - 1;
        if (last < 0 || !DoubleStream.of(sorted).allMatch(Double::isFinite)) {
            return new Spread(Double.NaN, Double.NaN, Double.NaN);
        }
        return new Spread((sorted[last / 2] + sorted[(last + 1) / 2]) / 2, sorted[0], sorted[last]);
    }

    boolean isKnown() {
        return !Double.isNaN(median);
    }

    @Override
    public String toString() {
        String number = median < 10 ? "%.2f" : median < 100 ? "%.1f" : "%,.0f";
        return isKnown()
                ? String.format(
                        Locale.ROOT,
                        number + " (" + number + " to " + number + ")",
                        median,
                        min,
                        max)
                : "unknown";
    }
}
