package io.waystation.internal.health;

import io.waystation.spi.NodeId;
import io.waystation.spi.env.SerialExecutor;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A component that depends on the disk and stops serving if the disk stalls. Register it as an OSGi
 * service, so that the node monitors it. If the component stops making progress, the node transfers
 * the component's roles, such as master of a broker group, to other nodes.
 *
 * <p>The component is polled twice a second, by one thread. Its methods must not block, log, or
 * take a lock that is held across I/O.
 */
@ConsumerType
public interface DiskUser {
    /** Returns the disk operations that the node monitors to detect a stall. */
    List<DiskActivity> activities();

    /**
     * Returns the running executors that the node monitors to detect a stall. Each key is a
     * descriptive name like {@link DiskActivity#name}.
     */
    Map<String, SerialExecutor> executors();

    /** Returns the other nodes that can take over one of this component's roles. */
    Set<NodeId> successors();

    /**
     * Returns the nodes of this component's quorum, including this node, or an empty set if it has
     * no quorum. After a disk stall, this node hands its roles over only if a majority of these
     * nodes is healthy.
     */
    Set<NodeId> quorum();

    /** Returns this component's replicas of broker groups. */
    List<WatchedReplica> replicas();

    /**
     * Starts transferring the leadership of this component's {@link #quorum}, because this node's
     * disk is slow.
     *
     * @return false if this node is not the leader
     */
    boolean resignLeadership();
}
