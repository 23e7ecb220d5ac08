package io.waystation.management.certificate;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.tls.Pem;
import io.waystation.spi.tls.TlsIdentity;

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
            throw invalid("Add a trusted client CA first");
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
            throw invalid("At most " + AUTHORITIES_MAX + " client CAs can be trusted");
        }
        return StoredCertificates.putAuthorities(List.copyOf(all));
    }

    private static void requireAuthority(X509Certificate certificate, Instant now) {
        String subject = CertificateText.subject(certificate);
        boolean[] usage = certificate.getKeyUsage();
        if (certificate.getBasicConstraints() < 0 || (usage != null && !usage[KEY_CERT_SIGN])) {
            throw invalid(
                    subject
                            + " is not a CA certificate: add the CA that issues the clients'"
                            + " certificates");
        }
        Instant expiry = certificate.getNotAfter().toInstant();
        if (now.isAfter(expiry)) {
            throw invalid("the certificate " + subject + " expired at " + expiry);
        }
        if (Pem.of(List.of(certificate)).length() > AUTHORITY_CHARS_MAX) {
            throw invalid(
                    "The certificate of "
                            + subject
                            + " has more than "
                            + AUTHORITY_CHARS_MAX
                            + " characters as PEM");
        }
    }

    /** Keeps the CA's revocation lists, which still apply if a trusted CA has issued this one. */
    static Map<String, String> removeAuthority(KeyValues shared, String id) {
        List<X509Certificate> left = new ArrayList<>(StoredCertificates.authorities(shared));
        if (!left.removeIf(each -> ClientCertificateStatus.Authority.id(each).equals(id))) {
            throw ManagementException.notFound("client CA", CertificateText.printable(id));
        }
        if (left.isEmpty() && StoredCertificates.mode(shared.values()) != CertificateMode.OFF) {
            throw invalid("The last client CA cannot be removed while client certificates are on");
        }
        return StoredCertificates.putAuthorities(left);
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
            throw invalid(
                    "At most %s revocation lists with %s certificates in total can be stored"
                            .formatted(LISTS_MAX, REVOKED_MAX));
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

    private static ManagementException invalid(String message) {
        return new ManagementException(Reason.INVALID, message);
    }
}
