package io.waystation.spi.topology;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.util.List;

/**
 * A broker group of the topology. Immutable.
 *
 * @param members the nodes that have a replica, the preferred master first
 * @param initialStrategy the strategy with which its log begins; later changes are in the log
 * @param portOffset the distance of its port from each node's {@code broker.port}
 * @param isDraining whether it refuses new messages because it is about to be deleted
 */
public record GroupDefinition(
        GroupName name,
        List<NodeId> members,
        String initialStrategy,
        int portOffset,
        Origin origin,
        boolean isDraining) {
    /** The origin of a definition. The constant names are part of the stored format. */
    public enum Origin {
        /**
         * The group was defined in the {@code broker.groups} setting. A node that lists the group
         * there uses its own settings for it.
         */
        SETTINGS,
        /**
         * The group was defined in the {@code broker.groups} setting, but the controller has since
         * assigned its port.
         */
        SETTINGS_MOVED,
        /** Created at run time. */
        CREATED
    }

    public GroupDefinition {
        members = List.copyOf(members);
    }

    public GroupDefinition withMembers(List<NodeId> nodes) {
        return new GroupDefinition(name, nodes, initialStrategy, portOffset, origin, isDraining);
    }

    public GroupDefinition withPortOffset(int offset) {
        Origin next = origin == Origin.SETTINGS ? Origin.SETTINGS_MOVED : origin;
        return new GroupDefinition(name, members, initialStrategy, offset, next, isDraining);
    }

    public GroupDefinition withDraining(boolean draining) {
        return new GroupDefinition(name, members, initialStrategy, portOffset, origin, draining);
    }
}
