package io.waystation.internal.topology;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.util.List;

/**
 * The definition of a broker group in the cluster topology. Immutable.
 *
 * @param members the nodes that have a replica, with the preferred master first
 * @param initialStrategy the replication strategy with which the group starts; later changes of
 *     strategy are recorded in its log
 * @param portOffset the number that is added to each node's {@code broker.port} to get the group's
 *     port
 * @param isDraining whether the group refuses new messages because it is about to be deleted
 */
public record GroupDefinition(
        GroupName name,
        List<NodeId> members,
        String initialStrategy,
        int portOffset,
        Origin origin,
        boolean isDraining) {
    /** Where a broker group was defined. The constant names are part of the stored format. */
    public enum Origin {
        /**
         * The group was defined in the {@code broker.groups} setting. A node whose own {@code
         * broker.groups} lists the group configures it from its local settings.
         */
        SETTINGS,
        /**
         * The group was defined in the {@code broker.groups} setting, but the controller has since
         * assigned its port.
         */
        SETTINGS_MOVED,
        /** The group was created at run time. */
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
