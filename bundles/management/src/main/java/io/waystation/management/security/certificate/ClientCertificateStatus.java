package io.waystation.management.security.certificate;

import io.waystation.internal.tls.CertificateInfo;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;

/**
 * The cluster's rules for client certificates. Times are in milliseconds since the epoch.
 *
 * @param mode {@code off}, {@code optional} or {@code required}
 * @param field the label of a {@link UserMapping.Field}
 * @param tlsEnabled whether clients can use TLS, without which they cannot present a certificate
 * @param accessControl whether the permissions of client users are enforced
 */
public record ClientCertificateStatus(
        String mode,
        String field,
        String pattern,
        boolean tlsEnabled,
        boolean accessControl,
        List<Authority> authorities,
        List<Revocations> revocationLists) {

    /**
     * A trusted client CA.
     *
     * @param id the start of its SHA-256 fingerprint
     */
    public record Authority(
            String id, String subject, String issuer, long expiresMs, String fingerprint) {
        private static final int ID_CHARS = 16;

        static Authority of(X509Certificate certificate) {
            CertificateInfo info = CertificateInfo.of("client-ca", List.of(certificate));
            return new Authority(
                    info.fingerprint()
                            .replace(":", "")
                            .substring(0, ID_CHARS)
                            .toLowerCase(Locale.ROOT),
                    CertificateText.subject(certificate),
                    CertificateText.name(certificate.getIssuerX500Principal()),
                    info.expiresMs(),
                    info.fingerprint());
        }

        static String id(X509Certificate certificate) {
            return of(certificate).id;
        }
    }

    /**
     * A revocation list.
     *
     * @param nextUpdateMs 0 if the list names no next update
     * @param revoked the number of revoked certificates
     */
    public record Revocations(
            String id,
            String issuer,
            long issuedMs,
            long nextUpdateMs,
            int revoked,
            boolean outdated) {
        static Revocations of(RevocationList list, long nowMs) {
            return new Revocations(
                    list.id(),
                    list.issuer(),
                    list.issuedMs(),
                    list.nextUpdateMs(),
                    list.serials().size(),
                    list.isOutdated(nowMs));
        }
    }
}
