package io.waystation.controller;

import io.waystation.spi.NodeId;

import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The controller nodes that vote on master leases and elections. A majority of them grants a
 * master's lease, and a majority must agree to an election. Consecutive sets differ in one member,
 * so their majorities always intersect. Immutable.
 *
 * @param version increases with each change; 0 before the first set
 * @param members maps each node to its member number in the controller's Raft group. A node that
 *     has lost its disk rejoins under a new number, because it no longer knows which lease promises
 *     and election agreements it has made
 */
public record VoterSet(long version, Map<NodeId, Integer> members) {
    /**
     * The empty voter set, used until the first voters are recorded. No master lease can be granted
     * while it is in effect.
     */
    public static final VoterSet NONE = new VoterSet(0, Map.of());

    /**
     * The number of low bits of a version that count ordinary changes. The remaining high bits hold
     * the {@linkplain #recovery recovery id}.
     */
    public static final int RECOVERY_SHIFT = 20;

    public VoterSet {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }

    /**
     * Returns the id of the last {@code cluster recover} operation in this set's history, or 0 if
     * there was none. If a leader has a higher id than a voter, the voter replaces its own state
     * with the leader's.
     */
    public long recovery() {
        return version >>> RECOVERY_SHIFT;
    }

    /** Returns the voters' nodes, sorted by name. */
    public Set<NodeId> nodes() {
        return members.keySet();
    }

    /** Returns whether this set contains the node with the given Raft member number. */
    public boolean includes(NodeId node, int number) {
        return members.getOrDefault(node, -1) == number;
    }

    /** Returns the size of a majority of the given number of voters. */
    public static int majority(int voters) {
        return voters / 2 + 1;
    }

    /**
     * Returns the members after adding or removing one voter to get closer to the desired members.
     * If no voter set exists yet, returns the desired members directly.
     */
    public Map<NodeId, Integer> towards(Map<NodeId, Integer> desired) {
        if (version == 0) {
            return desired;
        }
        Map<NodeId, Integer> next = new TreeMap<>(members);
        for (Map.Entry<NodeId, Integer> voter : desired.entrySet()) {
            if (next.putIfAbsent(voter.getKey(), voter.getValue()) == null) {
                return next;
            }
        }
        members.entrySet().stream()
                .filter(voter -> !desired.entrySet().contains(voter))
                .findFirst()
                .ifPresent(removed -> next.remove(removed.getKey()));
        return next;
    }

    /** Returns whether this voter set may be replaced by the given members in a single change. */
    boolean mayBecome(Map<NodeId, Integer> next) {
        Set<Map.Entry<NodeId, Integer>> common = new HashSet<>(members.entrySet());
        common.retainAll(next.entrySet());
        int changes = members.size() + next.size() - 2 * common.size();
        return !next.isEmpty() && (version == 0 || changes == 1);
    }
}
