package io.waystation.management.security.certificate;

import io.waystation.controller.KeyValues;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;

import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Validates changes of the rules for client certificates, and computes their updates to the shared
 * key-value store. Invalid ones throw {@link ManagementException}. Stateless.
 */
final class CertificateChanges {
    static final int AUTHORITIES_MAX = 16;
    static final int LISTS_MAX = 32;
    static final int REVOKED_MAX = 10_000;

    private static final int KEY_CERT_SIGN = 5;
    private static final int AUTHORITY_CHARS_MAX = 8_000;

    private CertificateChanges() {}

    /**
     * Returns the updates that set the mode.
     *
     * @param nodeIdentity creates the nodes' own certificate, which exists unless the mode is off
     */
    static Map<String, String> mode(
            KeyValues shared, CertificateMode mode, Supplier<TlsIdentity> nodeIdentity) {
        Map<String, String> changes = new TreeMap<>(Map.of(StoredCertificates.MODE, mode.label()));
        if (mode == CertificateMode.OFF) {
            changes.putAll(StoredCertificates.putNode(Optional.empty()));
        } else if (StoredCertificates.authorities(shared).isEmpty()) {
            throw Reason.INVALID.because("NO_CLIENT_CA", "Add a trusted client CA first");
        } else if (StoredCertificates.nodePem(shared).isEmpty()) {
            changes.putAll(StoredCertificates.putNode(Optional.of(nodeIdentity.get())));
        }
        return changes;
    }

    static Map<String, String> addAuthorities(
            KeyValues shared, List<X509Certificate> added, Instant now) {
        Set<X509Certificate> all = new LinkedHashSet<>(StoredCertificates.authorities(shared));
        for (X509Certificate each : added) {
            requireAuthority(each, now);
            all.add(each);
        }
        if (all.size() > AUTHORITIES_MAX) {
            throw Reason.INVALID.because(
                    "TOO_MANY_CLIENT_CAS",
                    "At most {0} client CAs can be trusted",
                    AUTHORITIES_MAX);
        }
        return StoredCertificates.putAuthorities(List.copyOf(all));
    }

    private static void requireAuthority(X509Certificate certificate, Instant now) {
        String subject = CertificateText.subject(certificate);
        boolean[] usage = certificate.getKeyUsage();
        if (certificate.getBasicConstraints() < 0 || (usage != null && !usage[KEY_CERT_SIGN])) {
            throw Reason.INVALID.because(
                    "CLIENT_CA_NOT_A_CA",
                    "{0} is not a CA certificate: add the CA that issues the clients' certificates",
                    subject);
        }
        Instant expiry = certificate.getNotAfter().toInstant();
        if (now.isAfter(expiry)) {
            throw new ManagementException(
                    Reason.INVALID, Rejection.CERTIFICATE_EXPIRED.text(subject, expiry));
        }
        if (Pem.of(List.of(certificate)).length() > AUTHORITY_CHARS_MAX) {
            throw Reason.INVALID.because(
                    "CLIENT_CA_SIZE",
                    "The certificate of {0} has more than {1} characters as PEM",
                    subject,
                    AUTHORITY_CHARS_MAX);
        }
    }

    /** Keeps the CA's revocation lists, which still apply if a trusted CA has issued this one. */
    static Map<String, String> removeAuthority(KeyValues shared, String id, Instant now) {
        List<X509Certificate> left = new ArrayList<>(StoredCertificates.authorities(shared));
        if (!left.removeIf(each -> ClientCertificateStatus.Authority.id(each).equals(id))) {
            throw ManagementException.notFound("client CA", CertificateText.printable(id));
        }
        if (left.isEmpty() && StoredCertificates.mode(shared.values()) != CertificateMode.OFF) {
            throw Reason.INVALID.because(
                    "LAST_CLIENT_CA",
                    "The last client CA cannot be removed while client certificates are on");
        }
        requireRevocationsHold(StoredCertificates.policy(shared), left, now);
        return StoredCertificates.putAuthorities(left);
    }

    /** A revoked CA is the only stored link between its issuer's list and the CAs below it. */
    private static void requireRevocationsHold(
            CertificatePolicy before, List<X509Certificate> left, Instant now) {
        CertificatePolicy after = before.withAuthorities(left);
        for (X509Certificate each : left) {
            if (before.isRevoked(each, now) && !after.isRevoked(each, now)) {
                throw Reason.INVALID.because(
                        "CLIENT_CA_LINKS_REVOCATION",
                        "Without this CA, a revoked chain would be accepted again: remove {0}"
                                + " first",
                        CertificateText.subject(each));
            }
        }
    }

    static Map<String, String> putLists(KeyValues shared, List<X509CRL> uploaded) {
        List<X509Certificate> authorities = StoredCertificates.authorities(shared);
        Map<String, RevocationList> all = new LinkedHashMap<>();
        StoredCertificates.lists(shared).forEach(list -> all.put(list.id(), list));
        for (X509CRL each : uploaded) {
            RevocationList list = RevocationList.verify(each, authorities);
            RevocationList replaced = all.put(list.id(), list);
            if (replaced != null) {
                list.requireNotOlderThan(replaced);
            }
        }
        if (all.size() > LISTS_MAX
                || all.values().stream().mapToInt(list -> list.serials().size()).sum()
                        > REVOKED_MAX) {
            throw Reason.INVALID.because(
                    "CRL_LIMIT",
                    "At most {0} revocation lists with {1} certificates in total can be stored",
                    LISTS_MAX,
                    REVOKED_MAX);
        }
        return StoredCertificates.putLists(List.copyOf(all.values()));
    }

    static Map<String, String> removeList(KeyValues shared, String id) {
        List<RevocationList> left = new ArrayList<>(StoredCertificates.lists(shared));
        if (!left.removeIf(list -> list.id().equals(id))) {
            throw ManagementException.notFound("revocation list", CertificateText.printable(id));
        }
        return StoredCertificates.putLists(left);
    }
}
