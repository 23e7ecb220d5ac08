package io.waystation.controller;

import io.waystation.internal.secret.SecretsKey;
import io.waystation.spi.text.Text;

import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Map;

/** Checks a change against the limits of each {@link DocumentType}. Stateless. */
final class DocumentLimits {

    private static final int KEY_CHARS_MAX = 200;

    private DocumentLimits() {}

    /** Returns the error message for the first exceeded limit, or an empty string. */
    static Text exceeded(KeyValues before, Map<String, String> changes) {
        Map<DocumentType, Long> growth = new EnumMap<>(DocumentType.class);
        for (Map.Entry<String, String> change : changes.entrySet()) {
            String key = change.getKey();
            String text = change.getValue();
            DocumentType type = DocumentType.of(key);
            if (key.length() > KEY_CHARS_MAX) {
                return Text.of(
                        "DOCUMENT_NAME_LENGTH",
                        "A stored name must not exceed {0} characters",
                        KEY_CHARS_MAX);
            }
            int charsMax = type.charsMax();
            if (text.length()
                    > (SecretsKey.isEncrypted(text)
                            ? SecretsKey.encryptedCharsMax(charsMax)
                            : charsMax)) {
                return Text.of(
                        "DOCUMENT_LENGTH",
                        "The text of {0} is too long; the limit is {1} characters",
                        key,
                        charsMax);
            }
            growth.merge(
                    type,
                    bytes(key, text) - bytes(key, before.values().getOrDefault(key, "")),
                    Long::sum);
        }
        // A type that an earlier release has filled beyond its capacity can still shrink.
        return growth.entrySet().stream()
                .filter(each -> each.getValue() > 0)
                .filter(each -> each.getValue() > freeBytes(before, each.getKey()))
                .map(each -> full(each.getKey()))
                .findFirst()
                .orElse(Text.EMPTY);
    }

    private static long freeBytes(KeyValues store, DocumentType type) {
        return type.capacityBytes() - usedBytes(store, type);
    }

    static long usedBytes(KeyValues store, DocumentType type) {
        return store.values().entrySet().stream()
                .filter(entry -> DocumentType.of(entry.getKey()) == type)
                .mapToLong(entry -> bytes(entry.getKey(), entry.getValue()))
                .sum();
    }

    private static long bytes(String key, String text) {
        return text.isEmpty() ? 0 : (key + text).getBytes(StandardCharsets.UTF_8).length;
    }

    private static Text full(DocumentType type) {
        return type == DocumentType.CLIENT_USER
                ? Text.of(
                        "CLIENT_USERS_SIZE",
                        "The client users exceed {0} MiB; remove some, or replace permissions with"
                                + " prefixes that end in '*'",
                        type.capacityBytes() >> 20)
                : Text.of(
                        "DOCUMENTS_SIZE",
                        "The stored entries {0}* exceed {1} KiB; remove some",
                        type.key(),
                        type.capacityBytes() >> 10);
    }
}
