package io.waystation.internal.topology;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A service on every node that provides the node's local copy of the topology. The copy is
 * available while the controller is unreachable, even after a restart, and reflects a change within
 * about a second. Thread-safe and non-blocking.
 */
@ProviderType
public interface ClusterTopology {
    /** Returns the latest topology that this node has received. */
    Topology current();

    /** Returns this node's own description, which is derived from its settings. */
    NodeInfo self();
}
