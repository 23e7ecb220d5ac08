package io.waystation.management.metrics;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * What was measured, in equal steps of time.
 *
 * @param fromMs when the first step begins, ms since 1970
 * @param toMs when the last step ends
 * @param stepMs how long each takes
 */
public record Timeline(long fromMs, long toMs, long stepMs, List<Line> lines) {

    /**
     * One line of a chart.
     *
     * @param of a broker group, a consumer group, a node, or a replica as {@code group@node}
     * @param values one for each step; null where nothing was measured
     */
    public record Line(Measure measure, String of, List<@Nullable Double> values) {}

    public Timeline {
        lines = List.copyOf(lines);
    }

    /** The lines of one measure alone. */
    public Timeline of(Measure measure) {
        return new Timeline(
                fromMs,
                toMs,
                stepMs,
                lines.stream().filter(line -> line.measure() == measure).toList());
    }
}
