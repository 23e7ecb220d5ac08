package io.waystation.internal.call;

/** Validates the components of requests, so that a group's executor never fails on them. */
final class Checks {
    private static final int USER_CHARS_MAX = 256;

    private Checks() {}

    static void require(boolean isValid, String rule) {
        if (!isValid) {
            throw new IllegalArgumentException(rule);
        }
    }

    /** Checks the name of the user for whom a change is made, which the log stores. */
    static void user(String user) {
        require(
                user.length() <= USER_CHARS_MAX && user.chars().noneMatch(Character::isISOControl),
                "the user must be one line of at most " + USER_CHARS_MAX + " characters");
    }
}
