package io.waystation.management.monitoring.metrics;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Builds a {@link Timeline} by aggregating the samples of each step into one value. Not
 * thread-safe.
 */
final class TimelineBuilder {

    private static final double HUNDREDTHS = 100;

    /**
     * The divisor that gives a timeline's minimum length. Leading intervals without samples are
     * trimmed, but at least 1/{@value} of the requested period is kept.
     */
    private static final int SHARE_MIN = 12;

    private final long fromMs;
    private final long stepMs;
    private final int steps;
    private final Map<Series, Line> lines = new HashMap<>();
    private int first;

    private static final class Line {
        private final double[] values;
        private final int[] counts;

        Line(int steps) {
            values = new double[steps];
            counts = new int[steps];
        }
    }

    TimelineBuilder(long fromMs, long stepMs, int steps) {
        this.fromMs = fromMs;
        this.stepMs = stepMs;
        this.steps = steps;
        first = steps - Math.ceilDiv(steps, SHARE_MIN);
    }

    /**
     * Adds a sample.
     *
     * @param atMs the sample's time, which must lie within the timeline
     */
    void add(long atMs, Series series, double value) {
        Line line = lines.computeIfAbsent(series, _ -> new Line(steps));
        int step = (int) ((atMs - fromMs) / stepMs);
        first = Math.min(first, step);
        int count = ++line.counts[step];
        double before = line.values[step];
        line.values[step] =
                !series.measure().showsPeak()
                        ? before + (value - before) / count
                        : count == 1 ? value : Math.max(before, value);
    }

    /** Builds the timeline, omitting the leading steps without samples. */
    Timeline build() {
        return new Timeline(
                fromMs + first * stepMs,
                fromMs + steps * stepMs,
                stepMs,
                lines.entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .map(line -> line(line.getKey(), line.getValue()))
                        .toList());
    }

    private Timeline.Line line(Series series, Line line) {
        @Nullable Double[] values = new @Nullable Double[steps - first];
        for (int i = first; i < steps; i++) {
            if (line.counts[i] > 0) {
                values[i - first] = Math.round(line.values[i] * HUNDREDTHS) / HUNDREDTHS;
            }
        }
        return new Timeline.Line(
                series.measure(), series.of(), Collections.unmodifiableList(Arrays.asList(values)));
    }
}
