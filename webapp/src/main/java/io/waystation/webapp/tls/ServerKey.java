package io.waystation.webapp.tls;

import io.waystation.internal.tls.CertificateInfo;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/**
 * Supplies the current key and certificate of the HTTPS port, which can change without a restart.
 * Thread-safe.
 */
public record ServerKey(Supplier<TlsIdentity> current) {
    private static final Logger LOG = LoggerFactory.getLogger(ServerKey.class);

    /**
     * Returns a key supplier that reads the key store which the operator has configured for the
     * console. Throws if the key store is unreadable.
     */
    public static ServerKey configured(NodeTls tls, Path file, Path passwordFile) {
        Supplier<TlsFiles.Content> files =
                tls.watch("console.tls.keystore", new TlsFiles(file, null, passwordFile));
        try {
            files.get().identity().certificate().checkValidity();
        } catch (CertificateException e) {
            LOG.warn(
                    "Browsers will not trust the certificate in {} ({}): renew it",
                    file,
                    e.getMessage());
        }
        return new ServerKey(() -> files.get().identity());
    }

    /**
     * Returns a key supplier that uses the node's TLS certificate while it has one, and the
     * self-signed certificate otherwise.
     */
    public static ServerKey ofNode(NodeTls tls, TlsFiles selfSigned) {
        Supplier<TlsFiles.Content> fallback = tls.watch("console-self-signed", selfSigned);
        return new ServerKey(() -> tls.identity().orElseGet(() -> fallback.get().identity()));
    }

    /** Creates the SSL context for the HTTPS port. */
    public SSLContext context() {
        return TlsContexts.create(() -> Optional.of(current.get()), List::of);
    }

    /** Returns the certificate's SHA-256 fingerprint, in the format that browsers show. */
    public String fingerprint() {
        return CertificateInfo.of("", current.get().chain()).fingerprint();
    }
}
