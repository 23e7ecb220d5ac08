/**
 * The {@code delayed} replication strategy for tests, which delays commits and discards uncommitted
 * log entries.
 */
@NullMarked
package io.waystation.simulation.replication;

import org.jspecify.annotations.NullMarked;
