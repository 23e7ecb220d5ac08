package io.waystation.internal.mastership;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.util.List;

/**
 * The nodes that should host the replicas of a broker group.
 *
 * @param members the desired nodes, with the preferred master first
 */
public record Placement(GroupName group, List<NodeId> members) {
    public Placement {
        members = List.copyOf(members);
    }
}
