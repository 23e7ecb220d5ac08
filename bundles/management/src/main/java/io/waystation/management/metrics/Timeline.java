package io.waystation.management.metrics;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Time series with values at equal intervals.
 *
 * @param fromMs the start of the first step, in epoch milliseconds
 * @param toMs the end of the last step
 * @param stepMs the length of a step
 */
public record Timeline(long fromMs, long toMs, long stepMs, List<Line> lines) {

    /**
     * One line of a chart.
     *
     * @param of the name of a broker group, a consumer group, a topic or a node, or a replica as
     *     {@code group@node}
     * @param values one value per step; null where nothing was measured
     */
    public record Line(Measure measure, String of, List<@Nullable Double> values) {}

    public Timeline {
        lines = List.copyOf(lines);
    }

    /** Returns a timeline with only the lines of the given measure. */
    public Timeline of(Measure measure) {
        return new Timeline(
                fromMs,
                toMs,
                stepMs,
                lines.stream().filter(line -> line.measure() == measure).toList());
    }
}
