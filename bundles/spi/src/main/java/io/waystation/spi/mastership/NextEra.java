package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A master's request to the controller to switch its group to another replication strategy. The
 * switch starts a new strategy epoch ({@link Era}).
 *
 * @param before identifies the current epoch by its {@link Era#since} term
 * @param term the master's term
 * @param end the last committed frame of the current epoch
 * @param holders the replicas known to have that frame
 * @param strategy the name of the new strategy
 * @param isSelfElected whether the replicas elect their own master under the new strategy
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
