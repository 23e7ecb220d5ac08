package io.waystation.transport.clock;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses, by majority, the wall clock that this node uses. Performs no I/O.
 *
 * @param own this node's clock
 * @param peers the clocks of the peers that have been measured
 * @param nodeCount the number of nodes in the cluster, including this one
 */
record ClockVote(ClockReading own, Collection<ClockReading> peers, int nodeCount) {
    private static final int NODES_MIN = 3;
    private static final Comparator<ClockReading> BY_TIME =
            Comparator.comparingLong(ClockReading::offsetMs);

    /**
     * Returns whether the cluster has enough nodes for a majority to overrule one node's wrong
     * clock.
     */
    boolean isPossible() {
        return nodeCount >= NODES_MIN;
    }

    /** Returns a clock with which most nodes agree, preferably this node's own. */
    Optional<ClockReading> majority() {
        if (hasMajority(own)) {
            return Optional.of(own);
        }
        List<ClockReading> agreed =
                peers.stream().filter(this::hasMajority).sorted(BY_TIME).toList();
        return agreed.isEmpty()
                ? Optional.empty()
                : Optional.of(agreed.get((agreed.size() - 1) / 2));
    }

    /**
     * Returns the clock that this node should use. If no majority agrees on one, returns the clock
     * with the earliest time. Firing a timer or deleting data late is recoverable, whereas doing so
     * early is not.
     */
    ClockReading choice() {
        if (!isPossible()) {
            return own;
        }
        ClockReading chosen =
                majority().or(() -> all().filter(ClockReading::isCurrent).min(BY_TIME)).orElse(own);
        return chosen.agreesWith(own) ? own : chosen;
    }

    private boolean hasMajority(ClockReading reading) {
        return 2 * all().filter(reading::agreesWith).count() > nodeCount;
    }

    private Stream<ClockReading> all() {
        return Stream.concat(Stream.of(own), peers.stream());
    }
}
