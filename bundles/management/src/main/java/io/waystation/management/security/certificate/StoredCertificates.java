package io.waystation.management.security.certificate;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.core.state.StoredDocument;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Encodes the rules for client certificates as entries of the shared key-value store (feature level
 * 3). The mode has an entry of its own, so that it holds even if the others are unreadable.
 * Stateless.
 */
public final class StoredCertificates {
    /** The prefix of all entries. */
    public static final String PREFIX = "client-certificates.";

    static final String MODE = DocumentType.CERTIFICATE_MODE.key();

    private static final StoredDocument<Authorities> AUTHORITIES =
            new StoredDocument<>(DocumentType.CLIENT_AUTHORITIES, Authorities.class);
    private static final StoredDocument<UserMapping> MAPPING =
            new StoredDocument<>(DocumentType.CERTIFICATE_MAPPING, UserMapping.class);
    private static final StoredDocument<Lists> LISTS =
            new StoredDocument<>(DocumentType.REVOCATION_LISTS, Lists.class);

    /** PEM with a vertical bar for each line break, because an entry is a single line. */
    private static final String NODE = DocumentType.NODE_IDENTITY.key();

    record Authorities(String pem) {}

    record Lists(List<RevocationList> lists) {}

    private StoredCertificates() {}

    /** Returns the entries of the shared store that concern client certificates. */
    public static Map<String, String> of(Map<String, String> shared) {
        Map<String, String> own = new TreeMap<>();
        shared.forEach((key, value) -> {
            if (key.startsWith(PREFIX)) {
                own.put(key, value);
            }
        });
        return own;
    }

    /** Returns the mode. One that this release does not know counts as required. */
    public static CertificateMode mode(Map<String, String> shared) {
        return switch (shared.getOrDefault(MODE, "off")) {
            case "off" -> CertificateMode.OFF;
            case "optional" -> CertificateMode.OPTIONAL;
            default -> CertificateMode.REQUIRED;
        };
    }

    /** Decodes the rules, and throws an unchecked exception if they are damaged. */
    static CertificatePolicy policy(KeyValues shared) {
        return new CertificatePolicy(
                mode(shared.values()), authorities(shared), mapping(shared), lists(shared));
    }

    static List<X509Certificate> authorities(KeyValues shared) {
        return AUTHORITIES
                .read(shared)
                .map(stored -> Pem.certificates(stored.pem))
                .orElse(List.of());
    }

    static UserMapping mapping(KeyValues shared) {
        return MAPPING.read(shared).orElse(UserMapping.DEFAULT);
    }

    static List<RevocationList> lists(KeyValues shared) {
        return LISTS.read(shared).map(Lists::lists).orElse(List.of());
    }

    /** Returns the nodes' own client certificate and its key as PEM, unless the mode is off. */
    static Optional<String> nodePem(KeyValues shared) {
        return Optional.of(shared.values().getOrDefault(NODE, "").replace('|', '\n'))
                .filter(pem -> !pem.isEmpty());
    }

    static Map<String, String> putAuthorities(List<X509Certificate> authorities) {
        return AUTHORITIES.changes(new Authorities(Pem.of(authorities)));
    }

    static Map<String, String> putMapping(UserMapping mapping) {
        return MAPPING.changes(mapping);
    }

    static Map<String, String> putLists(List<RevocationList> lists) {
        return LISTS.changes(new Lists(lists));
    }

    static Map<String, String> putNode(Optional<TlsIdentity> node) {
        return Map.of(NODE, node.map(TlsIdentity::pem).orElse("").replace('\n', '|'));
    }
}
