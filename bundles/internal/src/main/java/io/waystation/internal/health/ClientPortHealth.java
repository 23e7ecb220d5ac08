package io.waystation.internal.health;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ProviderType;

/**
 * An OSGi service that reports whether other nodes can connect to a replica's client port. A port
 * that is not probed, or about which the probing nodes disagree, is neither reachable nor
 * unreachable. Thread-safe; never blocks.
 */
@ProviderType
public interface ClientPortHealth {

    /**
     * Returns whether at least two nodes that once reached the port have repeatedly failed to
     * connect to it, and none reaches it. Slow or refused requests do not count.
     */
    boolean isUnreachable(GroupName group, NodeId node);

    /** Returns whether the port responds to another node, and no node fails to connect to it. */
    boolean isReachable(GroupName group, NodeId node);
}
