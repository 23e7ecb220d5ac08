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

/** A master, and what its slaves and the controller say to it. */
class MasterTest {
    private static final Map<String, String> SYNC = Map.of("strategy", "sync");
    private static final Map<String, String> ASYNC = Map.of("strategy", "async");
    private static final GroupOptions DEGRADE = new GroupOptions(2, BelowMinimum.DEGRADE, 1000);

    @Test
    void isMasterWhenItsWholeLogIsOnEveryMemberOfTheSet() {
        ReplicaFixture master = master(new SyncStrategy(), GroupOptions.DEFAULT);
        master.decide(TERM_3, A, Set.of(A, B, C));
        assertEquals(3, master.log.bounds().lastIndex());
        assertEquals(TERM_3, master.log.bounds().lastTerm());
        master.follow(B, TERM_3);
        assertEquals(List.of(), master.takeTold());
        refuses(master);
        master.follow(C, TERM_3);
        assertEquals(List.of("committed 3", "master 0.0.3"), master.takeTold());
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
        master.reach = new Reach(1L << 36, 1L << 37);
        master.decide(elected, A, Set.of(A));
        return master.takeTold().contains("kept 1 of 0.0.1");
    }

    @Test
    void hasThoseRebuiltThatLackWhatItNoLongerKeeps() {
        ReplicaFixture master = master(new SyncStrategy(), GroupOptions.DEFAULT);
        master.log.reset(100, 0);
        master.decide(TERM_3, A, Set.of(A));
        assertEquals(100, master.log.bounds().firstIndex());
        master.receive(B, new Hello(TERM_3, 7, 2, 0, Term.NONE));
        assertEquals(new Rebuild(TERM_3, 7), master.sent.getLast());
        master.receive(B, new Hello(TERM_3, 8, 2, 50, TERM_1));
        assertEquals(new Rebuild(TERM_3, 8), master.sent.getLast());
        master.pass(1_100);
        master.receive(B, new Hello(TERM_3, 9, 2, 100, TERM_3));
        assertEquals(new Probe(TERM_3, 9, 100, TERM_3), master.sent.getLast());
    }

    @Test
    void commitsWhatEveryMemberHasNotWhatTheMinimumHas() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        assertEquals(List.of(), master.takeTold());
        master.acknowledge(C, TERM_3);
        assertEquals(List.of("committed 4"), master.takeTold());
    }

    @Test
    void waitsForTheControllerBeforeItGoesOnWithoutASlave() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        master.replica.disconnected(C);
        assertEquals(List.of("asks for [a, b]"), master.takeTold());
        master.pass(200);
        assertFalse(master.takeTold().contains("committed 4"));
        master.decide(TERM_3, A, Set.of(A, B));
        assertEquals(List.of("committed 4"), master.takeTold());
    }

    @Test
    void leavesBehindWhoHoldsTheCommitBack() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        master.pass(900);
        assertEquals(List.of(), master.takeTold());
        master.pass(200);
        assertEquals("asks for [a, b]", master.takeTold().getFirst());
    }

    /** Nothing gets to it, and what it asks for would arrive all the same. */
    @Test
    void leavesTheSetAsItIsWhileItHasNoLease() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.holdsLease = false;
        master.pass(5_000);
        assertEquals(List.of("doubt"), master.takeTold());
        master.holdsLease = true;
        master.pass(100);
        assertEquals("asks for [a]", master.takeTold().getFirst());
    }

    @Test
    void refusesWritesAndTakesItsPromisesBackBelowTheMinimum() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        leaveAlone(master);
        assertEquals(List.of("doubt", "committed 4"), master.takeTold());
        refuses(master);
    }

    @Test
    void obeysOptionsFromTheDecisionOnThatBringsThem() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.replica.disconnected(C);
        master.decide(TERM_3, A, Set.of(A, B));
        master.propose(TERM_3);
        master.takeTold();
        master.decide(TERM_3, A, Set.of(A, B), Map.of("minInSync", "3"));
        assertEquals(List.of("doubt"), master.takeTold(), "what is under way is not as promised");
        refuses(master);
        master.decide(TERM_3, A, Set.of(A, B), Map.of("belowMinimum", "degrade"));
        master.propose(TERM_3);
        master.decide(TERM_3, A, Set.of(A, B));
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        assertEquals(List.of("committed 6"), master.takeTold());
    }

    @Test
    void obeysTheOptionsOfItsElectionAndWaitsAsLongAsTheySay() {
        ReplicaFixture master = master(new SyncStrategy(), GroupOptions.DEFAULT);
        master.decide(TERM_3, A, Set.of(A, B, C), Map.of("inSyncLagMs", "200"));
        master.follow(B, TERM_3);
        master.follow(C, TERM_3);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        master.takeTold();
        master.pass(150);
        assertEquals(List.of(), master.takeTold());
        master.pass(150);
        assertEquals("asks for [a, b]", master.takeTold().getFirst());
    }

    @Test
    void goesOnAloneWhenItMayAndHoldsItsLease() {
        ReplicaFixture master = ruling(new SyncStrategy(), DEGRADE);
        leaveAlone(master);
        master.propose(TERM_3);
        assertEquals(List.of("committed 4"), master.takeTold());
        master.holdsLease = false;
        refuses(master);
        master.pass(100);
        assertEquals(List.of("doubt"), master.takeTold());
    }

    @Test
    void takesBackASlaveThatHasAllAndKeepsUp() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.decide(TERM_3, A, Set.of(A, B));
        assertEquals(List.of("asks for [a, b, c]"), master.takeTold());
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        assertEquals(List.of(), master.takeTold(), "it needs the proposed set, too");
        master.acknowledge(C, TERM_3);
        assertEquals(List.of("committed 4"), master.takeTold());
    }

    @Test
    void takesNobodyBackInALifeThatTheControllerDoesNotKnow() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.replica.disconnected(C);
        master.decide(TERM_3, A, Set.of(A, B));
        master.takeTold();
        master.receive(C, new Hello(TERM_3, 7, 99, 3, TERM_3));
        master.receive(C, new Follow(TERM_3, 7, 3, 3));
        master.receive(C, new Ack(TERM_3, 7, 3));
        master.pass(200);
        assertEquals(List.of(), master.takeTold());
    }

    @Test
    void countsNoAcknowledgementOfAnotherTermOrSession() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        master.acknowledge(C, TERM_2);
        master.receive(C, new Ack(TERM_3, 4711, 4));
        assertEquals(List.of(), master.takeTold());
    }

    @Test
    void refusesAnAcknowledgementOfWhatWasNeverSent() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        WaystationException refused =
                assertThrows(
                        WaystationException.class,
                        () -> master.receive(C, new Ack(TERM_3, C.hashCode(), 99)));
        assertEquals(Category.ERROR, refused.category());
    }

    @Test
    void showsASlaveWhereTheLogsMayPart() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.receive(C, new Hello(TERM_3, 7, 3, 9, TERM_2));
        assertEquals(new Probe(TERM_3, 7, 2, TERM_2), master.sent.getLast());
        master.receive(C, new Hello(TERM_3, 7, 3, 1, TERM_1));
        assertEquals(new Probe(TERM_3, 7, 1, TERM_1), master.sent.getLast());
    }

    @Test
    void answersProducersBeforeTheCommitUnderAsync() {
        ReplicaFixture master = ruling(new AsyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        assertEquals(
                List.of("acknowledged " + master.log.bounds().endPosition()), master.takeTold());
    }

    @Test
    void answersEarlyUnderAsyncWhenAllIsCommittedThatWasProposedUnderSync() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.decide(TERM_3, A, Set.of(A, B, C), ASYNC);
        master.propose(TERM_3);
        assertEquals(List.of(), master.takeTold());
        master.receive(B, new Ack(TERM_3, B.hashCode(), 4));
        master.receive(C, new Ack(TERM_3, C.hashCode(), 4));
        String second = "acknowledged " + master.log.bounds().endPosition();
        assertEquals(List.of("committed 4", second), master.takeTold());
        master.propose(TERM_3);
        String third = "acknowledged " + master.log.bounds().endPosition();
        assertEquals(List.of(third), master.takeTold());
    }

    @Test
    void holdsWhatSyncHasPromisedUntilAsyncBegins() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.decide(TERM_3, A, Set.of(A, B, C), ASYNC);
        master.replica.disconnected(B);
        master.replica.disconnected(C);
        master.takeTold();
        master.decide(TERM_3, A, Set.of(A), ASYNC);
        assertEquals("doubt", master.takeTold().getFirst(), "it commits with too few copies");
        master.propose(TERM_3);
        assertTrue(master.takeTold().getLast().startsWith("acknowledged"));
    }

    @Test
    void answersNobodyBeforeTheCommitWhenAsyncHasBecomeSync() {
        ReplicaFixture master = ruling(new AsyncStrategy(), GroupOptions.DEFAULT);
        master.decide(TERM_3, A, Set.of(A, B, C), SYNC);
        master.propose(TERM_3);
        master.acknowledge(B, TERM_3);
        assertEquals(List.of(), master.takeTold());
        master.acknowledge(C, TERM_3);
        assertEquals(List.of("committed 4"), master.takeTold());
    }

    @Test
    void takesNoWritesWhenAsyncBecomesSyncWithTooFewInSync() {
        ReplicaFixture master = ruling(new AsyncStrategy(), GroupOptions.DEFAULT);
        leaveAlone(master);
        master.propose(TERM_3);
        master.takeTold();
        master.decide(TERM_3, A, Set.of(A), SYNC);
        assertEquals(List.of("doubt"), master.takeTold());
        refuses(master);
        master.decide(TERM_3, A, Set.of(A));
        master.propose(TERM_3);
        assertTrue(master.takeTold().getLast().startsWith("acknowledged"));
    }

    @Test
    void answersNobodyUnderAsyncWithoutALease() {
        ReplicaFixture master = ruling(new AsyncStrategy(), GroupOptions.DEFAULT);
        master.holdsLease = false;
        refuses(master);
        master.pass(100);
        assertEquals(List.of("doubt"), master.takeTold());
        master.holdsLease = true;
        master.propose(TERM_3);
        assertTrue(master.takeTold().getFirst().startsWith("acknowledged"));
    }

    @Test
    void saysUnderSyncThatItIsCutOff() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.holdsLease = false;
        master.propose(TERM_3);
        master.pass(900);
        assertEquals(List.of(), master.takeTold());
        master.pass(300);
        assertTrue(master.takeTold().contains("doubt"));
        refuses(master);
    }

    @Test
    void stepsDownWhenAnotherIsElected() {
        ReplicaFixture master = ruling(new SyncStrategy(), GroupOptions.DEFAULT);
        master.propose(TERM_3);
        master.decide(TERM_3.next(), B, Set.of(A, B, C));
        assertEquals(List.of("slave of null", "slave of b"), master.takeTold());
        master.acknowledge(B, TERM_3);
        master.acknowledge(C, TERM_3);
        assertEquals(List.of(), master.takeTold());
        refuses(master);
    }

    private static ReplicaFixture master(ReplicationStrategy strategy, GroupOptions options) {
        return new ReplicaFixture(strategy, options, TERM_1, TERM_2);
    }

    /** Its log is committed; b and c follow and are in sync. */
    private static ReplicaFixture ruling(ReplicationStrategy strategy, GroupOptions options) {
        ReplicaFixture master = master(strategy, options);
        master.decide(TERM_3, A, Set.of(A, B, C));
        master.follow(B, TERM_3);
        master.follow(C, TERM_3);
        master.takeTold();
        return master;
    }

    /** Both slaves are gone, and the controller knows. */
    private static void leaveAlone(ReplicaFixture master) {
        master.replica.disconnected(B);
        master.replica.disconnected(C);
        master.takeTold();
        master.decide(TERM_3, A, Set.of(A));
    }

    private static void refuses(ReplicaFixture master) {
        long before = master.log.bounds().lastIndex();
        WaystationException refused =
                assertThrows(WaystationException.class, () -> master.propose(TERM_3));
        assertEquals(Category.RETRY, refused.category());
        assertEquals(before, master.log.bounds().lastIndex());
    }
}
