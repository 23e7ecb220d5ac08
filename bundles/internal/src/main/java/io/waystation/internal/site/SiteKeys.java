package io.waystation.internal.site;

import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.spi.Check;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

/**
 * The TLS key of the disaster-recovery link and the certificates that the link trusts. To rotate
 * the key, first trust the new certificate everywhere, then use the new key, and then drop the old
 * certificate. Immutable.
 *
 * @param identityPem the unencrypted private key and its chain. It is a secret
 * @param trustedPem the trusted certificates
 */
public record SiteKeys(String identityPem, String trustedPem) {
    /** The keys of a node without a link. */
    public static final SiteKeys NONE = new SiteKeys("", "");

    /** Returns keys that present the identity and trust only its certificate. */
    public static SiteKeys of(TlsIdentity identity) {
        return of(identity, List.of());
    }

    /** Returns keys that present the identity, and trust its certificate and the given ones. */
    public static SiteKeys of(TlsIdentity identity, List<X509Certificate> trusted) {
        return new SiteKeys(
                identity.pem(),
                String.join(
                        "",
                        Stream.concat(Stream.of(identity.certificate()), trusted.stream())
                                .map(certificate -> Pem.of(List.of(certificate)))
                                .distinct()
                                .sorted()
                                .toList()));
    }

    /** Returns the keys in a key store. */
    public static SiteKeys of(TlsFiles.Content store) {
        return of(store.identity(), store.trusted());
    }

    /** Returns whether there is no key. */
    public boolean isEmpty() {
        return identityPem.isEmpty();
    }

    /**
     * Parses the key.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if there is none
     */
    public TlsIdentity identity() {
        Check.input(!isEmpty(), "The DR link has no key. Pair the sites, or set dr.tls.keystore");
        return TlsIdentity.parse(identityPem);
    }

    /** Parses the trusted certificates. */
    public List<X509Certificate> trusted() {
        return Pem.certificates(trustedPem);
    }

    @Override
    public String toString() {
        return isEmpty() ? "SiteKeys[none]" : "SiteKeys[hidden]";
    }
}
