package io.waystation.spi.transport;

import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;

/** Edits the transport's list of nodes. Thread-safe; may block briefly. */
@ProviderType
public interface PeerDirectory {
    /**
     * Stops listing and dialing decommissioned nodes. They may still connect, which is how they
     * learn of their removal. Idempotent.
     */
    void forget(Set<NodeId> removed);
}
