package io.waystation.management.auth;

import io.waystation.management.Role;

/**
 * The stored form of a user account.
 *
 * @param passwordHash the hash in the format of {@link Passwords}
 * @param failures the number of failed sign-ins since the last successful one
 * @param lockedUntilMs the time until which every password is rejected; 0 if the account is not
 *     locked
 * @param secretsVersion the version of the credentials. It changes when the role or password
 *     changes, or when the account is deleted and re-created. A session that was opened with
 *     another version is invalid
 */
public record Account(
        String name,
        Role role,
        String passwordHash,
        int failures,
        long lockedUntilMs,
        long secretsVersion) {

    private static final String SEPARATOR = " ";

    /** Parses an account from the format of {@link #text}. */
    static Account of(String name, String text) {
        String[] parts = text.split(SEPARATOR, -1);
        return new Account(
                name,
                Role.valueOf(parts[0]),
                parts[1],
                Integer.parseInt(parts[2]),
                Long.parseLong(parts[3]),
                Long.parseLong(parts[4]));
    }

    /** Returns the stored representation, which contains every field except the name. */
    String text() {
        return String.join(
                SEPARATOR,
                role.name(),
                passwordHash,
                Integer.toString(failures),
                Long.toString(lockedUntilMs),
                Long.toString(secretsVersion));
    }

    /**
     * Identifies this account's current credentials. The version alone is not enough, because an
     * account of the same name from the other site or from a backup can have the same version.
     */
    String credentials() {
        return secretsVersion + "/" + passwordHash;
    }

    Account afterFailure(int newFailures, long newLockedUntilMs) {
        return new Account(name, role, passwordHash, newFailures, newLockedUntilMs, secretsVersion);
    }

    Account withSecrets(Role newRole, String newHash, long newVersion) {
        return new Account(name, newRole, newHash, failures, lockedUntilMs, newVersion);
    }
}
