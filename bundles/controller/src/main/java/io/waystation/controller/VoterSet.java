package io.waystation.controller;

import io.waystation.spi.NodeId;

import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Whose promises count: a majority of these voters gives a master its lease, and a majority ends
 * it. Sets that follow each other differ in one member, so that any majority of one has a voter in
 * common with any of the next.
 *
 * @param version counts the sets; 0 before the first
 * @param members of each node the number of its member of the voters' consensus: one that has lost
 *     its disk has forgotten its promises, and is another member from then on
 */
public record VoterSet(long version, Map<NodeId, Integer> members) {
    /** Before the first set: nobody can promise anything. */
    public static final VoterSet NONE = new VoterSet(0, Map.of());

    /** The low bits of a version count ordinary changes; the high bits identify a recovery. */
    static final int RECOVERY_SHIFT = 20;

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

    /** In the order of their names. */
    public Set<NodeId> nodes() {
        return members.keySet();
    }

    /** Whether a node votes as this member, and not as one that it was before. */
    public boolean includes(NodeId node, int number) {
        return members.getOrDefault(node, -1) == number;
    }

    /** How many are more than half of so many voters. */
    public static int majority(int voters) {
        return voters / 2 + 1;
    }

    /** These, or the first step to them where they must not follow at once. */
    public Map<NodeId, Integer> towards(Map<NodeId, Integer> wanted) {
        if (version == 0) {
            return wanted;
        }
        Map<NodeId, Integer> next = new TreeMap<>(members);
        for (Map.Entry<NodeId, Integer> voter : wanted.entrySet()) {
            if (next.putIfAbsent(voter.getKey(), voter.getValue()) == null) {
                return next;
            }
        }
        members.entrySet().stream()
                .filter(voter -> !wanted.entrySet().contains(voter))
                .findFirst()
                .ifPresent(gone -> next.remove(gone.getKey()));
        return next;
    }

    /** Whether these may take the place of this set. */
    boolean mayBecome(Map<NodeId, Integer> next) {
        Set<Map.Entry<NodeId, Integer>> common = new HashSet<>(members.entrySet());
        common.retainAll(next.entrySet());
        int changes = members.size() + next.size() - 2 * common.size();
        return !next.isEmpty() && (version == 0 || changes == 1);
    }
}
