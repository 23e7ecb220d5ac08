package io.waystation.management.core.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

final class SessionRegistryTest {
    private static final Account ADA = new Account("ada", Grant.of(Role.VIEWER), "hash", 0, 0, 1);

    private final AtomicLong nowMs = new AtomicLong(1_000_000);
    private final SessionRegistry sessions =
            new SessionRegistry(() -> Instant.ofEpochMilli(nowMs.get()));

    @Test
    void idleSessionExpires() {
        Session used = sessions.begin(ADA, "127.0.0.1");
        Session idle = sessions.begin(ADA, "127.0.0.1");
        nowMs.addAndGet(SessionRegistry.IDLE_MS_MAX);
        sessions.use(used);
        nowMs.incrementAndGet();
        sessions.use(used);
        assertRejected(Reason.NOT_SIGNED_IN, () -> sessions.use(idle));
        assertEquals(List.of(used), sessions.list());
    }

    @Test
    void endedSessionIsRejected() {
        Session session = sessions.begin(ADA, "127.0.0.1");
        sessions.end(sessions.find(session.id()));
        assertRejected(Reason.NOT_SIGNED_IN, () -> sessions.use(session));
        assertRejected(Reason.NOT_FOUND, () -> sessions.find(session.id()));
    }

    @Test
    void evictsLeastRecentlyUsedSessionAtLimit() {
        Session first = sessions.begin(ADA, "127.0.0.1");
        nowMs.incrementAndGet();
        Session second = sessions.begin(ADA, "127.0.0.1");
        nowMs.incrementAndGet();
        sessions.use(first);
        for (int i = 2; i < SessionRegistry.SESSIONS_MAX + 1; i++) {
            Session _ = sessions.begin(ADA, "127.0.0.1");
        }
        sessions.check(first);
        assertRejected(Reason.NOT_SIGNED_IN, () -> sessions.check(second));
        assertEquals(SessionRegistry.SESSIONS_MAX, sessions.list().size());
    }

    private static void assertRejected(Reason reason, Runnable work) {
        assertEquals(reason, assertThrows(ManagementException.class, work::run).reason());
    }
}
