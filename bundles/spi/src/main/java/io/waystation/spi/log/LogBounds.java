package io.waystation.spi.log;

import io.waystation.spi.Term;

/**
 * A snapshot of a log's extent.
 *
 * @param firstIndex the first retained frame; {@code lastIndex + 1} if there is none
 * @param lastIndex the last appended frame; 0 in a new log
 * @param lastTerm the term of that frame
 * @param startPosition the position of the first retained record
 * @param endPosition the position of the next record
 */
public record LogBounds(
        long firstIndex, long lastIndex, Term lastTerm, long startPosition, long endPosition) {}
