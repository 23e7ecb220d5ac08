package io.waystation.spi.access;

import java.util.regex.Pattern;

/** Validates the access keys and secret keys of client users. Stateless. */
public final class ClientKeys {

    private static final Pattern ACCESS_KEY = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,62}");
    private static final Pattern SECRET_KEY = Pattern.compile("[!-~]{8,100}");

    private ClientKeys() {}

    /**
     * Validates an access key.
     *
     * @throws IllegalArgumentException if it is invalid; the message describes the valid form
     */
    public static void checkAccessKey(String key) {
        if (!ACCESS_KEY.matcher(key).matches()) {
            throw new IllegalArgumentException(
                    "An access key must have 1 to 63 letters, digits, '.', '_', '@' and '-', and"
                            + " begin with a letter or digit");
        }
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
                    "A secret key must have 8 to 100 printable ASCII characters and no spaces");
        }
    }
}
