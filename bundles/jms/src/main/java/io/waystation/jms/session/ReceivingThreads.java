package io.waystation.jms.session;

import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Knows which threads may be forwarding the messages of one open session, through any connection,
 * so that their sends must be stored before they continue. Those are the threads that receive or
 * acknowledge in it. Once it has received a persistent message they are all threads, because the
 * application may hand that message to any of them.
 */
final class ReceivingThreads {
    /** Holds only classes of the JDK, so that it keeps no class loader after an undeploy. */
    private static final ThreadLocal<Set<AtomicBoolean>> SESSIONS = new ThreadLocal<>();

    private static final Set<ReceivingThreads> WITH_PERSISTENT = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isOpen = new AtomicBoolean(true);

    /** Adds the threads that may forward a delivery which the current thread receives. */
    void add(JmsFields delivery) {
        addCurrent();
        if (!WITH_PERSISTENT.contains(this) && isPersistent(delivery)) {
            addAll();
        }
    }

    private static boolean isPersistent(JmsFields delivery) {
        return !Boolean.TRUE.equals(
                JmsFields.peek(delivery.get(JmsField.MESSAGE), JmsField.NON_PERSISTENT));
    }

    private synchronized void addAll() {
        if (isOpen.get()) {
            WITH_PERSISTENT.add(this);
        }
    }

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

    synchronized void close() {
        isOpen.set(false);
        WITH_PERSISTENT.remove(this);
    }

    /** Returns whether the current thread may forward the messages of any open session. */
    static boolean includeCurrent() {
        Set<AtomicBoolean> sessions = SESSIONS.get();
        if (sessions != null && !sessions.isEmpty()) {
            sessions.removeIf(session -> !session.get());
        }
        return !WITH_PERSISTENT.isEmpty() || (sessions != null && !sessions.isEmpty());
    }
}
