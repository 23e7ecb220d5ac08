package io.waystation.jms.session;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Knows which threads receive or acknowledge messages in one open session. Such a thread may be
 * forwarding them, through any connection, so its sends must be stored before it continues.
 */
final class ReceivingThreads {
    /** Holds only classes of the JDK, so that it keeps no class loader after an undeploy. */
    private static final ThreadLocal<Set<AtomicBoolean>> SESSIONS = new ThreadLocal<>();

    private final AtomicBoolean isOpen = new AtomicBoolean(true);

    /** Adds the current thread, and returns whether it is new to this session. */
    boolean addCurrent() {
        Set<AtomicBoolean> sessions = SESSIONS.get();
        if (sessions == null) {
            sessions = new HashSet<>();
            SESSIONS.set(sessions);
        }
        boolean isNew = sessions.add(isOpen);
        if (isNew) {
            sessions.removeIf(session -> !session.get());
        }
        return isNew;
    }

    void close() {
        isOpen.set(false);
    }

    /** Returns whether the current thread receives in any open session. */
    static boolean includeCurrent() {
        Set<AtomicBoolean> sessions = SESSIONS.get();
        return sessions != null && sessions.stream().anyMatch(AtomicBoolean::get);
    }
}
