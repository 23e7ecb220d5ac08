package io.waystation.replication.masterslave;

import static io.waystation.replication.masterslave.ReplicaFixture.A;
import static io.waystation.replication.masterslave.ReplicaFixture.B;
import static io.waystation.replication.masterslave.ReplicaFixture.C;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_1;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_2;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_3;
import static io.waystation.replication.masterslave.ReplicaFixture.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.waystation.replication.masterslave.Message.Ack;
import io.waystation.replication.masterslave.Message.Append;
import io.waystation.replication.masterslave.Message.Follow;
import io.waystation.replication.masterslave.Message.Hello;
import io.waystation.replication.masterslave.Message.Probe;
import io.waystation.replication.masterslave.Message.Rebuild;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.replication.GroupOptions;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

/** Tests how a slave handles messages from its master. */
class SlaveTest {
    private final ReplicaFixture replica =
            new ReplicaFixture(
                    new SyncStrategy(), GroupOptions.DEFAULT, TERM_1, TERM_1, TERM_2, TERM_2);

    @Test
    void ignoresMessagesBeforeFirstDecision() {
        replica.receive(B, new Append(TERM_3, 0, 4, 4, List.of()));
        replica.advanceMs(1000);
        assertEquals(List.of(), replica.sent);
        assertEquals(List.of(), replica.drainEvents());
        assertEquals(4, replica.log.bounds().lastIndex());
    }

    @Test
    void findsDivergencePointAndQuarantinesTruncatedTail() {
        replica.decide(TERM_3, B, Set.of(B));
        assertEquals(new Hello(TERM_3, replica.session(), 1, 4, TERM_2), replica.sent.getLast());
        replica.receive(B, new Probe(TERM_3, replica.session(), 3, TERM_1));
        assertEquals(new Hello(TERM_3, replica.session(), 1, 2, TERM_1), replica.sent.getLast());
        assertEquals(4, replica.log.bounds().lastIndex());
        replica.receive(B, new Probe(TERM_3, replica.session(), 2, TERM_1));
        assertEquals(new Follow(TERM_3, replica.session(), 2, 2), replica.sent.getLast());
        assertEquals(2, replica.log.bounds().lastIndex());
        assertEquals(
                List.of("slave of b", "kept 3 of 0.0.2", "kept 4 of 0.0.2"), replica.drainEvents());
    }

    @Test
    void doesNotTruncateWhileQuarantineIsFull() {
        replica.hasRoomInQuarantine = false;
        replica.decide(TERM_3, B, Set.of(B));
        replica.receive(B, new Probe(TERM_3, replica.session(), 2, TERM_1));
        assertEquals(4, replica.log.bounds().lastIndex());
        replica.hasRoomInQuarantine = true;
        long before = replica.session();
        replica.advanceMs(1000);
        assertNotEquals(before, replica.session(), "a new session starts");
        replica.receive(B, new Probe(TERM_3, replica.session(), 2, TERM_1));
        assertEquals(2, replica.log.bounds().lastIndex());
    }

    @Test
    void capsMasterCommitIndexAtOwnLogEnd() {
        followMaster();
        append(4, 9, frame(5, TERM_3), frame(6, TERM_3));
        assertEquals(List.of("committed 6"), replica.drainEvents());
        assertEquals(new Ack(TERM_3, replica.session(), 6), replica.sent.getLast());
        append(6, 6);
        assertEquals(6, replica.log.bounds().lastIndex());
    }

    @Test
    void keepsItsSessionDuringASlowFsyncOfTheMaster() {
        followMaster();
        append(4, 4, frame(5, TERM_3));
        long before = replica.session();

        replica.advanceMs(9_000);
        assertEquals(before, replica.session());

        replica.advanceMs(2_000);
        assertNotEquals(before, replica.session());
    }

    @Test
    void startsNewSessionAfterGap() {
        followMaster();
        long before = replica.session();
        append(5, 9, frame(6, TERM_3));
        assertEquals(4, replica.log.bounds().lastIndex());
        assertNotEquals(before, replica.session());
        assertEquals(new Hello(TERM_3, replica.session(), 1, 4, TERM_2), replica.sent.getLast());
    }

    @Test
    void ignoresAppendsFromOtherTermSessionOrNode() {
        followMaster();
        long session = replica.session();
        replica.receive(B, new Append(TERM_2, session, 4, 9, List.of(frame(5, TERM_2))));
        replica.receive(B, new Append(TERM_3, session + 1, 4, 9, List.of(frame(5, TERM_3))));
        replica.receive(C, new Append(TERM_3, session, 4, 9, List.of(frame(5, TERM_3))));
        assertEquals(4, replica.log.bounds().lastIndex());
        assertEquals(List.of(), replica.drainEvents());
    }

    @Test
    void ignoresAppendsFromDeposedMaster() {
        followMaster();
        replica.decide(TERM_3.next(), C, Set.of(A, C));
        append(4, 9, frame(5, TERM_3));
        assertEquals(4, replica.log.bounds().lastIndex());
        assertEquals(List.of("slave of c"), replica.drainEvents());
    }

    @Test
    void startsNewSessionWhenMasterDisconnects() {
        followMaster();
        long before = replica.session();
        replica.replica.disconnected(C);
        assertEquals(before, replica.session());
        replica.replica.disconnected(B);
        assertNotEquals(before, replica.session());
    }

    @Test
    void sendsNothingAfterClose() {
        followMaster();
        replica.replica.close();
        assertEquals(List.of("leaves"), replica.drainEvents());
        int sent = replica.sent.size();
        append(4, 9, frame(5, TERM_3));
        replica.advanceMs(2000);
        assertEquals(sent, replica.sent.size());
        assertEquals(List.of(), replica.drainEvents());
    }

    @Test
    void reportsRebuildRequestOfCurrentMasterAndRetries() {
        replica.decide(TERM_3, B, Set.of(B));
        replica.drainEvents();
        replica.receive(B, new Rebuild(TERM_3, replica.session() + 1));
        replica.receive(C, new Rebuild(TERM_3, replica.session()));
        assertEquals(List.of(), replica.drainEvents());
        replica.receive(B, new Rebuild(TERM_3, replica.session()));
        assertEquals(List.of("to be rebuilt from b"), replica.drainEvents());
        long before = replica.session();
        replica.advanceMs(1000);
        assertNotEquals(before, replica.session(), "the slave retries");
        assertEquals(4, replica.log.bounds().lastIndex(), "nothing is truncated");
    }

    private void followMaster() {
        replica.decide(TERM_3, B, Set.of(A, B));
        replica.receive(B, new Probe(TERM_3, replica.session(), 4, TERM_2));
        replica.drainEvents();
    }

    private void append(long previous, long committed, LogFrame... frames) {
        replica.receive(
                B, new Append(TERM_3, replica.session(), previous, committed, List.of(frames)));
    }
}
