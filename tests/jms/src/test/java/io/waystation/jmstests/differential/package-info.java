/**
 * Runs generated programs against ActiveMQ Classic and Waystation, and compares what they see.
 *
 * <p>{@link Walk} and {@link Episodes} write a program of {@link Step}s, an {@link Application}
 * executes it, and {@link KnownDifferences} lists all that may differ.
 */
@NullMarked
package io.waystation.jmstests.differential;

import org.jspecify.annotations.NullMarked;
