package io.waystation.spi.tls;

import org.osgi.annotation.versioning.ProviderType;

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

    /** Returns whether ports accept TLS and connections to other nodes must use it. */
    boolean isEnabled();

    /** Returns whether ports refuse plaintext. */
    boolean isEnforced();

    /** Returns a context that presents the current identity and trusts the cluster's nodes. */
    SSLContext context();

    /** Returns the node's identity; empty if TLS is disabled and no certificate is configured. */
    Optional<TlsIdentity> identity();

    /**
     * Loads the key and certificates of a port that does not use the node's identity. They are
     * reloaded when their files change, and are covered by the certificate expiry alarm. If the
     * changed files are invalid, the error is reported and the change is ignored.
     *
     * @param setting the name by which errors and the status refer to the files; an earlier watch
     *     with the same name is replaced
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if the files are unusable
     */
    Supplier<TlsFiles.Content> watch(String setting, TlsFiles files);

    /** Returns the interface for administering TLS. */
    TlsAdmin admin();
}
