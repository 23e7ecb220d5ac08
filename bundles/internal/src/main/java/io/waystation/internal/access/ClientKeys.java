package io.waystation.internal.access;

import io.waystation.spi.text.InvalidValueException;
import io.waystation.spi.text.Text;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates the access keys and secret keys of client users. Stateless. */
public final class ClientKeys {

    private static final Pattern ACCESS_KEY = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,62}");
    private static final Pattern SECRET_KEY = Pattern.compile("[!-~][ -~]{6,98}[!-~]");

    private static final Text ACCESS_KEY_RULE =
            Text.of(
                            "ACCESS_KEY_FORMAT",
                            "An access key must have 1 to 63 letters, digits, '.', '_', '@' and"
                                    + " '-', and begin with a letter or digit")
                    .at("accessKey");

    private ClientKeys() {}

    /**
     * Validates an access key.
     *
     * @throws IllegalArgumentException if it is invalid; the message describes the valid form
     */
    public static void checkAccessKey(String key) {
        if (!ACCESS_KEY.matcher(key).matches()) {
            throw new InvalidValueException(ACCESS_KEY_RULE);
        }
    }

    /**
     * Reads a list with one access key per line. Blank lines and lines that begin with {@code #}
     * are skipped.
     *
     * @throws IllegalArgumentException if the list is empty, or names the line of an invalid or
     *     repeated key
     */
    public static List<String> parseAccessKeys(String text) {
        Set<String> keys = new LinkedHashSet<>();
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String key = lines.get(i);
            if (key.isEmpty() || key.startsWith("#")) {
                continue;
            }
            if (!ACCESS_KEY.matcher(key).matches()) {
                throw new InvalidValueException(
                        Text.of("ACCESS_KEY_LINE", "Line {0}: {1}", i + 1, ACCESS_KEY_RULE)
                                .at("users"));
            }
            if (!keys.add(key)) {
                throw new InvalidValueException(
                        Text.of(
                                        "ACCESS_KEY_REPEATED",
                                        "Line {0} repeats the access key {1}",
                                        i + 1,
                                        key)
                                .at("users"));
            }
        }
        if (keys.isEmpty()) {
            throw new InvalidValueException(
                    Text.of("ACCESS_KEYS_EMPTY", "The list has no access keys").at("users"));
        }
        return List.copyOf(keys);
    }

    /**
     * Validates a secret key.
     *
     * @throws IllegalArgumentException if it is invalid; the message describes the valid form and
     *     omits the key
     */
    public static void checkSecretKey(String key) {
        if (!SECRET_KEY.matcher(key).matches()) {
            throw new IllegalArgumentException(
                    "A secret key must have 8 to 100 printable ASCII characters, and no space at"
                            + " either end");
        }
    }
}
