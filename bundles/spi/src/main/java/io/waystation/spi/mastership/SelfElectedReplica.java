package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Set;

/**
 * The callbacks through which the controller manages a replica whose group elects its own master.
 * They are called on any thread and must not block.
 */
@ConsumerType
public interface SelfElectedReplica {

    /**
     * Returns the group's voting members if this replica is the master, and an empty set otherwise.
     */
    Set<NodeId> members();

    /**
     * Receives the group's desired state from the controller. Called repeatedly; the state may be
     * up to a second old.
     */
    void want(GroupWish wish);

    /**
     * Returns how long the group had no known master before the current term. Applies only if this
     * replica is the master.
     */
    default long withoutMasterNs() {
        return 0;
    }

    /**
     * Asks this replica to hand the master role over, if it is the master.
     *
     * @param to the node that should become master, or null for any in-sync replica
     */
    void handOver(@Nullable NodeId to);
}
