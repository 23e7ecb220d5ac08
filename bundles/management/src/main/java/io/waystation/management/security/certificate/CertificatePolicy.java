package io.waystation.management.security.certificate;

import io.waystation.internal.access.ClientKeys;
import io.waystation.spi.text.Text;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The cluster's rules for client certificates at one time. Immutable. */
final class CertificatePolicy {
    private final CertificateMode mode;
    private final List<X509Certificate> authorities;
    private final UserMapping mapping;
    private final List<RevocationList> lists;
    private final Map<String, Set<String>> serialsByIssuer = new HashMap<>();

    /**
     * An accepted certificate.
     *
     * @param user empty if certificates are not mapped to users
     * @param path the certificate and its issuers
     */
    record Accepted(String user, List<X509Certificate> path) {
        Instant expiry() {
            return path.stream()
                    .map(each -> each.getNotAfter().toInstant())
                    .min(Instant::compareTo)
                    .orElseThrow();
        }
    }

    CertificatePolicy(
            CertificateMode mode,
            List<X509Certificate> authorities,
            UserMapping mapping,
            List<RevocationList> lists) {
        this.mode = mode;
        this.authorities = List.copyOf(authorities);
        this.mapping = mapping;
        this.lists = List.copyOf(lists);
        for (RevocationList list : lists) {
            serialsByIssuer
                    .computeIfAbsent(list.issuerId(), _ -> new HashSet<>())
                    .addAll(list.serials());
        }
    }

    /** Returns a policy that accepts no certificate. */
    static CertificatePolicy withoutTrust(CertificateMode mode) {
        return new CertificatePolicy(mode, List.of(), UserMapping.DEFAULT, List.of());
    }

    /**
     * Runs all steps after parsing.
     *
     * @param presented the client's certificate, followed by any issuers
     * @param isUser tests whether a client user exists
     */
    Accepted verify(List<X509Certificate> presented, Instant now, Predicate<String> isUser)
            throws CertificateRefusal {
        CertificateChains chains = new CertificateChains(authorities);
        List<X509Certificate> path = chains.verify(presented, now);
        // The stored issuers count by themselves, so that a client cannot replace them with its
        // own.
        Optional<X509Certificate> revoked =
                firstRevoked(chains.ancestry(path, List.of(), now))
                        .or(() -> firstRevoked(chains.ancestry(path, presented, now)));
        if (revoked.isPresent()) {
            throw CertificateStep.REVOCATION.refusal(
                    Text.of(
                            "CERTIFICATE_REVOKED",
                            "{0} with the serial number {1} is revoked",
                            CertificateText.subject(revoked.get()),
                            serial(revoked.get())));
        }
        String user = mapping.name(path.getFirst());
        if (!user.isEmpty() && !(isAccessKey(user) && isUser.test(user))) {
            throw CertificateStep.MAPPING.refusal(
                    Text.of(
                            "CERTIFICATE_USER_UNKNOWN",
                            "there is no client user {0}",
                            CertificateText.printable(user)));
        }
        return new Accepted(user, path);
    }

    private Optional<X509Certificate> firstRevoked(List<X509Certificate> ancestry) {
        for (int i = 0; i + 1 < ancestry.size(); i++) {
            if (hasRevoked(CertificateText.issuerId(ancestry.get(i + 1)), ancestry.get(i))) {
                return Optional.of(ancestry.get(i));
            }
        }
        return Optional.of(ancestry.getLast()).filter(this::isRevokedByRemovedIssuer);
    }

    /** The lists of a removed CA stay in force, but only its name is left to match them by. */
    private boolean isRevokedByRemovedIssuer(X509Certificate top) {
        String issuer = CertificateText.name(top.getIssuerX500Principal());
        return !CertificateChains.isRoot(top)
                && lists.stream()
                        .anyMatch(list ->
                                list.issuer().equals(issuer) && hasRevoked(list.issuerId(), top));
    }

    private boolean hasRevoked(String issuerId, X509Certificate certificate) {
        return serialsByIssuer.getOrDefault(issuerId, Set.of()).contains(serial(certificate));
    }

    private static String serial(X509Certificate certificate) {
        return certificate.getSerialNumber().toString(16);
    }

    /** Returns whether the stored CAs and lists alone show that a CA or one above it is revoked. */
    boolean isRevoked(X509Certificate authority, Instant now) {
        return firstRevoked(storedAncestry(authority, now)).isPresent();
    }

    /**
     * Returns a warning if the issuer of a trusted CA is not stored, and another trusted CA may
     * have revoked it. Nothing else shows whether the two belong to one hierarchy.
     */
    Optional<Text> missingIssuer(X509Certificate authority, Instant now) {
        if (CertificateChains.isRoot(authority) || storedAncestry(authority, now).size() > 1) {
            return Optional.empty();
        }
        return authorities.stream()
                .filter(other ->
                        listsOf(other).stream().anyMatch(list -> !list.serials().isEmpty()))
                .filter(other -> mayBeAboveIssuer(other, authority, now))
                .findFirst()
                .map(other -> issuerUnknown(authority, other));
    }

    private static Text issuerUnknown(X509Certificate authority, X509Certificate revoker) {
        return Text.of(
                "CLIENT_CA_ISSUER_UNKNOWN",
                "The issuer {0} of the client CA {1} is not stored. If it is below a trusted CA"
                    + " such as {2}, add it: until then, its revocation does not stop clients that"
                    + " omit it from their chain",
                CertificateText.name(authority.getIssuerX500Principal()),
                CertificateText.subject(authority),
                CertificateText.subject(revoker));
    }

    private boolean mayBeAboveIssuer(
            X509Certificate other, X509Certificate authority, Instant now) {
        boolean isBelowThatIssuer =
                storedAncestry(other, now)
                        .getLast()
                        .getIssuerX500Principal()
                        .equals(authority.getIssuerX500Principal());
        return !isBelowThatIssuer && other.getBasicConstraints() > 1;
    }

    private List<X509Certificate> storedAncestry(X509Certificate authority, Instant now) {
        return new CertificateChains(authorities).ancestry(List.of(authority), List.of(), now);
    }

    CertificatePolicy withAuthorities(List<X509Certificate> others) {
        return new CertificatePolicy(mode, others, mapping, lists);
    }

    /** The nodes' own user has a name that is no valid access key, so no certificate maps to it. */
    private static boolean isAccessKey(String name) {
        try {
            ClientKeys.checkAccessKey(name);
            return true;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    /** Returns the revocation lists that a CA has issued. */
    List<RevocationList> listsOf(X509Certificate authority) {
        String issuerId = CertificateText.issuerId(authority);
        return lists.stream().filter(list -> list.issuerId().equals(issuerId)).toList();
    }

    CertificateMode mode() {
        return mode;
    }

    List<X509Certificate> authorities() {
        return authorities;
    }

    UserMapping mapping() {
        return mapping;
    }

    List<RevocationList> lists() {
        return lists;
    }
}
