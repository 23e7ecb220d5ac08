package io.waystation.controller.compat;

import io.waystation.internal.secret.SecretsKey;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;

/**
 * The limits that all types of documents share below feature level 4. Voters of different releases
 * must agree on them, so they must not change. Stateless.
 */
public final class SharedLimits {

    /** The maximum number of entries below feature level 3. */
    public static final int VALUES_MAX = 500;

    /** The maximum length of an entry, before encryption. */
    public static final int VALUE_CHARS_MAX = 1_000;

    /** The maximum length of an encrypted entry. */
    public static final int ENCRYPTED_CHARS_MAX = SecretsKey.encryptedCharsMax(VALUE_CHARS_MAX);

    static final String CLIENT_USER = "client-user.";

    private static final int CLIENT_USER_VALUES_MAX = 16_000;
    private static final int CLIENT_USER_BYTES_MAX = 5 << 20;
    private static final int OTHER_VALUES_MAX = 1_000;
    private static final int KEY_CHARS_MAX = 100;
    private static final Text EXCEEDED =
            Text.of(
                    "SHARED_DOCUMENTS_SIZE",
                    "There are too many accounts and settings, or a text is too long");

    private SharedLimits() {}

    /**
     * Returns the error message if the changes or their result exceed a limit, or an empty string.
     */
    public static Text exceeded(
            FeatureLevel level, Map<String, String> changes, SortedMap<String, String> after) {
        if (!areShort(changes)) {
            return EXCEEDED;
        }
        if (!level.isAtLeast(FeatureLevel.V3)) {
            return after.size() <= VALUES_MAX
                    ? Text.EMPTY
                    : Text.of(
                            "SHARED_ENTRIES_LIMIT",
                            "Accounts, client users and settings share {0} entries until the"
                                    + " upgrade to feature level 3 is finalized",
                            VALUES_MAX);
        }
        Map<String, String> users = after.subMap(CLIENT_USER, CLIENT_USER + Character.MAX_VALUE);
        if (users.size() > CLIENT_USER_VALUES_MAX || bytes(users) > CLIENT_USER_BYTES_MAX) {
            return Text.of(
                    "SHARED_CLIENT_USERS_SIZE",
                    "The client users exceed {0} MiB; remove some, or replace permissions with"
                            + " prefixes that end in '*'",
                    CLIENT_USER_BYTES_MAX >> 20);
        }
        return after.size() - users.size() <= OTHER_VALUES_MAX ? Text.EMPTY : EXCEEDED;
    }

    /** Returns whether an earlier release can store each of the entries. */
    public static boolean areShort(Map<String, String> entries) {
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
