package io.waystation.drlink.stream;

import io.waystation.internal.site.LogSource;

import java.util.Optional;

/** Supplies a mirror with consecutive reads of the primary's log. Not thread-safe. */
public interface RecordFeed extends AutoCloseable {
    /**
     * Waits briefly for the next read, which may have no records. Returns empty if the feed has
     * ended and the mirror should open another.
     */
    Optional<LogSource.Read> next();

    @Override
    default void close() {}
}
