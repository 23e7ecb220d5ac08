package io.waystation.internal.transport;

import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;

/** Edits the transport's list of nodes. Thread-safe; may block briefly. */
@ProviderType
public interface PeerDirectory {
    /**
     * Removes decommissioned nodes from the list of peers, and stops connecting to them. They may
     * still connect to this node, which is how they learn of their removal. Idempotent.
     */
    void forget(Set<NodeId> removed);

    /**
     * Reports that the controller leader has responded to this node. A node that was waiting to
     * rejoin its cluster after losing its data stops waiting. The node's cluster id is also
     * reconciled with the controller's. Idempotent.
     *
     * @param clusterId the id in the controller's topology; empty if it has none yet
     */
    void followController(String clusterId);

    /** Sets the value of {@link NodeTransport#failureDetectionMs}. */
    void setFailureDetectionMs(int timeMs);
}
