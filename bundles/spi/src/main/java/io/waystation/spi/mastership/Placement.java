package io.waystation.spi.mastership;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.util.List;

/**
 * The desired members of a group.
 *
 * @param members preferred master first
 */
public record Placement(GroupName group, List<NodeId> members) {
    public Placement {
        members = List.copyOf(members);
    }
}
