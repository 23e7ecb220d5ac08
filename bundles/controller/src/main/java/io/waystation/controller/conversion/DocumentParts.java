package io.waystation.controller.conversion;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts between whole documents and the parts of 1,000 characters in which backups and old
 * stores hold them. The first part has the document's key: {@code quota.0} continues in {@code
 * quota.1}, and {@code client-user.shop} in {@code client-user.shop#1}. Works on plaintext.
 * Stateless.
 */
public final class DocumentParts {

    private static final int PART_CHARS = SharedLimits.VALUE_CHARS_MAX;

    private static final Set<String> NUMBERED =
            Set.of(
                    "audit-syslog.secret.0",
                    "audit-syslog.target.0",
                    "backups.schedule.0",
                    "backups.state.0",
                    "client-certificates.ca.0",
                    "client-certificates.crl.0",
                    "client-certificates.mapping.0",
                    "client-certificates.secret.node.0",
                    "plugin-catalog.0",
                    "quota.0",
                    "sign-in.ldap.secret.0",
                    "sign-in.oidc.secret.0",
                    "sign-in.oidc.settings.0",
                    "site-configuration.0",
                    "site-outline.0");

    private DocumentParts() {}

    /** Returns the key of the document to which an entry belongs. */
    public static String documentOf(String key) {
        if (key.startsWith(SharedLimits.CLIENT_USER)) {
            int separator = key.indexOf('#');
            return separator < 0 ? key : key.substring(0, separator);
        }
        String first = key.substring(0, key.lastIndexOf('.') + 1) + 0;
        return NUMBERED.contains(first) ? first : key;
    }

    /** Returns a copy of the entries in which every document is whole. Idempotent. */
    public static Map<String, String> join(Map<String, String> entries) {
        Map<String, String> whole = new TreeMap<>(entries);
        entries.forEach((key, first) -> {
            if (first.length() == PART_CHARS && mayHaveParts(key)) {
                StringBuilder text = new StringBuilder(first);
                laterParts(entries, key).forEach(part -> text.append(whole.remove(part)));
                whole.put(key, text.toString());
            }
        });
        return whole;
    }

    /** Returns a copy of the entries in which every long document is in parts. Idempotent. */
    public static Map<String, String> split(Map<String, String> entries) {
        Map<String, String> parts = new TreeMap<>(entries);
        entries.forEach((key, text) -> {
            if (text.length() > PART_CHARS && mayHaveParts(key)) {
                for (int at = 0; at < text.length(); at += PART_CHARS) {
                    parts.put(
                            partKey(key, at / PART_CHARS),
                            text.substring(at, Math.min(text.length(), at + PART_CHARS)));
                }
            }
        });
        return parts;
    }

    /**
     * Returns changes of documents in their whole form. They also delete the parts that are left of
     * the earlier versions.
     */
    public static Map<String, String> changes(
            Map<String, String> stored, Map<String, String> documents) {
        Map<String, String> changes = join(documents);
        documents.keySet().stream()
                .filter(DocumentParts::mayHaveParts)
                .flatMap(key -> laterParts(stored, key))
                .forEach(part -> changes.putIfAbsent(part, ""));
        return changes;
    }

    private static boolean mayHaveParts(String key) {
        return NUMBERED.contains(key)
                || (key.startsWith(SharedLimits.CLIENT_USER) && key.indexOf('#') < 0);
    }

    private static Stream<String> laterParts(Map<String, String> entries, String document) {
        return Stream.iterate(1, part -> part + 1)
                .map(part -> partKey(document, part))
                .takeWhile(entries::containsKey);
    }

    private static String partKey(String document, int part) {
        if (NUMBERED.contains(document)) {
            return document.substring(0, document.length() - 1) + part;
        }
        return part == 0 ? document : document + '#' + part;
    }
}
