package io.waystation.management.auth;

import io.waystation.management.Role;

/**
 * Somebody who can sign in, as it is kept.
 *
 * @param passwordHash as {@link Passwords} writes it
 * @param failures wrong passwords since the last right one
 * @param lockedUntilMs until then every password is refused; 0: it is not locked
 * @param secretsVersion another one with each change of role or password, and for another user of
 *     the same name; a session of another one is over
 */
public record Account(
        String name,
        Role role,
        String passwordHash,
        int failures,
        long lockedUntilMs,
        long secretsVersion) {

    private static final String BETWEEN = " ";

    /** From its {@link #text}. */
    static Account of(String name, String text) {
        String[] parts = text.split(BETWEEN, -1);
        return new Account(
                name,
                Role.valueOf(parts[0]),
                parts[1],
                Integer.parseInt(parts[2]),
                Long.parseLong(parts[3]),
                Long.parseLong(parts[4]));
    }

    /** All but the name. */
    String text() {
        return String.join(
                BETWEEN,
                role.name(),
                passwordHash,
                Integer.toString(failures),
                Long.toString(lockedUntilMs),
                Long.toString(secretsVersion));
    }

    Account afterFailure(int newFailures, long newLockedUntilMs) {
        return new Account(name, role, passwordHash, newFailures, newLockedUntilMs, secretsVersion);
    }

    Account withSecrets(Role newRole, String newHash, long newVersion) {
        return new Account(name, newRole, newHash, failures, lockedUntilMs, newVersion);
    }
}
