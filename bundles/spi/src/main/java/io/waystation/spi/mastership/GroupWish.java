package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The desired state of a group that elects its own master. The group's replication strategy
 * reconciles the actual state with it.
 *
 * @param members the desired members, with the preferred master first
 * @param drained nodes that should not be master if another node can take that role
 * @param options the group's options from the cluster configuration, which override node settings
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
