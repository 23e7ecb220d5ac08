package io.waystation.management.auth;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.state.KeyValueCache;

import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Who can sign in, at any node of the cluster. After {@value #FAILURES_MAX} wrong passwords in a
 * row an account is locked for half a minute, and twice as long after each further one, up to a
 * quarter of an hour. Any thread.
 */
public final class Accounts {

    static final int FAILURES_MAX = 5;
    static final long FIRST_LOCK_MS = TimeUnit.SECONDS.toMillis(30);
    static final long LONGEST_LOCK_MS = TimeUnit.MINUTES.toMillis(15);

    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._@-]{0,62}");
    private static final String KEY = "account.";

    private final KeyValueCache store;
    private final Passwords passwords;
    private final InstantSource clock;

    /** Hashed when there is no such account, so that an answer does not tell by its time. */
    private final String nobodysHash;

    public Accounts(KeyValueCache store, Passwords passwords, InstantSource clock) {
        this.store = store;
        this.passwords = passwords;
        this.clock = clock;
        nobodysHash = passwords.decoyHash();
    }

    public boolean isEmpty() {
        return all(store.now()).isEmpty();
    }

    /** As this node knows it. */
    public Optional<Account> find(String name) {
        return find(store.now(), name);
    }

    private static Optional<Account> find(KeyValues in, String name) {
        return Optional.ofNullable(in.values().get(KEY + name)).map(text -> Account.of(name, text));
    }

    private static List<Account> all(KeyValues in) {
        return in.values().entrySet().stream()
                .filter(value -> value.getKey().startsWith(KEY))
                .map(value -> Account.of(value.getKey().substring(KEY.length()), value.getValue()))
                .toList();
    }

    /** Returns a shared value without the failed sign-ins that it holds if it is an account. */
    public static String withoutLockout(String key, String value) {
        return key.startsWith(KEY) ? Account.of(key, value).afterFailure(0, 0).text() : value;
    }

    /** Names are small letters, whatever was typed. */
    static String name(String typed) {
        String name = typed.strip().toLowerCase(Locale.ROOT);
        if (!NAME.matcher(name).matches()) {
            throw Rejection.USER_NAME.exception();
        }
        return name;
    }

    Account add(String typedName, Role role, String password) {
        return add(typedName, role, password, seen -> {});
    }

    /**
     * The first account of the whole cluster, an administrator.
     *
     * @throws ManagementException CONFLICT when there is one by now
     */
    public Account addFirst(String typedName, String password) {
        return add(
                typedName,
                Role.ADMINISTRATOR,
                password,
                seen -> {
                    if (!all(seen).isEmpty()) {
                        throw Rejection.ALREADY_SET_UP.exception();
                    }
                });
    }

    private Account add(
            String typedName, Role role, String password, Consumer<KeyValues> condition) {
        String name = name(typedName);
        String hash = passwords.hash(password);
        store.change(
                seen -> {
                    condition.accept(seen);
                    if (find(seen, name).isPresent()) {
                        throw Rejection.ALREADY_EXISTS.exception(name);
                    }
                    return put(new Account(name, role, hash, 0, 0, versionAfter(seen)));
                });
        return find(name).orElseThrow(() -> missing(name));
    }

    private static Map<String, String> put(Account account) {
        return Map.of(KEY + account.name(), account.text());
    }

    /** No other secrets ever had this one. */
    private static long versionAfter(KeyValues seen) {
        return seen.revision() + 1;
    }

    /**
     * The account, when that is its password.
     *
     * @throws ManagementException LOCKED or WRONG_SECRET
     */
    public Account signIn(String typedName, String password) {
        String name = typedName.strip().toLowerCase(Locale.ROOT);
        store.refreshIfPossible();
        Account account = find(name).orElse(null);
        if (account == null) {
            boolean unused = passwords.isRight(password, nobodysHash);
            throw wrong();
        }
        refuseLocked(account);
        if (!passwords.isRight(password, account.passwordHash())) {
            count(name, this::afterFailure);
            throw wrong();
        }
        // One who was right while the account was being locked is not let in.
        return count(
                name,
                now -> {
                    refuseLocked(now);
                    return now.afterFailure(0, 0);
                });
    }

    private static ManagementException wrong() {
        return new ManagementException(Reason.WRONG_SECRET, "Incorrect name or password");
    }

    private void refuseLocked(Account account) {
        long leftMs = account.lockedUntilMs() - clock.millis();
        if (leftMs > 0) {
            throw new ManagementException(
                    Reason.LOCKED,
                    "Too many wrong passwords: try again in " + (leftMs + 999) / 1000 + " seconds");
        }
    }

    /** Those who try side by side are counted, each of them, also while no voter leads. */
    private Account count(String name, UnaryOperator<Account> counted) {
        Account[] result = new Account[1];
        store.changeAtLeastHere(
                seen -> {
                    Account account = find(seen, name).orElseThrow(Accounts::wrong);
                    result[0] = counted.apply(account);
                    return result[0].equals(account) ? Map.of() : put(result[0]);
                });
        return result[0];
    }

    private Account afterFailure(Account account) {
        int failures = account.failures() + 1;
        return account.afterFailure(failures, lockedUntilMs(failures));
    }

    private long lockedUntilMs(int failures) {
        if (failures < FAILURES_MAX) {
            return 0;
        }
        int doubled = Math.min(failures - FAILURES_MAX, 10);
        return clock.millis() + Math.min(FIRST_LOCK_MS << doubled, LONGEST_LOCK_MS);
    }

    List<User> list() {
        long nowMs = clock.millis();
        return all(store.now()).stream()
                .map(
                        account ->
                                new User(
                                        account.name(),
                                        account.role(),
                                        account.lockedUntilMs() > nowMs))
                .toList();
    }

    /**
     * @throws ManagementException CONFLICT when it is not what was seen, INVALID for the last
     *     administrator
     */
    void changeRole(User shown, Role role) {
        store.change(
                seen -> {
                    Account account = existing(seen, shown.name());
                    if (account.role() != shown.role()) {
                        throw Rejection.MODIFIED.exception(account.role());
                    }
                    keepAnAdministrator(seen, account);
                    return put(
                            account.withSecrets(role, account.passwordHash(), versionAfter(seen)));
                });
    }

    /**
     * Whoever tries it with wrong passwords is locked out as at the sign-in.
     *
     * @return the account as it is now
     * @throws ManagementException WRONG_SECRET or LOCKED; INVALID when the new one cannot be;
     *     CONFLICT when another was faster
     */
    public Account changePassword(String name, String old, String password) {
        Account known = signIn(name, old);
        String hash = passwords.hash(password);
        store.change(
                seen -> {
                    Account account = existing(seen, name);
                    if (account.secretsVersion() != known.secretsVersion()) {
                        throw new ManagementException(
                                Reason.CONFLICT,
                                name + " was modified concurrently; reload and retry");
                    }
                    return put(account.withSecrets(account.role(), hash, versionAfter(seen)));
                });
        return find(name).orElseThrow(() -> missing(name));
    }

    void remove(String name) {
        store.change(
                seen -> {
                    keepAnAdministrator(seen, existing(seen, name));
                    return Map.of(KEY + name, "");
                });
    }

    private static Account existing(KeyValues seen, String name) {
        return find(seen, name).orElseThrow(() -> missing(name));
    }

    private static ManagementException missing(String name) {
        return new ManagementException(Reason.NOT_FOUND, "There is no user " + name);
    }

    private static void keepAnAdministrator(KeyValues seen, Account account) {
        boolean isLast =
                all(seen).stream()
                        .filter(other -> other.role() == Role.ADMINISTRATOR)
                        .allMatch(other -> other.name().equals(account.name()));
        if (account.role() == Role.ADMINISTRATOR && isLast) {
            throw Rejection.LAST_ADMINISTRATOR.exception();
        }
    }
}
