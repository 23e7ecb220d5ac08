package io.waystation.replication.masterslave;

import static io.waystation.replication.masterslave.ReplicaFixture.A;
import static io.waystation.replication.masterslave.ReplicaFixture.B;
import static io.waystation.replication.masterslave.ReplicaFixture.GROUP;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_1;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_2;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_3;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.replication.masterslave.Message.Probe;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.Reach;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.ReplicationStrategy;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;

/**
 * Tests the conditions under which a replica may assume that a truncated log tail contains no
 * acknowledged messages. The election must be provably lossless, and the tail must be from the
 * previous term.
 */
class SuccessionTest {
    private static final GroupDecision BEFORE = decision(1, TERM_2, "sync", A, B);
    private static final GroupDecision ELECTED = decision(2, TERM_3, "sync", A, B);

    @Test
    void onlyAVerifiedInSyncReplicaSucceedsWithoutLoss() {
        assertTrue(isLossless(true, BEFORE, ELECTED));
        assertFalse(isLossless(false, BEFORE, ELECTED), "the disk may be an older copy");
        assertFalse(isLossless(true, ELECTED), "it has not seen the previous term");
        assertFalse(isLossless(true, decision(1, TERM_2, "sync", B), ELECTED), "out of sync");
        assertFalse(isLossless(true, BEFORE, decision(2, Term.of(0, 1, 3), "sync", A)), "unclean");
        assertFalse(isLossless(true, BEFORE, decision(2, TERM_2.skip(0), "sync", A)), "skipped");
    }

    @Test
    void aTermThatMayHaveBeenAsyncProvesNothing() {
        assertFalse(isLossless(true, BEFORE, decision(2, TERM_3, "async", A, B)));
        assertFalse(isLossless(true, decision(0, TERM_2, "async", A, B), BEFORE, ELECTED));
        assertFalse(isLossless(true, BEFORE, decision(4, TERM_3, "sync", A, B)), "missed two");
    }

    @Test
    void theProofCoversOnlyATailOfThePreviousTerm() {
        assertTrue(isUnacknowledged(new SyncStrategy(), true, TERM_2, TERM_2));
        assertFalse(isUnacknowledged(new SyncStrategy(), false, TERM_2, TERM_2));
        assertFalse(isUnacknowledged(new SyncStrategy(), true, TERM_1, TERM_2));
        assertFalse(isUnacknowledged(new SyncStrategy(), true, TERM_1, TERM_1));
        assertFalse(isUnacknowledged(new AsyncStrategy(), true, TERM_2, TERM_2));
    }

    private static boolean isUnacknowledged(
            ReplicationStrategy strategy, boolean isLossless, Term first, Term last) {
        ReplicaFixture slave =
                new ReplicaFixture(strategy, GroupOptions.DEFAULT, TERM_1, first, last);
        slave.decide(TERM_3, B, Set.of(B));
        slave.receive(B, new Probe(TERM_3, slave.session(), 1, TERM_1, isLossless));
        assertTrue(slave.events.contains("kept 3 of " + last), "the tail is kept in any case");
        return slave.events.contains("never acknowledged");
    }

    private static boolean isLossless(boolean isVerified, GroupDecision... decisions) {
        LosslessElectionTracker succession = new LosslessElectionTracker(A, AckMode.ALL_IN_SYNC);
        for (GroupDecision decision : decisions) {
            succession.onDecision(decision, isVerified);
        }
        return succession.isLossless(decisions[decisions.length - 1].term());
    }

    private static GroupDecision decision(
            long version, Term term, String strategy, NodeId... inSync) {
        return new GroupDecision(
                GROUP,
                version,
                term,
                inSync[0],
                Set.of(inSync),
                Map.of(A, 1L, B, 2L),
                Map.of(GroupOptions.STRATEGY, strategy),
                Era.FIRST,
                Reach.ANY);
    }
}
