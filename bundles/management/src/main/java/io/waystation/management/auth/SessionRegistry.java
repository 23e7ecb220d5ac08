package io.waystation.management.auth;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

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
 * Who is signed in. A session that is not used for half an hour is over, and there are at most
 * {@value #SESSIONS_MAX}: the one unused for longest ends first. Any thread.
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

    /** Of the node's own user. */
    public Session beginLocal(String from) {
        return begin(id -> Session.local(id, from, clock.millis()));
    }

    private synchronized Session begin(Function<String, Session> made) {
        removeThoseThatAreOver();
        if (sessions.size() >= SESSIONS_MAX) {
            sessions.values().stream()
                    .min(Comparator.comparingLong(Session::usedMs))
                    .ifPresent(this::end);
        }
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        Session session = made.apply(HexFormat.of().formatHex(id));
        sessions.put(session.id(), session);
        return session;
    }

    /**
     * Notes that it is used now.
     *
     * @throws ManagementException NOT_SIGNED_IN when it is over
     */
    public void use(Session session) {
        check(session);
        session.use(clock.millis());
    }

    /**
     * @throws ManagementException NOT_SIGNED_IN when it is over
     */
    void check(Session session) {
        if (isOver(session)) {
            throw new ManagementException(
                    Reason.NOT_SIGNED_IN, "The session has ended; sign in again");
        }
    }

    private boolean isOver(Session session) {
        return session.isEnded() || clock.millis() - session.usedMs() > IDLE_MS_MAX;
    }

    /** In the order in which they began. */
    synchronized List<Session> list() {
        removeThoseThatAreOver();
        return List.copyOf(sessions.values());
    }

    /**
     * @throws ManagementException NOT_FOUND when there is none of that id (any more)
     */
    synchronized Session find(String id) {
        removeThoseThatAreOver();
        Session session = sessions.get(id);
        if (session == null) {
            throw new ManagementException(Reason.NOT_FOUND, "That session has already ended");
        }
        return session;
    }

    public synchronized void end(Session session) {
        session.end();
        sessions.remove(session.id());
    }

    private void removeThoseThatAreOver() {
        sessions.values().removeIf(this::isOver);
    }
}
