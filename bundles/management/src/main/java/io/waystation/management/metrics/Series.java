package io.waystation.management.metrics;

import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is measured of one thing.
 *
 * @param of a broker group, a consumer group, a node, or a replica as {@code group@node}
 */
public record Series(Measure measure, String of) implements Comparable<Series> {

    private static final Comparator<Series> ORDER =
            Comparator.comparing(Series::measure).thenComparing(Series::of);

    /** Reads what {@link #toString} has written; empty when it is a measure of another version. */
    static Optional<Series> parse(String text) {
        int space = text.indexOf(' ');
        return Stream.of(Measure.values())
                .filter(measure -> measure.name().equals(text.substring(0, space)))
                .map(measure -> new Series(measure, text.substring(space + 1)))
                .findFirst();
    }

    @Override
    public int compareTo(Series other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return measure + " " + of;
    }
}
