package io.waystation.spi.mastership;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state of a broker group as decided by the controller, including its master and in-sync set.
 * Of two decisions, the one with the higher version takes precedence.
 *
 * @param version increases with every change
 * @param term the term of the last election
 * @param master the master of that term, or null
 * @param inSync the replicas that have every committed entry; only these can be elected
 * @param members all replicas with their registration numbers. A registration number is 0 initially
 *     and changes each time the replica starts
 * @param options the group's options from the cluster configuration, which override node settings
 * @param era the current strategy epoch, which names the group's replication strategy
 * @param reach the range of log positions that is reserved for the master
 */
public record GroupDecision(
        GroupName group,
        long version,
        Term term,
        @Nullable NodeId master,
        Set<NodeId> inSync,
        Map<NodeId, Long> members,
        Map<String, String> options,
        Era era,
        Reach reach) {

    public GroupDecision {
        inSync = Collections.unmodifiableSet(new TreeSet<>(inSync));
        members = Collections.unmodifiableMap(new TreeMap<>(members));
        options = Collections.unmodifiableMap(new TreeMap<>(options));
    }

    /**
     * Creates a decision for a group that has no options and has never changed its replication
     * strategy.
     */
    public GroupDecision(
            GroupName group,
            long version,
            Term term,
            @Nullable NodeId master,
            Set<NodeId> inSync,
            Map<NodeId, Long> members) {
        this(group, version, term, master, inSync, members, Map.of(), Era.FIRST, Reach.ANY);
    }

    public boolean isMaster(NodeId node) {
        return node.equals(master);
    }

    /** Returns a member's registration number, or 0 if the node has none. */
    public long registration(NodeId node) {
        return members.getOrDefault(node, 0L);
    }

    /** Returns a copy with a different range of log positions reserved for the master. */
    public GroupDecision withReach(Reach other) {
        return new GroupDecision(
                group, version, term, master, inSync, members, options, era, other);
    }
}
