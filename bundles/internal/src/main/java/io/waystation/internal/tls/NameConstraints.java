package io.waystation.internal.tls;

import org.bouncycastle.asn1.ASN1OctetString;

import java.io.IOException;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Evaluates the name constraints of CA certificates (RFC 5280, section 4.2.1.10). Unlike Java's
 * clients, but like OpenSSL and browsers, it also applies those of a root. Stateless.
 */
public final class NameConstraints {
    private static final String EXTENSION = "2.5.29.30";
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private NameConstraints() {}

    /** Returns whether any of the certificates has name constraints. */
    public static boolean areIn(List<X509Certificate> issuers) {
        return issuers.stream().anyMatch(each -> each.getExtensionValue(EXTENSION) != null);
    }

    /** Returns whether all the CAs may certify a host name, a wildcard name or an IP address. */
    public static boolean permit(List<X509Certificate> issuers, String host) {
        if (!areIn(issuers)) {
            return true;
        }
        try {
            X509CertSelector selector = new X509CertSelector();
            selector.addPathToName(
                    CertificateIssuer.isAddress(host) ? IP_ADDRESS : DNS_NAME,
                    ServerCertificates.sample(host));
            return issuers.stream().allMatch(selector::match);
        } catch (IOException notAName) {
            return false;
        }
    }

    /** Returns whether the subject and all other names of a certificate satisfy a CA. */
    public static boolean permit(X509Certificate issuer, X509Certificate certificate) {
        byte[] extension = issuer.getExtensionValue(EXTENSION);
        if (extension == null) {
            return true;
        }
        try {
            X509CertSelector selector = new X509CertSelector();
            selector.setNameConstraints(ASN1OctetString.getInstance(extension).getOctets());
            return selector.match(certificate);
        } catch (IOException unreadable) {
            return false;
        }
    }
}
