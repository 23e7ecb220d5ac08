package io.waystation.management.recovery.site;

import io.waystation.internal.tls.Pem;

import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/**
 * Identifies the CAs that clients must trust to connect to a site. Immutable.
 *
 * @param ids sorted; empty without TLS
 */
record Authorities(List<String> ids) {
    static Authorities of(String issuersPem) {
        return new Authorities(
                Pem.certificates(issuersPem).stream()
                        .map(Authorities::id)
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** A company's chain may lack its root. The root's name then identifies it across renewals. */
    private static String id(X509Certificate top) {
        return top.getIssuerX500Principal().equals(top.getSubjectX500Principal())
                ? UUID.nameUUIDFromBytes(top.getPublicKey().getEncoded()).toString()
                : top.getIssuerX500Principal().getName();
    }

    /**
     * Returns whether these CAs have replaced the known ones at once. The steps of a rotation
     * overlap.
     */
    boolean replace(Authorities known) {
        return !ids.isEmpty() && !known.ids.isEmpty() && Collections.disjoint(ids, known.ids);
    }

    /** Returns the CAs that clients are known to have once a site presents the given ones. */
    Authorities after(Authorities presented) {
        return presented.ids.isEmpty() || presented.replace(this) ? this : presented;
    }
}
