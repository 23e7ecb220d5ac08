package io.waystation.controller.conversion;

import io.waystation.internal.secret.SecretsKey;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;

/**
 * The limits that all types of documents shared below feature level 4. The Raft log can hold
 * commands of that time, which must get the same verdict again, so the limits must not change.
 */
public enum SharedLimits {
    /** All entries share one limit. */
    ORIGINAL,
    /** From feature level 3, the client users have limits of their own. */
    EXTENDED;

    /** The maximum length of an entry, before encryption. */
    static final int VALUE_CHARS_MAX = 1_000;

    static final String CLIENT_USER = "client-user.";

    private static final int VALUES_MAX = 500;
    private static final int ENCRYPTED_CHARS_MAX = SecretsKey.encryptedCharsMax(VALUE_CHARS_MAX);
    private static final int CLIENT_USER_VALUES_MAX = 16_000;
    private static final int CLIENT_USER_BYTES_MAX = 5 << 20;
    private static final int OTHER_VALUES_MAX = 1_000;
    private static final int KEY_CHARS_MAX = 100;

    /** Returns whether the changes and their result are within these limits. */
    public boolean permit(Map<String, String> changes, SortedMap<String, String> after) {
        if (!areShort(changes)) {
            return false;
        }
        if (this == ORIGINAL) {
            return after.size() <= VALUES_MAX;
        }
        Map<String, String> users = after.subMap(CLIENT_USER, CLIENT_USER + Character.MAX_VALUE);
        return users.size() <= CLIENT_USER_VALUES_MAX
                && bytes(users) <= CLIENT_USER_BYTES_MAX
                && after.size() - users.size() <= OTHER_VALUES_MAX;
    }

    private static boolean areShort(Map<String, String> entries) {
        return entries.entrySet().stream()
                .allMatch(entry ->
                        entry.getKey().length() <= KEY_CHARS_MAX
                                && entry.getValue().length() <= charsMax(entry.getValue()));
    }

    private static int charsMax(String value) {
        return SecretsKey.isEncrypted(value) ? ENCRYPTED_CHARS_MAX : VALUE_CHARS_MAX;
    }

    private static long bytes(Map<String, String> entries) {
        return entries.entrySet().stream()
                .mapToLong(entry -> bytes(entry.getKey()) + bytes(entry.getValue()))
                .sum();
    }

    private static long bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
