package io.waystation.internal.tls;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;

/**
 * Creates P-256 keys and their certificates in memory. A call throws {@code WaystationException}
 * ({@code ERROR}) if a host is invalid or the CA's key cannot sign. Thread-safe.
 *
 * @param workDirectory not used; nothing is written
 */
public record CertificateIssuer(Path workDirectory) {
    /** Creates a self-signed certificate authority. */
    public TlsIdentity authority(String name, int days) {
        return CertificateDraft.ofAuthority(name, days).sign(null);
    }

    /**
     * Creates a private key and a self-signed certificate for a server or client with the given
     * host names and IP addresses.
     */
    public TlsIdentity selfSigned(String name, Collection<String> hosts, int days) {
        return CertificateDraft.ofEndpoint(name, hosts, days).sign(null);
    }

    /**
     * Creates a private key and a certificate for a server or client, signed by the given
     * certificate authority.
     */
    public TlsIdentity issue(
            TlsIdentity authority, String name, Collection<String> hosts, int days) {
        return CertificateDraft.ofEndpoint(name, hosts, days).sign(authority);
    }

    /**
     * Returns a configured host as a certificate names it. Returns empty for the wildcard address,
     * and for a name with an underscore, which certificates cannot contain.
     */
    public static Optional<String> certifiable(String configured) {
        return Optional.of(configured.replaceAll("[\\[\\]]|%.*|\\.$", ""))
                .filter(host -> !host.contains("_") && !host.matches("[0:.]*"));
    }

    static boolean isAddress(String host) {
        return host.matches(".*:.*|[0-9.]+");
    }
}
