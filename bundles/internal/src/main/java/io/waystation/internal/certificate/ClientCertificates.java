package io.waystation.internal.certificate;

import io.waystation.internal.tls.NodeTls;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * The cluster's rules for client certificates, as this node's client ports apply them. The rules
 * change while the node runs. Thread-safe and non-blocking.
 */
@ProviderType
public interface ClientCertificates {

    /**
     * The name of the file with the nodes' own certificate and key, for local commands. It is in
     * {@code etc}, or in the node's home if that is read-only.
     */
    String NODE_FILE = "node-client.pem";

    /** Returns rules that request no certificates: the default outside a node. */
    static ClientCertificates off() {
        return NoClientCertificates.INSTANCE;
    }

    /**
     * Returns the context with which a port must request certificates, or empty while they are off.
     * Its handshake accepts any certificate, so the port must {@link #check} each connection.
     */
    Optional<SSLContext> serverContext(NodeTls tls);

    /** Returns the context for this node's own connections to the client ports of any node. */
    SSLContext clientContext(NodeTls tls);

    /**
     * Returns the check of a new connection.
     *
     * @param engine the server's engine after the handshake; null for a plaintext connection
     */
    CertificateCheck check(@Nullable SSLEngine engine);

    /**
     * Registers a listener that runs when open connections must be checked again. It must not
     * block.
     *
     * @return the action that removes the listener
     */
    Runnable onChange(Runnable listener);
}
