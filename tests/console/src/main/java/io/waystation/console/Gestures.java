package io.waystation.console;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Records when the tests of this JVM ask a console for something, by a double-click or a request.
 * An action that a node audits twice without a gesture in between has run twice. Thread-safe.
 */
final class Gestures {
    private static final NavigableSet<Instant> TIMES = new ConcurrentSkipListSet<>();

    private Gestures() {}

    /** Records a gesture that is about to be made. */
    static void record() {
        TIMES.add(now());
    }

    /** Returns whether a gesture began in a period, whose ends are included. */
    static boolean anyBetween(Instant from, Instant to) {
        Instant next = TIMES.ceiling(from);
        return next != null && !next.isAfter(to);
    }

    /** Returns the time with the precision of a node's log. */
    private static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.MILLIS);
    }
}
