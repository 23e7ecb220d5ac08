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
 * What the controller has decided about a group. Of two decisions the one with the higher version
 * holds.
 *
 * @param version grows with every change of anything here
 * @param term of the last election
 * @param master elected in that term; null while there is none
 * @param inSync replicas each of which has every committed entry; only they are electable
 * @param members all replicas of the group, each with the number of its registration: 0 before the
 *     first, and another one after every start of the replica
 * @param options of the group, by name, as the configuration document sets them; what it does not
 *     name is as each node's own settings say
 * @param era that the group is in
 * @param reach where the master may write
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

    /** Of a group in its first era, whose options the document does not name. */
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

    /** The number of a member's registration; 0 for a node that has none. */
    public long registration(NodeId node) {
        return members.getOrDefault(node, 0L);
    }

    /** Returns a copy with other position limits. */
    public GroupDecision withReach(Reach other) {
        return new GroupDecision(
                group, version, term, master, inSync, members, options, era, other);
    }
}
