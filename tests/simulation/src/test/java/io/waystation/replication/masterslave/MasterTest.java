package io.waystation.replication.masterslave;

import static io.waystation.replication.masterslave.ReplicaFixture.A;
import static io.waystation.replication.masterslave.ReplicaFixture.B;
import static io.waystation.replication.masterslave.ReplicaFixture.C;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_1;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_2;
import static io.waystation.replication.masterslave.ReplicaFixture.TERM_3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.replication.masterslave.Message.Ack;
import io.waystation.replication.masterslave.Message.Follow;
import io.waystation.replication.masterslave.Message.Hello;
import io.waystation.replication.masterslave.Message.Probe;
import io.waystation.replication.masterslave.Message.Rebuild;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.mastership.Reach;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;
import io.waystation.spi.replication.ReplicationStrategy;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests how a master handles messages from its slaves and decisions of the controller. */
class MasterTest {
    private static final Map<String, String> SYNC = Map.of("strategy", "sync");
    private static final Map<String, String> ASYNC = Map.of("strategy", "async");
    private static final GroupOptions DEGRADE = new GroupOptions(2, BelowMinimum.DEGRADE, 1000);

    @Test
    void becomesMasterOnceAllInSyncReplicasHaveItsLog() {
        ReplicaFixture master = master(new SyncStrategy(), GroupOptions.DEFAULT);
        master.decide(TERM_3, A, Set.of(A, B, C));
        assertEquals(3, master.log.bounds().lastIndex());
        assertEquals(TERM_3, master.log.bounds().lastTerm());
        master.follow(B, TERM_3);
        assertEquals(List.of(), master.drainEvents());
        assertRefusesWrites(master);
        master.follow(C, TERM_3);
        assertEquals(List.of("committed 3", "master 0.0.3"), master.drainEvents());
    }

    @Test
    void afterAnUncleanElectionKeepsOnlyATailOfThePreviousMaster() {
        assertFalse(quarantinesTailOfTerm1(Term.of(0, 1, 2)));
        assertTrue(quarantinesTailOfTerm1(Term.of(0, 1, 3)));
        assertTrue(
                quarantinesTailOfTerm1(Term.of(0, 3, 2)),
                "a change of strategy restarts term numbers");
    }

    private static boolean quarantinesTailOfTerm1(Term elected) {
        ReplicaFixture master = new ReplicaFixture(new SyncStrategy(), DEGRADE, TERM_1);
        master.positionLimit = new Reach(1L << 36, 1L << 37);
        master.decide(elected, A, Set.of(A));
        return master.drainEvents().contains("kept 1 of 0.0.1");
    }

    @Test
    void requestsRebuildOfSlavesBehindLogStart() {
        ReplicaFixture master = master(new SyncStrategy(), GroupOptions.DEFAULT);
        master.log.reset(100, 0);
        master.decide(TERM_3, A, Set.of(A));
        assertEquals(100, master.log.bounds().firstIndex());
        master.receive(B, new Hello(TERM_3, 7, 2, 0, Term.NONE));
        assertEquals(new Rebuild(TERM_3, 7), master.sent.getLast());
        master.receive(B, new Hello(TERM_3, 8, 2, 50, TERM_1));
        assertEquals(new Rebuild(TERM_3, 8), master.sent.getLast());
        master.advanceMs(1_100);
        master.receive(B, new Hello(TERM_3, 9, 2, 100, TERM_3));
        assertEquals(new Probe(TERM_3, 9, 100, TERM_3), master.sent.getLast());
    }

    @Test
    void anIdleMasterSendsFewHeartbeats() {
        ReplicaFixture master = quietMaster();
        master.advanceMs(9_000);
        assertEquals(2 * 3, master.sent.size());
    }

    @Test
    void aQuietMasterReportsItsNextCommitPromptly() {
        ReplicaFixture master = quietMaster();
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        master.acknowledge(C, TERM_3);
        master.advanceMs(50);
        assertEquals(4, ((Message.Append) master.sent.getLast()).committedIndex());
    }

    @Test
    void aQuietMasterRemovesASilentSlaveNeitherEarlyNorLate() {
        ReplicaFixture master = quietMaster();
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        master.advanceMs(DEGRADE.inSyncLagMs());
        assertEquals(List.of(), master.drainEvents());
        master.advanceMs(50);
        assertEquals(List.of("asks for [a, b]"), master.drainEvents());
    }

    private static ReplicaFixture quietMaster() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), DEGRADE);
        master.advanceMs(5_200);
        master.sent.clear();
        return master;
    }

    @Test
    void commitWaitsForAllInSyncReplicasNotOnlyTheMinimum() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        assertEquals(List.of(), master.drainEvents());
        master.acknowledge(C, TERM_3);
        assertEquals(List.of("committed 4"), master.drainEvents());
    }

    @Test
    void waitsForControllerBeforeCommittingWithoutSlave() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        master.replica.disconnected(C);
        assertEquals(List.of("asks for [a, b]"), master.drainEvents());
        master.advanceMs(200);
        assertFalse(master.drainEvents().contains("committed 4"));
        master.decide(TERM_3, A, Set.of(A, B));
        assertEquals(List.of("committed 4"), master.drainEvents());
    }

    @Test
    void slowSlaveStaysOutUntilItRecovers() {
        ReplicaFixture master = masterWithoutSlowSlave();
        master.slow.add(B);
        master.advanceMs(5_000);
        assertEquals(List.of(), master.drainEvents(), "minInSync needs b, even under degrade");

        master.slow.clear();
        master.advanceMs(50);
        assertEquals(List.of("asks for [a, b, c]"), master.drainEvents());
    }

    @Test
    void slowSlaveReturnsWhenTheGroupNeedsIt() {
        ReplicaFixture master = masterWithoutSlowSlave();
        master.replica.disconnected(B);
        assertEquals(List.of("asks for [a, c]"), master.drainEvents());
    }

    @Test
    void slowSlaveStaysIfItsZoneIsNeeded() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), DEGRADE);
        master.decide(
                TERM_3,
                A,
                Set.of(A, B, C),
                Map.of("minZones", "2", "zone.a", "east", "zone.b", "east", "zone.c", "west"));
        master.slow.add(C);
        master.advanceMs(5_000);
        assertEquals(List.of(), master.drainEvents());
    }

    private static ReplicaFixture masterWithoutSlowSlave() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), DEGRADE);
        master.slow.add(C);
        master.advanceMs(50);
        assertEquals(List.of("asks for [a, b]"), master.drainEvents());
        master.decide(TERM_3, A, Set.of(A, B));
        return master;
    }

    @Test
    void doesNotCountItsOwnPauseAsLag() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.advanceMs(100);
        master.pauseMs(1_500);
        master.advanceMs(100);
        assertEquals(List.of(), master.drainEvents());
    }

    @Test
    void removesLaggingSlaveFromInSyncSet() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        master.advanceMs(900);
        assertEquals(List.of(), master.drainEvents());
        master.advanceMs(200);
        assertEquals("asks for [a, b]", master.drainEvents().getFirst());
    }

    /**
     * A master without a lease must not ask the controller to shrink the in-sync set. In a one-way
     * partition the master receives nothing, but its request could still reach the controller.
     */
    @Test
    void doesNotShrinkInSyncSetWithoutLease() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.holdsLease = false;
        master.advanceMs(5_000);
        assertEquals(List.of("doubt"), master.drainEvents());
        master.holdsLease = true;
        master.advanceMs(100);
        assertEquals("asks for [a]", master.drainEvents().getFirst());
    }

    @Test
    void refusesWritesAndFailsInFlightSendsBelowMinInSync() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        removeBothSlaves(master);
        assertEquals(List.of("doubt", "committed 4"), master.drainEvents());
        assertRefusesWrites(master);
    }

    @Test
    void appliesOptionsOfEachNewDecision() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.replica.disconnected(C);
        master.decide(TERM_3, A, Set.of(A, B));
        master.propose(TERM_3);
        master.drainEvents();
        master.decide(TERM_3, A, Set.of(A, B), Map.of("minInSync", "3"));
        assertEquals(
                List.of("doubt"),
                master.drainEvents(),
                "in-flight sends do not meet the new minimum");
        assertRefusesWrites(master);
        master.decide(TERM_3, A, Set.of(A, B), Map.of("belowMinimum", "degrade"));
        master.propose(TERM_3);
        master.decide(TERM_3, A, Set.of(A, B));
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        assertEquals(List.of("committed 6"), master.drainEvents());
    }

    @Test
    void appliesLagLimitFromElectionDecision() {
        ReplicaFixture master = master(new SyncStrategy(), GroupOptions.DEFAULT);
        master.decide(TERM_3, A, Set.of(A, B, C), Map.of("inSyncLagMs", "200"));
        master.follow(B, TERM_3);
        master.follow(C, TERM_3);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        master.drainEvents();
        master.advanceMs(150);
        assertEquals(List.of(), master.drainEvents());
        master.advanceMs(150);
        assertEquals("asks for [a, b]", master.drainEvents().getFirst());
    }

    @Test
    void degradesToSingleReplicaOnlyWithLease() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), DEGRADE);
        removeBothSlaves(master);
        master.propose(TERM_3);
        assertEquals(List.of("committed 4"), master.drainEvents());
        master.holdsLease = false;
        assertRefusesWrites(master);
        master.advanceMs(100);
        assertEquals(List.of("doubt"), master.drainEvents());
    }

    @Test
    void addsCaughtUpSlaveToInSyncSet() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.decide(TERM_3, A, Set.of(A, B));
        assertEquals(List.of("asks for [a, b, c]"), master.drainEvents());
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        assertEquals(List.of(), master.drainEvents(), "it needs the proposed set, too");
        master.acknowledge(C, TERM_3);
        assertEquals(List.of("committed 4"), master.drainEvents());
    }

    @Test
    void doesNotAddSlaveWithUnregisteredIncarnation() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.replica.disconnected(C);
        master.decide(TERM_3, A, Set.of(A, B));
        master.drainEvents();
        master.receive(C, new Hello(TERM_3, 7, 99, 3, TERM_3));
        master.receive(C, new Follow(TERM_3, 7, 3, 3));
        master.receive(C, new Ack(TERM_3, 7, 3));
        master.advanceMs(200);
        assertEquals(List.of(), master.drainEvents());
    }

    @Test
    void countsNoAcknowledgementOfAnotherTermOrSession() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        master.acknowledge(C, TERM_2);
        master.receive(C, new Ack(TERM_3, 4711, 4));
        assertEquals(List.of(), master.drainEvents());
    }

    @Test
    void refusesAcknowledgementOfUnsentFrame() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        WaystationException refused =
                assertThrows(
                        WaystationException.class,
                        () -> master.receive(C, new Ack(TERM_3, C.hashCode(), 99)));
        assertEquals(Category.ERROR, refused.category());
    }

    @Test
    void probesSlaveAtPossibleDivergencePoint() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.receive(C, new Hello(TERM_3, 7, 3, 9, TERM_2));
        assertEquals(new Probe(TERM_3, 7, 2, TERM_2), master.sent.getLast());
        master.receive(C, new Hello(TERM_3, 7, 3, 1, TERM_1));
        assertEquals(new Probe(TERM_3, 7, 1, TERM_1), master.sent.getLast());
    }

    @Test
    void acknowledgesBeforeCommitUnderAsync() {
        ReplicaFixture master = activeMaster(new AsyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        assertEquals(
                List.of("acknowledged " + master.log.bounds().endPosition()), master.drainEvents());
    }

    @Test
    void acknowledgesEarlyOnlyAfterSyncProposalsAreCommitted() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.decide(TERM_3, A, Set.of(A, B, C), ASYNC);
        master.propose(TERM_3);
        assertEquals(List.of(), master.drainEvents());
        master.receive(B, new Ack(TERM_3, B.hashCode(), 4));
        master.receive(C, new Ack(TERM_3, C.hashCode(), 4));
        String second = "acknowledged " + master.log.bounds().endPosition();
        assertEquals(List.of("committed 4", second), master.drainEvents());
        master.propose(TERM_3);
        String third = "acknowledged " + master.log.bounds().endPosition();
        assertEquals(List.of(third), master.drainEvents());
    }

    @Test
    void keepsSyncGuaranteeForProposalsBeforeSwitchToAsync() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.decide(TERM_3, A, Set.of(A, B, C), ASYNC);
        master.replica.disconnected(B);
        master.replica.disconnected(C);
        master.drainEvents();
        master.decide(TERM_3, A, Set.of(A), ASYNC);
        assertEquals("doubt", master.drainEvents().getFirst(), "it commits with too few copies");
        master.propose(TERM_3);
        assertTrue(master.drainEvents().getLast().startsWith("acknowledged"));
    }

    @Test
    void stopsAcknowledgingEarlyAfterSwitchToSync() {
        ReplicaFixture master = activeMaster(new AsyncStrategy(), GroupOptions.DEFAULT);
        master.decide(TERM_3, A, Set.of(A, B, C), SYNC);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        assertEquals(List.of(), master.drainEvents());
        master.acknowledge(C, TERM_3);
        assertEquals(List.of("committed 4"), master.drainEvents());
    }

    @Test
    void refusesWritesAfterSwitchToSyncBelowMinInSync() {
        ReplicaFixture master = activeMaster(new AsyncStrategy(), GroupOptions.DEFAULT);
        removeBothSlaves(master);
        master.propose(TERM_3);
        master.drainEvents();
        master.decide(TERM_3, A, Set.of(A), SYNC);
        assertEquals(List.of("doubt"), master.drainEvents());
        assertRefusesWrites(master);
        master.decide(TERM_3, A, Set.of(A));
        master.propose(TERM_3);
        assertTrue(master.drainEvents().getLast().startsWith("acknowledged"));
    }

    @Test
    void refusesWritesUnderAsyncWithoutLease() {
        ReplicaFixture master = activeMaster(new AsyncStrategy(), GroupOptions.DEFAULT);
        master.holdsLease = false;
        assertRefusesWrites(master);
        master.advanceMs(100);
        assertEquals(List.of("doubt"), master.drainEvents());
        master.holdsLease = true;
        master.propose(TERM_3);
        assertTrue(master.drainEvents().getFirst().startsWith("acknowledged"));
    }

    @Test
    void failsInFlightSendsUnderSyncWhenPartitioned() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.holdsLease = false;
        master.propose(TERM_3);
        master.advanceMs(900);
        assertEquals(List.of(), master.drainEvents());
        master.advanceMs(300);
        assertTrue(master.drainEvents().contains("doubt"));
        assertRefusesWrites(master);
    }

    @Test
    void stepsDownWhenAnotherIsElected() {
        ReplicaFixture master = activeMaster(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.decide(TERM_3.next(), B, Set.of(A, B, C));
        assertEquals(List.of("slave of null", "slave of b"), master.drainEvents());
        master.acknowledge(B, TERM_3);
        master.acknowledge(C, TERM_3);
        assertEquals(List.of(), master.drainEvents());
        assertRefusesWrites(master);
    }

    private static ReplicaFixture master(ReplicationStrategy strategy, GroupOptions options) {
        return new ReplicaFixture(strategy, options, TERM_1, TERM_2);
    }

    /** Returns a master whose log is committed and whose slaves b and c are in sync. */
    private static ReplicaFixture activeMaster(ReplicationStrategy strategy, GroupOptions options) {
        ReplicaFixture master = master(strategy, options);
        master.decide(TERM_3, A, Set.of(A, B, C));
        master.follow(B, TERM_3);
        master.follow(C, TERM_3);
        master.drainEvents();
        return master;
    }

    /**
     * Disconnects both slaves and applies the controller's decision that removes them from the
     * in-sync set.
     */
    private static void removeBothSlaves(ReplicaFixture master) {
        master.replica.disconnected(B);
        master.replica.disconnected(C);
        master.drainEvents();
        master.decide(TERM_3, A, Set.of(A));
    }

    private static void assertRefusesWrites(ReplicaFixture master) {
        long before = master.log.bounds().lastIndex();
        WaystationException refused =
                assertThrows(WaystationException.class, () -> master.propose(TERM_3));
        assertEquals(Category.RETRY, refused.category());
        assertEquals(before, master.log.bounds().lastIndex());
    }
}
