package io.waystation.spi.topology;

import org.osgi.annotation.versioning.ProviderType;

/**
 * This node's copy of the topology: a service on every node. It is available without the
 * controller, also after a restart, and follows a change within about a second. Thread-safe and
 * non-blocking.
 */
@ProviderType
public interface ClusterTopology {
    /** Returns the latest topology that this node has received. */
    Topology current();

    /** Returns this node as its settings describe it. */
    NodeInfo self();
}
