package io.waystation.management.security.certificate;

import io.waystation.internal.tls.TlsFiles;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * How the cluster's rules treat a certificate, whatever the mode. Immutable.
 *
 * @param failedStep the label of a {@link CertificateStep}; empty if the certificate is accepted
 * @param reason why that step has failed
 * @param user the certificate's client user; empty if it is refused or certificates are not mapped
 * @param warnings the issuers of an accepted certificate whose revocations are unknown
 */
public record CertificateTestResult(
        boolean accepted,
        String failedStep,
        Text reason,
        String subject,
        String user,
        List<Text> warnings) {

    /** Tests the content of a file that has a certificate and its issuers, in any order. */
    static CertificateTestResult of(
            byte[] file, CertificatePolicy policy, Instant now, Predicate<String> isUser) {
        List<X509Certificate> chain;
        try {
            chain = new ArrayList<>(TlsFiles.certificates(file));
        } catch (WaystationException e) {
            return refused(CertificateStep.PARSE, Text.of(e).map(CertificateText::printable), "");
        }
        chain.sort(Comparator.comparing(each -> each.getBasicConstraints() >= 0));
        String subject = CertificateText.subject(chain.getFirst());
        try {
            CertificatePolicy.Accepted accepted = policy.verify(chain, now, isUser);
            return new CertificateTestResult(
                    true,
                    "",
                    Text.EMPTY,
                    subject,
                    accepted.user(),
                    warnings(policy, accepted.path(), now));
        } catch (CertificateRefusal e) {
            return refused(e.step(), e.text(), subject);
        }
    }

    static CertificateTestResult refused(CertificateStep step, Text reason, String subject) {
        return new CertificateTestResult(false, step.label(), reason, subject, "", List.of());
    }

    private static List<Text> warnings(
            CertificatePolicy policy, List<X509Certificate> path, Instant now) {
        List<Text> warnings = new ArrayList<>();
        for (X509Certificate issuer : path.subList(1, path.size())) {
            List<RevocationList> lists = policy.listsOf(issuer);
            if (lists.isEmpty()) {
                warnings.add(
                        Text.of(
                                "CRL_NOT_STORED",
                                "No revocation list of {0} is stored",
                                CertificateText.subject(issuer)));
            } else if (lists.stream().anyMatch(list -> list.isOutdated(now.toEpochMilli()))) {
                warnings.add(
                        Text.of(
                                "CRL_OUTDATED",
                                "The revocation list of {0} is outdated",
                                CertificateText.subject(issuer)));
            }
        }
        policy.missingIssuer(path.getLast(), now).ifPresent(warnings::add);
        return warnings;
    }
}
