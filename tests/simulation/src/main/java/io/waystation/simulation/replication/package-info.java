/** The {@code delayed} test strategy, which delays commits and loses uncommitted log tails. */
@NullMarked
package io.waystation.simulation.replication;

import org.jspecify.annotations.NullMarked;
