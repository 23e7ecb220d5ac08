package io.waystation.management.security.certificate;

import io.waystation.internal.tls.NameConstraints;
import io.waystation.management.Rejection;
import io.waystation.spi.text.Text;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Verifies the chain, validity and usage of client certificates. The JDK's PKIX validator decides;
 * the path is assembled here, so that an expired certificate is not reported as untrusted.
 * Immutable.
 */
record CertificateChains(List<X509Certificate> authorities) {
    private static final int PATH_LENGTH_MAX = 10;
    private static final int DIGITAL_SIGNATURE = 0;
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";

    /**
     * Returns the valid path from the first certificate to a trusted CA and its trusted issuers.
     */
    List<X509Certificate> verify(List<X509Certificate> presented, Instant now)
            throws CertificateRefusal {
        List<X509Certificate> path = path(presented, now);
        for (X509Certificate each : path) {
            requireCurrent(each, now);
        }
        validate(path, now);
        requireClientUsage(path);
        return path;
    }

    private List<X509Certificate> path(List<X509Certificate> presented, Instant now)
            throws CertificateRefusal {
        List<X509Certificate> path = new ArrayList<>(List.of(presented.getFirst()));
        List<X509Certificate> offered = presented.stream().limit(PATH_LENGTH_MAX).toList();
        while (path.size() < PATH_LENGTH_MAX && !isRoot(path.getLast())) {
            Optional<X509Certificate> issuer =
                    issuer(path, authorities, now)
                            .or(() ->
                                    authorities.contains(path.getLast())
                                            ? Optional.empty()
                                            : issuer(path, offered, now));
            if (issuer.isEmpty()) {
                break;
            }
            path.add(issuer.get());
        }
        if (!authorities.contains(path.getLast())) {
            throw CertificateStep.CHAIN.refusal(
                    Text.of(
                            "CERTIFICATE_UNTRUSTED",
                            "the issuer {0} is not a trusted client CA",
                            CertificateText.name(path.getLast().getIssuerX500Principal())));
        }
        return path;
    }

    /**
     * Continues a path through all known issuers, trusted or not, because the revocation of any of
     * them applies to it.
     */
    List<X509Certificate> ancestry(
            List<X509Certificate> path, List<X509Certificate> presented, Instant now) {
        List<X509Certificate> all = new ArrayList<>(path);
        List<X509Certificate> offered = presented.stream().limit(PATH_LENGTH_MAX).toList();
        while (!isRoot(all.getLast())) {
            Optional<X509Certificate> issuer =
                    issuer(all, authorities, now).or(() -> issuer(all, offered, now));
            if (issuer.isEmpty()) {
                break;
            }
            all.add(issuer.get());
        }
        return all;
    }

    static boolean isRoot(X509Certificate certificate) {
        return isSignedBy(certificate, certificate);
    }

    /** Prefers a current certificate, because a renewed CA may be listed with its predecessor. */
    private static Optional<X509Certificate> issuer(
            List<X509Certificate> path, List<X509Certificate> candidates, Instant now) {
        return candidates.stream()
                .filter(each -> !path.contains(each) && isSignedBy(path.getLast(), each))
                .max(Comparator.comparing(each -> isCurrent(each, now)));
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    private static boolean isCurrent(X509Certificate certificate, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    private static void requireCurrent(X509Certificate certificate, Instant now)
            throws CertificateRefusal {
        Instant from = certificate.getNotBefore().toInstant();
        if (now.isBefore(from)) {
            throw CertificateStep.VALIDITY.refusal(
                    Text.of(
                            "CERTIFICATE_NOT_YET_VALID",
                            "the certificate {0} is not valid before {1}",
                            CertificateText.subject(certificate),
                            from));
        }
        if (!isCurrent(certificate, now)) {
            throw CertificateStep.VALIDITY.refusal(
                    Rejection.CERTIFICATE_EXPIRED.text(
                            CertificateText.subject(certificate),
                            certificate.getNotAfter().toInstant()));
        }
    }

    private static void validate(List<X509Certificate> path, Instant now)
            throws CertificateRefusal {
        X509Certificate anchor = path.getLast();
        try {
            PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(anchor, null)));
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(now));
            CertPathValidator.getInstance("PKIX")
                    .validate(
                            CertificateFactory.getInstance("X.509")
                                    .generateCertPath(path.subList(0, path.size() - 1)),
                            parameters);
            requireAnchorConstraints(path);
        } catch (GeneralSecurityException e) {
            throw CertificateStep.CHAIN.refusal(
                    Text.of(
                            "CERTIFICATE_CHAIN",
                            "the chain is invalid: {0}",
                            CertificateText.printable(String.valueOf(e.getMessage()))));
        }
    }

    /** Applies the constraints of the trust anchor itself, which the JDK's validator ignores. */
    private static void requireAnchorConstraints(List<X509Certificate> path)
            throws CertPathValidatorException {
        X509Certificate anchor = path.getLast();
        long intermediates =
                path.stream()
                        .limit(path.size() - 1L)
                        .skip(1)
                        .filter(each ->
                                !each.getSubjectX500Principal()
                                        .equals(each.getIssuerX500Principal()))
                        .count();
        if (intermediates > anchor.getBasicConstraints()) {
            throw new CertPathValidatorException("path length constraint of the CA exceeded");
        }
        if (!NameConstraints.permit(anchor, path.getFirst())) {
            throw new CertPathValidatorException("name constraints check failed");
        }
    }

    private static void requireClientUsage(List<X509Certificate> path) throws CertificateRefusal {
        X509Certificate own = path.getFirst();
        if (own.getBasicConstraints() >= 0) {
            throw CertificateStep.USAGE.refusal(
                    Text.of(
                            "CERTIFICATE_IS_CA",
                            "{0} is a CA, not a client",
                            CertificateText.subject(own)));
        }
        boolean[] usage = own.getKeyUsage();
        if (usage != null && !usage[DIGITAL_SIGNATURE]) {
            throw CertificateStep.USAGE.refusal(
                    Text.of(
                            "CERTIFICATE_KEY_USAGE",
                            "the key usage of {0} lacks digitalSignature",
                            CertificateText.subject(own)));
        }
        for (X509Certificate each : path) {
            if (!permitsClients(each)) {
                throw CertificateStep.USAGE.refusal(
                        Text.of(
                                "CERTIFICATE_CLIENT_AUTH",
                                "the extended key usage of {0} lacks clientAuth",
                                CertificateText.subject(each)));
            }
        }
    }

    private static boolean permitsClients(X509Certificate certificate) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(CLIENT_AUTH) || usages.contains(ANY_USAGE);
        } catch (CertificateParsingException malformed) {
            return false;
        }
    }
}
