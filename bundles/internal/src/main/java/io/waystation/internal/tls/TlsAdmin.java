package io.waystation.internal.tls;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

    /**
     * Returns, in PEM format, the certificates with which another site verifies this cluster's
     * nodes. The text is empty while TLS is disabled. Does not block.
     */
    String issuers();

    /**
     * Makes this node and its command line trust the brokers of the other disaster-recovery site.
     * It affects neither the connections between nodes nor other nodes, and is not stored.
     *
     * @param issuers that site's {@link #issuers}; empty to trust no other site
     */
    void trustOtherSite(String issuers);

    /**
     * Returns the cluster's TLS mode and CA for a backup, including the CA's private key. The text
     * is empty if the cluster has no CA.
     */
    String exportState();

    /**
     * Returns the TLS mode that applies after a restore has installed an exported state. It is
     * never less strict than the current one. Returns empty if a restore must keep the current
     * state, because the export is empty or has this cluster's CA or one that it was rotated from.
     * Changes nothing.
     */
    Optional<TlsPolicy> modeAfterRestore(String exported);

    /**
     * Writes an exported state for a restore, with the mode of {@link #modeAfterRestore}. It takes
     * effect once the files in {@code directory} have replaced those in the stopped node's data
     * directory.
     */
    void stageRestore(String exported, Path directory);

    /** Returns the certificates of each connected node with their issuers, by node. */
    Map<String, List<X509Certificate>> certificates();
}
