package io.waystation.spi.health;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ProviderType;

/**
 * An OSGi service that collects the evidence on which failing masters are replaced, and shares it
 * with the cluster's other nodes. Thread-safe; never blocks.
 */
@ProviderType
public interface ReplicaHealth {
    /**
     * Reports the result of this node's probe of a replica's client port. A result is valid for six
     * seconds. Report slaves too, because a successor must be known to be reachable. Report nothing
     * for an address that was never reached.
     *
     * @param isReachable false only if no connection can be opened or the certificate is rejected.
     *     A late or negative response, as under overload, shows that the port is reachable
     */
    void reportClientPort(GroupName group, NodeId node, boolean isReachable);

    /**
     * Returns whether a replica is known to be unfit as master, because its disk is slow or its
     * client port is unreachable.
     */
    boolean isFailing(GroupName group, NodeId node);
}
