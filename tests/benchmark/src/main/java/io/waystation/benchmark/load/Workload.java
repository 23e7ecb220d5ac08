package io.waystation.benchmark.load;

import java.io.IOException;
import java.time.Duration;

/** One mode on one set of servers, run in turns by one thread. Only {@link #run} is measured. */
public interface Workload extends AutoCloseable {
    /** Keeps the backlog of a long turn below the size at which Artemis begins to page. */
    int BACKLOG_MAX = 1_000_000;

    /**
     * Returns the backlog for a turn. It depends on no measured rate, so both sides get the same.
     */
    static int backlog(int perSecond, Duration length) {
        return (int) Math.min(BACKLOG_MAX, perSecond * length.toMillis() / 1_000);
    }

    /** Stores the messages that the next turn consumes, and returns whether there were any. */
    default boolean prepare(Duration length) throws Exception {
        return false;
    }

    /** Runs for the given time, or until the prepared messages are consumed. */
    Outcome run(Duration length) throws Exception;

    /** Removes what the turn has left behind. */
    default void cleanUp() throws Exception {}

    @Override
    default void close() throws IOException {}
}
