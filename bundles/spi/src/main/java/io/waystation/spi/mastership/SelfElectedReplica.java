package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Set;

/**
 * The controller's interface to a self-electing replica. Called on any thread; methods must not
 * block.
 */
@ConsumerType
public interface SelfElectedReplica {

    /**
     * Returns the group's voting members if this replica is the master, and an empty set otherwise.
     */
    Set<NodeId> members();

    /** Receives the desired state. Called repeatedly; the state may be up to a second old. */
    void want(GroupWish wish);

    /**
     * Returns how long the group had no known master before the current term. Applies only if this
     * replica is the master.
     */
    default long withoutMasterNs() {
        return 0;
    }

    /**
     * Requests a hand-over if this replica is master.
     *
     * @param to the target, or null for any in-sync replica
     */
    void handOver(@Nullable NodeId to);
}
