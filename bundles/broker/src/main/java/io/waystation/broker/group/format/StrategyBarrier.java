package io.waystation.broker.group.format;

import io.waystation.spi.Term;

/**
 * The barrier that ends a strategy epoch, the period in which one replication strategy writes the
 * log. The barrier is that strategy's last valid record.
 *
 * @param epoch the ending epoch, identified by {@link
 *     io.waystation.internal.mastership.ReplicaEra#since}
 * @param position a log position inside the barrier record
 * @param next the name of the next strategy
 * @param isSelfElected whether the next strategy elects its own master
 */
public record StrategyBarrier(Term epoch, long position, String next, boolean isSelfElected) {}
