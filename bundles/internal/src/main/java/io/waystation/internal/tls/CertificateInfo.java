package io.waystation.internal.tls;

import io.waystation.spi.text.Text;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * A summary of a certificate, for display to an operator.
 *
 * @param use what the certificate is used for, or the setting that configures it
 * @param hosts the certificate's DNS names and IP addresses
 * @param expiresMs the earliest expiry in its chain, in milliseconds since the epoch
 * @param fingerprint the certificate's SHA-256 fingerprint, formatted as browsers show it
 */
public record CertificateInfo(
        String use,
        String subject,
        String issuer,
        List<String> hosts,
        long expiresMs,
        String fingerprint) {
    private static final Set<Integer> DNS_AND_IP = Set.of(2, 7);

    /** Describes the first certificate of a chain. */
    public static CertificateInfo of(String use, List<X509Certificate> chain) {
        X509Certificate first = chain.getFirst();
        try {
            Collection<List<?>> names =
                    Objects.requireNonNullElse(first.getSubjectAlternativeNames(), List.of());
            return new CertificateInfo(
                    use,
                    first.getSubjectX500Principal().toString(),
                    first.getIssuerX500Principal().toString(),
                    names.stream()
                            .filter(name -> DNS_AND_IP.contains(name.getFirst()))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList(),
                    chain.stream()
                            .mapToLong(each -> each.getNotAfter().toInstant().toEpochMilli())
                            .min()
                            .orElseThrow(),
                    HexFormat.ofDelimiter(":")
                            .withUpperCase()
                            .formatHex(
                                    MessageDigest.getInstance("SHA-256")
                                            .digest(first.getEncoded())));
        } catch (GeneralSecurityException e) {
            throw TlsErrors.of(
                    Text.of(
                            "TLS_CERTIFICATE_MALFORMED",
                            "The certificate is malformed ({0}): export it again",
                            e.getMessage()));
        }
    }
}
