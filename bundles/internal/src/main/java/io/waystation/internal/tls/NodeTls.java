package io.waystation.internal.tls;

import org.osgi.annotation.versioning.ProviderType;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/**
 * The node's TLS service, from {@code NodeTransport.tls()}. The mode and the certificates change
 * while the node runs, so query them for each connection. Thread-safe; only {@link #watch} blocks.
 */
@ProviderType
public interface NodeTls {
    /** Returns a service that is always disabled: the default outside a node, as in unit tests. */
    static NodeTls disabled() {
        return DisabledTls.INSTANCE;
    }

    /**
     * Returns whether TLS is enabled: this node's ports accept TLS, and its connections to other
     * nodes must use it.
     */
    boolean isEnabled();

    /** Returns whether this node's ports refuse plaintext connections. */
    boolean isEnforced();

    /**
     * Returns an SSL context that presents this node's current certificate and trusts the cluster's
     * nodes.
     */
    SSLContext context();

    /** Returns the certificates that this node trusts when it connects to another node. */
    List<X509Certificate> trusted();

    /**
     * Returns the node's private key and certificate chain; empty if TLS is disabled and no
     * certificate is configured.
     */
    Optional<TlsIdentity> identity();

    /**
     * Loads the key and certificates for a port that does not use the node's own certificate. They
     * are reloaded when their files change, and are covered by the certificate expiry alarm. If the
     * changed files are invalid, the error is reported and the change is ignored.
     *
     * @param setting the name that identifies the files in error messages and in the TLS status. It
     *     replaces any earlier registration with the same name
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if the files are unusable
     */
    Supplier<TlsFiles.Content> watch(String setting, TlsFiles files);

    /**
     * Sets the source of the route exchange's state in the TLS status. The source must not block.
     */
    void reportRoutes(Supplier<RouteEncryption> source);

    /** Returns the interface for administering TLS. */
    TlsAdmin admin();
}
