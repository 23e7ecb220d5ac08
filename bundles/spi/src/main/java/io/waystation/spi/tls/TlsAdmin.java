package io.waystation.spi.tls;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Changes TLS for the whole cluster. A change blocks until it is durable and active on this node;
 * other nodes apply it as soon as they are connected. Thread-safe. A refused change throws {@code
 * WaystationException} ({@code ERROR}) and has no effect.
 */
@ProviderType
public interface TlsAdmin {
    /** Returns the current status without blocking. */
    TlsStatus status();

    /**
     * Creates the cluster CA without enabling TLS, so that clients can trust it in advance. Does
     * nothing if this node already has a CA, or if an upgrade has not been finalized yet.
     */
    void createAuthority();

    /** Sets the cluster's mode, and creates the cluster CA if it is needed. Idempotent. */
    void setMode(TlsPolicy mode);

    /**
     * Adds the next CA to the certificates that clients should trust; it signs nothing yet.
     *
     * @param imported a CA with its key, or null to generate one
     */
    void prepareAuthority(@Nullable TlsIdentity imported);

    /** Replaces the CA with the prepared one; every node issues itself a new certificate. */
    void activateAuthority();
}
