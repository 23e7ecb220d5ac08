package io.waystation.management.auth;

import io.waystation.management.Role;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** The session of an authenticated user. Thread-safe. */
public final class Session {

    /**
     * The user name recorded for the node's operating-system user. It is not a valid account name,
     * so it cannot collide with an account.
     */
    public static final String LOCAL_USER = "(local)";

    private static final long LOCAL_VERSION = -1;
    private static final long DELEGATED_VERSION = -2;

    private final String id;
    private final String who;
    private final String from;
    private final long sinceMs;
    private final @Nullable Role tokenRole;
    private volatile long secretsVersion;
    private volatile long usedMs;
    private volatile boolean ended;

    /**
     * Creates the session of an account.
     *
     * @param from the address from which the user signed in
     */
    Session(String id, Account account, String from, long nowMs) {
        this(id, account.name(), account.secretsVersion(), from, nowMs, null);
    }

    private Session(
            String id,
            String who,
            long secretsVersion,
            String from,
            long nowMs,
            @Nullable Role tokenRole) {
        this.tokenRole = tokenRole;
        this.id = id;
        this.who = who;
        this.from = from;
        sinceMs = nowMs;
        usedMs = nowMs;
        this.secretsVersion = secretsVersion;
    }

    /**
     * Creates a session for a caller that has authenticated as the node's operating-system user.
     */
    static Session local(String id, String from, long nowMs) {
        return new Session(id, LOCAL_USER, LOCAL_VERSION, from, nowMs, null);
    }

    /**
     * Creates a session for one request with an API token. Its user name cannot collide with an
     * account, because account names contain no colon.
     */
    public static Session ofToken(ApiToken token, String from, long nowMs) {
        return new Session("", "token:" + token.name(), 0, from, nowMs, token.role());
    }

    /** Creates a session for one request that another node has authenticated. */
    public static Session delegated(String who, Role role, String from, long nowMs) {
        return new Session("", who, DELEGATED_VERSION, from, nowMs, role);
    }

    /** Returns the role of a delegated or API token session, or empty for other sessions. */
    Optional<Role> tokenRole() {
        return Optional.ofNullable(tokenRole);
    }

    boolean isLocal() {
        return secretsVersion == LOCAL_VERSION;
    }

    /**
     * Returns the session's public id, which is not the secret that the browser or script presents.
     */
    String id() {
        return id;
    }

    public String who() {
        return who;
    }

    public String from() {
        return from;
    }

    long sinceMs() {
        return sinceMs;
    }

    long usedMs() {
        return usedMs;
    }

    void use(long nowMs) {
        usedMs = nowMs;
    }

    /**
     * Returns the version that the account's credentials had at sign-in. The session becomes
     * invalid when that version changes.
     */
    long secretsVersion() {
        return secretsVersion;
    }

    /** Keeps this session valid after its user has changed their own password. */
    public void renew(Account account) {
        secretsVersion = account.secretsVersion();
    }

    void end() {
        ended = true;
    }

    public boolean isEnded() {
        return ended;
    }
}
