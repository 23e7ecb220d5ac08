package io.waystation.management.metrics;

import java.util.concurrent.TimeUnit;

/** How densely something is kept that was measured, and for how long. */
public enum Resolution {
    FINE("measured_fine", TimeUnit.SECONDS.toMillis(10), TimeUnit.DAYS.toMillis(1)),
    COARSE("measured_coarse", TimeUnit.MINUTES.toMillis(5), TimeUnit.DAYS.toMillis(30));

    private final String table;
    private final long stepMs;
    private final long keptMs;

    Resolution(String table, long stepMs, long keptMs) {
        this.table = table;
        this.stepMs = stepMs;
        this.keptMs = keptMs;
    }

    /** Of the database. */
    String table() {
        return table;
    }

    public long stepMs() {
        return stepMs;
    }

    long keptMs() {
        return keptMs;
    }

    /** When the step began in which a time lies. */
    public long stepOf(long atMs) {
        return atMs - atMs % stepMs;
    }
}
