package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The desired state of a group whose replicas elect their master themselves. The group's
 * replication strategy works towards this state.
 *
 * @param members the desired members, preferred master first
 * @param drained nodes that should not be master if another node can take that role
 * @param options as in {@link GroupDecision}
 * @param era the current strategy epoch
 */
public record GroupWish(
        List<NodeId> members, Set<NodeId> drained, Map<String, String> options, Era era) {
    public GroupWish {
        members = List.copyOf(members);
        drained = Set.copyOf(drained);
        options = Collections.unmodifiableMap(new TreeMap<>(options));
    }
}
