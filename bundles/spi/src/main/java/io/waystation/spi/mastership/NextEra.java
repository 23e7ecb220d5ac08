package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A master's request for the next strategy epoch.
 *
 * @param before the {@link Era#since} of the ending epoch
 * @param term the master's term
 * @param end the final committed frame
 * @param holders the replicas known to have that frame
 * @param strategy the next strategy
 * @param isSelfElected as in {@link Era}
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
