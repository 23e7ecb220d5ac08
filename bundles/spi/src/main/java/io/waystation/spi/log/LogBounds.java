package io.waystation.spi.log;

import io.waystation.spi.Term;

/**
 * A snapshot of the range of frame indexes and positions that a log contains.
 *
 * @param firstIndex the index of the first retained frame; {@code lastIndex + 1} if there is none
 * @param lastIndex the index of the last appended frame; 0 in a new log
 * @param lastTerm the term of the last appended frame
 * @param startPosition the position of the first retained record
 * @param endPosition the position at which the next record will be appended
 */
public record LogBounds(
        long firstIndex, long lastIndex, Term lastTerm, long startPosition, long endPosition) {}
