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
    /** Returns the cluster's current TLS mode and certificates. Does not block. */
    TlsStatus status();

    /**
     * Creates the cluster CA without enabling TLS, so that clients can trust it in advance. Does
     * nothing if this node already has a CA, or if an upgrade has not been finalized yet.
     */
    void createAuthority();

    /** Sets the cluster's TLS mode, and creates the cluster CA if it is needed. Idempotent. */
    void setMode(TlsPolicy mode);

    /**
     * Starts a CA rotation by adding the new CA to the certificates that clients should trust. The
     * new CA signs nothing until {@link #activateAuthority} is called.
     *
     * @param imported the new CA's certificate and key, or null to generate them
     */
    void prepareAuthority(@Nullable TlsIdentity imported);

    /**
     * Completes a CA rotation by replacing the cluster CA with the one that {@link
     * #prepareAuthority} added. Every node then issues itself a new certificate.
     */
    void activateAuthority();
}
