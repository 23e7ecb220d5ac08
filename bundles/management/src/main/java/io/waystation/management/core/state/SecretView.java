package io.waystation.management.core.state;

import io.waystation.controller.KeyValues;
import io.waystation.controller.conversion.DocumentParts;
import io.waystation.internal.secret.SecretsKey;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One version of the key-value store, as it is stored and as features read it. Immutable.
 *
 * @param stored the entries with their secrets encrypted
 * @param plain the decrypted documents. While the view {@linkplain #isLocked is locked}, it has no
 *     secrets at all
 * @param unreadable the names of the entries that cannot be decrypted, and {@link
 *     SecretEntries#KEY_ID} if this node lacks that key
 * @param missingKeys the ids of the keys that this node lacks
 */
public record SecretView(
        KeyValues stored, KeyValues plain, Set<String> unreadable, Set<String> missingKeys) {
    /** The view of an empty store. */
    public static final SecretView EMPTY =
            new SecretView(KeyValues.EMPTY, KeyValues.EMPTY, Set.of(), Set.of());

    /** Returns whether this node can neither read nor change the secrets. */
    public boolean isLocked() {
        return !unreadable.isEmpty();
    }

    SecretView withWholeDocuments() {
        Map<String, String> whole = DocumentParts.join(plain.values());
        return whole.size() == plain.values().size()
                ? this
                : new SecretView(
                        stored,
                        new KeyValues(plain.revision(), whole, plain.recentRequestIds()),
                        unreadable,
                        missingKeys);
    }

    /** Returns the names of all stored entries of the documents that cannot be decrypted. */
    public Set<String> unreadableDocuments() {
        Set<String> documents =
                unreadable.stream().map(DocumentParts::documentOf).collect(Collectors.toSet());
        return stored.values().keySet().stream()
                .filter(name -> documents.contains(DocumentParts.documentOf(name)))
                .collect(Collectors.toSet());
    }

    /** Returns the encrypted entries, together with those that recover their key. */
    public Map<String, String> encrypted() {
        Map<String, String> entries = new TreeMap<>(stored.values());
        entries.entrySet()
                .removeIf(entry ->
                        !SecretsKey.isEncrypted(entry.getValue())
                                && !entry.getKey().equals(SecretEntries.RECOVERY));
        return entries;
    }

    /** Returns the id of the cluster's key, or an empty string if it has none yet. */
    public String keyId() {
        return stored.values().getOrDefault(SecretEntries.KEY_ID, "");
    }
}
