package io.waystation.management.core.auth;

import io.waystation.controller.DocumentType;
import io.waystation.management.Role;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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
        Grant grant,
        String passwordHash,
        int failures,
        long lockedUntilMs,
        long secretsVersion) {

    static final String KEY = DocumentType.ACCOUNT.key();

    /** The prefix of accounts with limited roles. */
    static final String LIMITED_KEY = DocumentType.LIMITED_ACCOUNT.key();

    private static final String SEPARATOR = " ";

    /** Parses an account from the format of {@link #text}. */
    static Account of(String name, String text) {
        String[] parts = text.split(SEPARATOR, -1);
        return new Account(
                name,
                Grant.parse(parts[0]),
                parts[1],
                Integer.parseInt(parts[2]),
                Long.parseLong(parts[3]),
                Long.parseLong(parts[4]));
    }

    static boolean isKey(String key) {
        return key.startsWith(KEY) || key.startsWith(LIMITED_KEY);
    }

    /**
     * Finds an account. If a site of an earlier release has added a namesake, the limited one
     * counts.
     */
    static Optional<Account> find(Map<String, String> documents, String name) {
        return Optional.ofNullable(
                        documents.getOrDefault(LIMITED_KEY + name, documents.get(KEY + name)))
                .map(text -> of(name, text));
    }

    /** Returns the accounts, sorted by name. */
    static Stream<Account> all(Map<String, String> documents) {
        return documents.keySet().stream()
                .filter(Account::isKey)
                .map(key -> key.substring(key.indexOf('.') + 1))
                .distinct()
                .sorted()
                .flatMap(name -> find(documents, name).stream());
    }

    String key() {
        return (grant.isBuiltIn() ? KEY : LIMITED_KEY) + name;
    }

    boolean isAdministrator() {
        return grant.role() == Role.ADMINISTRATOR;
    }

    /** Returns the stored representation, which contains every field except the name. */
    String text() {
        return String.join(
                SEPARATOR,
                grant.toString(),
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
        return new Account(
                name, grant, passwordHash, newFailures, newLockedUntilMs, secretsVersion);
    }

    Account withSecrets(Grant newGrant, String newHash, long newVersion) {
        return new Account(name, newGrant, newHash, failures, lockedUntilMs, newVersion);
    }
}
