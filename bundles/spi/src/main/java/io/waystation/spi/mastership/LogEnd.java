package io.waystation.spi.mastership;

import io.waystation.spi.Term;
import io.waystation.spi.log.LogBounds;

import java.util.Comparator;

/**
 * The end of a replica's log. Instances are ordered by the term of the last frame and then by its
 * index.
 *
 * @param index the last frame's index, or 0 if there is none
 * @param term the last frame's term
 * @param position the log position after the last record
 */
public record LogEnd(long index, Term term, long position) implements Comparable<LogEnd> {
    /** The end of a new log. */
    public static final LogEnd EMPTY = new LogEnd(0, Term.NONE, 0);

    private static final Comparator<LogEnd> ORDER =
            Comparator.comparing(LogEnd::term).thenComparingLong(LogEnd::index);

    public static LogEnd of(LogBounds bounds) {
        return new LogEnd(bounds.lastIndex(), bounds.lastTerm(), bounds.endPosition());
    }

    @Override
    public int compareTo(LogEnd other) {
        return ORDER.compare(this, other);
    }
}
