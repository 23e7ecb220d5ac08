package io.waystation.management.security.certificate;

import com.unboundid.asn1.ASN1Element;
import com.unboundid.asn1.ASN1Exception;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.Sha256;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The content of a CRL whose signature has been verified. Immutable.
 *
 * @param id identifies the issuer and the distribution point; a newer list with this id replaces it
 * @param issuerId see {@link CertificateText#issuerId}
 * @param number the CRL number in hexadecimal; empty if it has none
 * @param nextUpdateMs when the CA issues the next list; 0 if it does not say
 * @param serials the revoked serial numbers, in hexadecimal
 */
record RevocationList(
        String id,
        String issuerId,
        String issuer,
        String number,
        long issuedMs,
        long nextUpdateMs,
        List<String> serials) {

    private static final String NUMBER = "2.5.29.20";
    private static final String DELTA = "2.5.29.27";
    private static final String DISTRIBUTION_POINT = "2.5.29.28";
    private static final int CRL_SIGN = 6;
    private static final int ID_CHARS = 16;
    private static final int SERIAL_BITS_MAX = 256;

    /**
     * Verifies an uploaded list.
     *
     * @throws ManagementException INVALID unless it is a complete list that one of the CAs signed
     */
    static RevocationList verify(X509CRL list, List<X509Certificate> authorities) {
        X509Certificate signer = signer(list, authorities);
        Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
        List<? extends X509CRLEntry> revoked = entries == null ? List.of() : List.copyOf(entries);
        if (list.getExtensionValue(DELTA) != null
                || revoked.stream().anyMatch(entry -> entry.getCertificateIssuer() != null)) {
            throw Reason.INVALID.because(
                    "CRL_PARTIAL",
                    "Delta and indirect revocation lists are not supported: upload the CA's"
                            + " complete list");
        }
        Set<String> critical =
                Objects.requireNonNullElse(list.getCriticalExtensionOIDs(), Set.of());
        if (!Set.of(NUMBER, DISTRIBUTION_POINT).containsAll(critical)
                || revoked.stream().anyMatch(X509CRLEntry::hasUnsupportedCriticalExtension)) {
            throw Reason.INVALID.because(
                    "CRL_EXTENSION",
                    "The revocation list has a critical extension that is not supported");
        }
        if (revoked.stream()
                .anyMatch(entry -> entry.getSerialNumber().bitLength() > SERIAL_BITS_MAX)) {
            throw Reason.INVALID.because(
                    "CRL_SERIAL_NUMBER",
                    "The revocation list has a serial number of more than 32 bytes");
        }
        String issuerId = CertificateText.issuerId(signer);
        byte[] scope =
                Objects.requireNonNullElse(list.getExtensionValue(DISTRIBUTION_POINT), new byte[0]);
        return new RevocationList(
                Sha256.hex(issuerId.getBytes(StandardCharsets.US_ASCII), scope)
                        .substring(0, ID_CHARS),
                issuerId,
                CertificateText.subject(signer),
                number(list),
                list.getThisUpdate().toInstant().toEpochMilli(),
                list.getNextUpdate() == null ? 0 : list.getNextUpdate().toInstant().toEpochMilli(),
                revoked.stream()
                        .map(entry -> entry.getSerialNumber().toString(16))
                        .sorted()
                        .toList());
    }

    private static X509Certificate signer(X509CRL list, List<X509Certificate> authorities) {
        String issuer = CertificateText.name(list.getIssuerX500Principal());
        List<X509Certificate> named =
                authorities.stream()
                        .filter(each ->
                                each.getSubjectX500Principal()
                                        .equals(list.getIssuerX500Principal()))
                        .toList();
        if (named.isEmpty()) {
            throw Reason.INVALID.because(
                    "CRL_ISSUER",
                    "The revocation list is from {0}, which is not a trusted client CA: add that CA"
                            + " first, with every CA between it and a trusted root",
                    issuer);
        }
        X509Certificate signer =
                named.stream()
                        .filter(each -> isSignedBy(list, each))
                        .findFirst()
                        .orElseThrow(() ->
                                Reason.INVALID.because(
                                        "CRL_SIGNATURE",
                                        "The signature of the revocation list does not"
                                                + " match the key of {0}",
                                        issuer));
        boolean[] usage = signer.getKeyUsage();
        if (usage != null && !usage[CRL_SIGN]) {
            throw Reason.INVALID.because(
                    "CRL_KEY_USAGE",
                    "The CA {0} may not sign revocation lists: its key usage lacks cRLSign",
                    issuer);
        }
        return signer;
    }

    private static boolean isSignedBy(X509CRL list, X509Certificate authority) {
        try {
            list.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    private static String number(X509CRL list) {
        byte[] value = list.getExtensionValue(NUMBER);
        if (value == null || value.length > Byte.MAX_VALUE) {
            return "";
        }
        try {
            // The LDAP library's decoder, because Bouncy Castle is private to the SPI.
            ASN1Element number = ASN1Element.decode(ASN1Element.decode(value).getValue());
            return new BigInteger(1, number.getValue()).toString(16);
        } catch (ASN1Exception malformed) {
            return "";
        }
    }

    boolean isOlderThan(RevocationList stored) {
        int order =
                number.isEmpty() || stored.number.isEmpty()
                        ? 0
                        : new BigInteger(number, 16).compareTo(new BigInteger(stored.number, 16));
        return order < 0 || (order == 0 && issuedMs < stored.issuedMs);
    }

    /** Refuses to replace a newer list, which would undo revocations. */
    void requireNotOlderThan(RevocationList stored) {
        if (isOlderThan(stored)) {
            throw Reason.INVALID.because(
                    "CRL_OLDER",
                    "The revocation list is older than the stored one, which was issued at {0}",
                    Instant.ofEpochMilli(stored.issuedMs));
        }
    }

    boolean isOutdated(long nowMs) {
        return nextUpdateMs != 0 && nowMs > nextUpdateMs;
    }
}
