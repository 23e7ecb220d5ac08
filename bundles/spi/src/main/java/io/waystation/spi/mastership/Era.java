package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A strategy epoch: the part of a group's log that one strategy writes, as decided by the
 * controller. The epoch with the higher {@code since} takes precedence.
 *
 * @param strategy its name; empty in the first epoch, which uses the nodes' settings
 * @param isSelfElected whether the replicas elect their master themselves
 * @param since the exclusive lower bound of the epoch's terms
 * @param start the last frame of the previous epoch, whose later frames are void; after {@code
 *     cluster recover}, index 0 and the term of the last known master
 * @param founders the initial members, by {@linkplain ReplicaIdentity#replicaId replica id}; a
 *     majority of them has the log up to the start
 */
public record Era(
        String strategy,
        boolean isSelfElected,
        Term since,
        LogEnd start,
        Map<NodeId, String> founders) {

    /** The initial strategy epoch, which lasts until the first change of strategy. */
    public static final Era FIRST = new Era("", false, Term.NONE, LogEnd.EMPTY, Map.of());

    public Era {
        founders = Collections.unmodifiableMap(new TreeMap<>(founders));
    }

    public boolean isFirst() {
        return since.equals(Term.NONE);
    }
}
