package io.waystation.management.auth;

import io.waystation.management.Role;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** Somebody who has signed in. Any thread. */
public final class Session {

    /** Stands for the node's own user: no account has this name, nor this version. */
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
     * @param from the address from which they came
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

    /** Of whoever has shown to be the node's own user. */
    static Session local(String id, String from, long nowMs) {
        return new Session(id, LOCAL_USER, LOCAL_VERSION, from, nowMs, null);
    }

    /** Lasts for one request. No account's name contains a colon. */
    public static Session ofToken(ApiToken token, String from, long nowMs) {
        return new Session("", "token:" + token.name(), 0, from, nowMs, token.role());
    }

    /** Lasts for one request that another node has authenticated. */
    public static Session delegated(String who, Role role, String from, long nowMs) {
        return new Session("", who, DELEGATED_VERSION, from, nowMs, role);
    }

    /** Empty unless the session is delegated or that of an API token. */
    Optional<Role> tokenRole() {
        return Optional.ofNullable(tokenRole);
    }

    boolean isLocal() {
        return secretsVersion == LOCAL_VERSION;
    }

    /** Not the secret by which the browser or the script is known. */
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

    /** Of the account when it signed in: when that has changed, the session is over. */
    long secretsVersion() {
        return secretsVersion;
    }

    /** Goes on after its account's secrets were changed by itself. */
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
