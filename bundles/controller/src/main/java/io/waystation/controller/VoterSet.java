package io.waystation.controller;

import io.waystation.spi.NodeId;

import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The voters whose lease promises count. A majority of them grants a master's lease, and a majority
 * must agree to an election. Consecutive sets differ in one member, so their majorities always
 * intersect. Immutable.
 *
 * @param version increases with each change; 0 before the first set
 * @param members each node's member number in the controller's Raft group. A node that has lost its
 *     disk has lost its promises too, and rejoins under a new number
 */
public record VoterSet(long version, Map<NodeId, Integer> members) {
    /** The empty set that precedes the first one. No lease can be granted under it. */
    public static final VoterSet NONE = new VoterSet(0, Map.of());

    /** The low bits of a version count ordinary changes; the high bits identify a recovery. */
    public static final int RECOVERY_SHIFT = 20;

    public VoterSet {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }

    /**
     * Identifies the last {@code cluster recover} that this set descends from; 0 if there was none.
     * A voter yields to a leader with a higher number.
     */
    public long recovery() {
        return version >>> RECOVERY_SHIFT;
    }

    /** Returns the voters' nodes, sorted by name. */
    public Set<NodeId> nodes() {
        return members.keySet();
    }

    /**
     * Returns whether a node is a voter under this member number, rather than under another one.
     */
    public boolean includes(NodeId node, int number) {
        return members.getOrDefault(node, -1) == number;
    }

    /** Returns the size of a majority of the given number of voters. */
    public static int majority(int voters) {
        return voters / 2 + 1;
    }

    /**
     * Returns the members after one step towards the desired ones. Only the first set is adopted in
     * a single step.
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

    /** Returns whether the given members are a valid successor of this set. */
    boolean mayBecome(Map<NodeId, Integer> next) {
        Set<Map.Entry<NodeId, Integer>> common = new HashSet<>(members.entrySet());
        common.retainAll(next.entrySet());
        int changes = members.size() + next.size() - 2 * common.size();
        return !next.isEmpty() && (version == 0 || changes == 1);
    }
}
