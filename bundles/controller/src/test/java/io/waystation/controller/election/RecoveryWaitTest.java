package io.waystation.controller.election;

import static io.waystation.controller.GroupFixture.A;
import static io.waystation.controller.GroupFixture.B;
import static io.waystation.controller.GroupFixture.C;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.GroupFixture;
import io.waystation.controller.Verdict;
import io.waystation.controller.election.ElectionPlanner.Observation;
import io.waystation.controller.election.ElectionPlanner.Step;
import io.waystation.controller.election.ElectionPlanner.Submit;
import io.waystation.controller.election.ElectionPlanner.SubmitLater;
import io.waystation.controller.election.ElectionPlanner.Wait;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.LogEnd;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Tests elections among restarted replicas. The nodes a, b and c are also the voters. */
class RecoveryWaitTest {
    private static final long WAIT_NS = 1_000;
    private static final long WALL_MS = 1_800_000_000_000L;
    private static final Term TERM = Term.of(0, 0, 1);

    private final GroupFixture group = GroupFixture.running();
    private final RecoveryWait wait = new RecoveryWait(WAIT_NS, () -> WALL_MS);
    private final Map<NodeId, LogEnd> ends = new HashMap<>();
    private final Map<NodeId, Long> unverified = new HashMap<>();
    private final Set<NodeId> unavailable = new HashSet<>();
    private Set<NodeId> voters = Set.of(A, B);

    @Test
    void waitsForTheWholeSetAndElectsTheLongestLog() {
        restart(A, 10, 0);
        restart(B, 10, 0);
        assertEquals(new Wait(), next(WAIT_NS - 1));

        restart(C, 20, WAIT_NS - 1);

        assertEquals(C, elect(WAIT_NS - 1));
        assertEquals(TERM.next(), group.group().term());
    }

    @Test
    void doesNotWaitWhileAVerifiedReplicaIsReachable() {
        restart(A, 10, 0);
        ends.put(B, end(20));

        assertEquals(B, elect(0));
        assertFalse(group.group().term().hasSkippedSince(TERM));
    }

    @Test
    void verifiedReplicaOutsideInSyncSetDoesNotEndWait() {
        group.alterInSync(A, Set.of(A, C));
        restart(A, 10, 0);
        ends.put(B, end(5));

        assertEquals(new Wait(), next(0));
    }

    @Test
    void electsWithoutAMissingReplicaAfterTheWaitAndSkipsTerms() {
        restart(A, 10, 0);
        restart(B, 20, 500);
        assertEquals(new Wait(), next(500 + WAIT_NS - 1));

        assertEquals(B, elect(500 + WAIT_NS));
        assertTrue(group.group().term().hasSkippedSince(TERM));
    }

    @Test
    void skipsBeyondAnEarlierSkipThatWasForgotten() {
        Term forgotten = TERM.skip(WALL_MS - 30_000).next();
        restart(A, 10, 0);
        restart(B, 10, 0);

        elect(WAIT_NS);

        assertTrue(group.group().term().hasSkippedSince(forgotten));
    }

    @Test
    void electsSoleInSyncReplicaWithoutWaiting() {
        group.alterInSync(A, Set.of(A));
        restart(A, 10, 0);
        restart(B, 5, 0);

        assertEquals(A, elect(0));
        assertTrue(group.group().term().hasSkippedSince(TERM), "c may know later terms");
    }

    @Test
    void voterWhoseReplicaIsStillOpeningDoesNotCountForQuorum() {
        restart(A, 10, 0);
        assertEquals(new Wait(), next(0));
        assertEquals(new Wait(), next(RecoveryWait.OPENING_FACTOR * WAIT_NS - 1));

        assertEquals(A, elect(RecoveryWait.OPENING_FACTOR * WAIT_NS));
    }

    @Test
    void votersWithoutReplicaCountForQuorum() {
        voters = Set.of(A, new NodeId("arbiter"));
        restart(A, 10, 0);

        assertEquals(A, elect(WAIT_NS));
    }

    @Test
    void doesNotWaitForReplicaThatCannotOpen() {
        restart(A, 10, 0);
        unavailable.addAll(Set.of(B, C));

        assertEquals(A, elect(0));
    }

    @Test
    void anOlderDiskDoesNotWinAgainstADrainedNode() {
        group.alterInSync(A, Set.of(A, B));
        group.drain(B);
        restart(A, 10, 0);
        restart(B, 20, 0);

        group.apply(assertInstanceOf(SubmitLater.class, next(0)).command());

        assertEquals(B, group.group().master());
    }

    private void restart(NodeId node, long lastIndex, long nowNs) {
        group.end(node, TERM, lastIndex);
        group.start(node);
        ends.put(node, end(lastIndex));
        unverified.put(node, nowNs);
    }

    private Step next(long nowNs) {
        return wait.next(
                new ElectionPlanner(3),
                group.group(),
                new Observation(voters, voters, ends),
                new RecoveryWait.Reports(unverified, unavailable),
                nowNs);
    }

    private NodeId elect(long nowNs) {
        Submit submit = assertInstanceOf(Submit.class, next(nowNs));
        assertEquals(Verdict.CONFIRMED, group.apply(submit.command()));
        return Objects.requireNonNull(group.group().master());
    }

    private static LogEnd end(long index) {
        return new LogEnd(index, TERM, index * 100);
    }
}
