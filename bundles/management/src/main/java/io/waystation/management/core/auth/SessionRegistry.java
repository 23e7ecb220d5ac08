package io.waystation.management.core.auth;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;

import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Tracks the active sessions. A session expires after 30 idle minutes. If there are more than
 * {@value #SESSIONS_MAX} sessions, the least recently used one is evicted. Thread-safe.
 */
public final class SessionRegistry {

    static final int SESSIONS_MAX = 2_000;
    static final long IDLE_MS_MAX = TimeUnit.MINUTES.toMillis(30);

    private static final int ID_BYTES = 8;

    private final InstantSource clock;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, Session> sessions = new LinkedHashMap<>();

    public SessionRegistry(InstantSource clock) {
        this.clock = clock;
    }

    public Session begin(Account account, String from) {
        return begin(id -> new Session(id, account, from, clock.millis()));
    }

    /** Starts a session for an identity provider's user. */
    public Session begin(ExternalSignIn signIn, String from) {
        Session.External external =
                new Session.External(
                        signIn.identity(),
                        new Revalidation(signIn, clock, Thread::startVirtualThread));
        return begin(id -> new Session(id, external, from, clock.millis()));
    }

    /** Starts a session for the node's operating-system user. */
    public Session beginLocal(String from) {
        return begin(id -> Session.local(id, from, clock.millis()));
    }

    private synchronized Session begin(Function<String, Session> factory) {
        removeExpired();
        if (sessions.size() >= SESSIONS_MAX) {
            sessions.values().stream()
                    .min(Comparator.comparingLong(Session::usedMs))
                    .ifPresent(this::end);
        }
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        Session session = factory.apply(HexFormat.of().formatHex(id));
        sessions.put(session.id(), session);
        return session;
    }

    /**
     * Resets the session's idle time.
     *
     * @throws ManagementException NOT_SIGNED_IN if the session has ended or expired
     */
    public void use(Session session) {
        check(session);
        session.use(clock.millis());
    }

    /**
     * Checks that the session is active, without resetting its idle time.
     *
     * @throws ManagementException NOT_SIGNED_IN if the session has ended or expired
     */
    void check(Session session) {
        if (isExpired(session)) {
            throw Rejection.SESSION_ENDED.exception();
        }
    }

    private boolean isExpired(Session session) {
        return session.isEnded() || clock.millis() - session.usedMs() > IDLE_MS_MAX;
    }

    /** Returns the active sessions, oldest first. */
    synchronized List<Session> list() {
        removeExpired();
        return List.copyOf(sessions.values());
    }

    /**
     * Returns the session with the given id.
     *
     * @throws ManagementException NOT_FOUND if no active session has that id
     */
    synchronized Session find(String id) {
        removeExpired();
        Session session = sessions.get(id);
        if (session == null) {
            throw Reason.NOT_FOUND.because("NO_SESSION", "That session has already ended");
        }
        return session;
    }

    public void end(Session session) {
        boolean _ = endIfActive(session);
    }

    /** Ends a session, and returns false if another thread has already done so. */
    synchronized boolean endIfActive(Session session) {
        session.end();
        return sessions.remove(session.id()) != null;
    }

    private void removeExpired() {
        sessions.values().removeIf(this::isExpired);
    }
}
