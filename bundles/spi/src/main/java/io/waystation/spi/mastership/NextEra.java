package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A master's request that the controller switch its group to another replication strategy, which
 * starts a new strategy epoch ({@link Era}).
 *
 * @param before the {@link Era#since} of the epoch that ends
 * @param term the master's term
 * @param end the last committed frame of the epoch that ends
 * @param holders the replicas known to have that frame
 * @param strategy the name of the new strategy
 * @param isSelfElected whether the replicas elect their master themselves under the new strategy
 */
public record NextEra(
        Term before,
        Term term,
        LogEnd end,
        Set<NodeId> holders,
        String strategy,
        boolean isSelfElected) {
    public NextEra {
        holders = Collections.unmodifiableSet(new TreeSet<>(holders));
    }
}
