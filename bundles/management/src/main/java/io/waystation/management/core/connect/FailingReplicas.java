package io.waystation.management.core.connect;

import io.waystation.internal.health.ClientPortHealth;
import io.waystation.internal.health.DiskHealth;
import io.waystation.management.Dynamic;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

/**
 * The replicas that are unfit as master, because their disk is slow or their client port is
 * unreachable. Thread-safe; does not block.
 */
@FunctionalInterface
public interface FailingReplicas {

    boolean contains(GroupName group, NodeId node);

    /** Returns a live view of what this node's health services report. */
    static FailingReplicas reportedBy(Dynamic<DiskHealth> disks, Dynamic<ClientPortHealth> ports) {
        return (group, node) ->
                disks.find().filter(health -> health.isSlow(node)).isPresent()
                        || ports.find()
                                .filter(health -> health.isUnreachable(group, node))
                                .isPresent();
    }
}
