package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A strategy epoch: the part of a broker group's log that is written under one replication
 * strategy. The controller decides when an epoch starts. Of two epochs, the one with the higher
 * {@code since} takes precedence.
 *
 * @param strategy the name of the strategy; empty in the first epoch, whose strategy comes from the
 *     nodes' settings
 * @param isSelfElected whether the replicas elect their master themselves, rather than the
 *     controller
 * @param since a term that is lower than every term of this epoch
 * @param start the last valid frame of the previous epoch; any later frames of that epoch are
 *     invalid. After the {@code cluster recover} command, it has index 0 and the term of the last
 *     known master
 * @param founders the epoch's initial members with their {@linkplain ReplicaIdentity#replicaId
 *     replica ids}; a majority of them has the log up to {@code start}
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
