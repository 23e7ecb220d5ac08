package io.waystation.replication.masterslave;

import static io.waystation.replication.masterslave.ReplicaFixture.A;
import static io.waystation.replication.masterslave.ReplicaFixture.B;
import static io.waystation.replication.masterslave.ReplicaFixture.C;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_1;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.replication.GroupOptions;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

/** Tests a failover from b to a, long after the other slave, c, has restarted. */
final class ReconnectedSlaveTest {
    private final ReplicaFixture master =
            new ReplicaFixture(new SyncStrategy(), GroupOptions.DEFAULT, TERM_1);

    @BeforeEach
    void failOver() {
        master.decide(TERM_1, B, Set.of(A, B, C));
        master.replica.disconnected(C);
        master.advanceMs(10_000);
        master.unreachable.add(B);
        master.replica.disconnected(B);

        master.decide(TERM_2, A, Set.of(A, B, C));

        assertEquals(List.of("asks for [a, c]"), requests());
        master.decide(TERM_2, A, Set.of(A, C));
    }

    @Test
    void staysInSyncIfItFollows() {
        master.follow(C, TERM_2);
        master.advanceMs(600);

        assertTrue(master.events.contains("master " + TERM_2));
        assertEquals(List.of(), requests());
    }

    @Test
    void isRemovedIfItDoesNotRespond() {
        master.advanceMs(400);
        assertEquals(List.of(), requests());

        master.advanceMs(200);
        assertEquals(List.of("asks for [a]"), requests());
    }

    @Test
    void isRemovedAtOnceIfItDisconnectsAgain() {
        master.replica.disconnected(C);

        assertEquals(List.of("asks for [a]"), requests());
    }

    private List<String> requests() {
        return master.drainEvents().stream()
                .filter(event -> event.startsWith("asks"))
                .distinct()
                .toList();
    }
}
