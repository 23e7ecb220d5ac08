package io.waystation.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.raft.LogMembers.Held;
import io.waystation.raft.LogMembers.LogMember;
import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.replication.AdoptedLog;
import io.waystation.spi.store.GroupStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** A log that three members share: real stores, which the test applies as a broker would. */
class RaftLogTest {
    /** Nobody else is elected because the machine is busy. */
    private static final RaftTimes PATIENT = new RaftTimes(4000, 500, 600, 0);

    private static final String LARGE = "x".repeat(100_000);

    /** It may stop before it has voted, and others count on it; they still begin with it, too. */
    @Test
    void whoHasBegunStaysThatMember(@TempDir Path folder) {
        try (LogMembers members = LogMembers.withOne(folder)) {
            MessageLog log = members.all().getFirst().store().log();
            RaftLogs logs =
                    new SofaRaftGroups(
                            members.network().transport(new NodeId("n1")), SmallStores.PROVIDER);
            assertEquals(OptionalInt.of(0), logs.number(log, Term.NONE));
            assertFalse(logs.hasVoted(log));
        }
    }

    /** Its peers would otherwise join as new members, and nobody would have a majority. */
    @Test
    void theTermOfAnAdoptedLogIsNotAVote(@TempDir Path folder) {
        NodeId first = new NodeId("n1");
        try (GroupStore store = SmallStores.open(folder.resolve(first.value()))) {
            AdoptedLog.mark(store.log(), new Term(7));
        }
        try (LogMembers members = LogMembers.withOne(folder)) {
            MessageLog log = members.all().getFirst().store().log();
            RaftLogs logs =
                    new SofaRaftGroups(members.network().transport(first), SmallStores.PROVIDER);
            assertFalse(logs.hasVoted(log));

            members.open(new NodeId("n2"));
            LogMembers.await(() -> logs.hasVoted(log));
        }
    }

    @Test
    void losesNothingCommittedOverLeadersThatGo(@TempDir Path folder) {
        List<String> acknowledged = new ArrayList<>();
        try (LogMembers members = new LogMembers(folder)) {
            for (int round = 0; round < 3; round++) {
                write(members, acknowledged, 20);
                NodeId leader = members.leader().id();
                members.close(leader);
                write(members, acknowledged, 20);
                members.open(leader);
            }
            awaitAll(members, acknowledged);
        }
        try (LogMembers again = new LogMembers(folder)) {
            write(again, acknowledged, 5);
            awaitAll(again, acknowledged);
        }
    }

    /** The leader is patient, so it still leads when it appends what nobody else gets. */
    @Test
    void tailOfALeaderThatWasCutOffIsNeverSeen(@TempDir Path folder) {
        List<String> acknowledged = new ArrayList<>();
        try (LogMembers members = new LogMembers(folder, PATIENT)) {
            write(members, acknowledged, 5);
            awaitAll(members, acknowledged);
            LogMember old = members.leader();
            members.network().cut(old.id());
            append(old, "divergent");
            write(members, acknowledged, 5);
            members.network().heal(old.id());
            awaitAll(members, acknowledged);
            assertTrue(old.hasFollowed());
            assertTrue(old.seen().stream().noneMatch(text -> text.equals("divergent")));
        }
    }

    /** Returns when the record is in the leader's own log. */
    private static void append(LogMember leader, String text) {
        long end = leader.store().log().bounds().lastIndex();
        leader.propose(text);
        LogMembers.await(() -> leader.hasAppendedBehind(end) || leader.term() == 0);
        assertTrue(leader.hasAppendedBehind(end), "the leader lost its term before it appended");
    }

    @Test
    void takesNothingInATermThatIsOver(@TempDir Path folder) {
        List<String> acknowledged = new ArrayList<>();
        try (LogMembers members = new LogMembers(folder)) {
            LogMember leader = members.leader();
            WaystationException refused =
                    assertThrows(
                            WaystationException.class,
                            () -> leader.propose("too late", leader.term() - 1));
            assertEquals(Category.RETRY, refused.category());
            // Had it been taken, it would be committed with what comes next.
            write(members, acknowledged, 1);
            awaitAll(members, acknowledged);
        }
    }

    /** It may be of the right term all the same: a leader can stop and go on in one. */
    @Test
    void takesNothingThatWasDecidedBeforeTheLastChange(@TempDir Path folder) {
        List<String> acknowledged = new ArrayList<>();
        try (LogMembers members = new LogMembers(folder)) {
            LogMember leader = members.leader();
            leader.setUpToDate(false);
            WaystationException refused =
                    assertThrows(WaystationException.class, () -> leader.propose("stale"));
            assertEquals(Category.RETRY, refused.category());
            leader.setUpToDate(true);
            write(members, acknowledged, 1);
            awaitAll(members, acknowledged);
        }
    }

    @Test
    void leadsOnceMoreWhereItIsHandedOver(@TempDir Path folder) {
        List<String> acknowledged = new ArrayList<>();
        try (LogMembers members = new LogMembers(folder, PATIENT)) {
            write(members, acknowledged, 20);
            awaitAll(members, acknowledged);
            LogMember old = members.leader();
            long term = old.term();
            LogMember next = other(members, old);
            assertTrue(old.handOver(next.id()));
            LogMembers.await(() -> next.term() > 0 || old.resumptions() > 0);
            assertEquals(term + 1, next.term(), "one election");
            write(members, acknowledged, 20);
            awaitAll(members, acknowledged);
        }
    }

    /** Hands over to a member that is cut off, while the other one gets nothing on its disk. */
    @Test
    void aLeaderThatGoesOnSinceNobodyTookOverWaitsForWhatItProposed(@TempDir Path folder) {
        List<String> acknowledged = new ArrayList<>();
        try (LogMembers members = new LogMembers(folder, PATIENT)) {
            write(members, acknowledged, 5);
            awaitAll(members, acknowledged);
            LogMember leader = members.leader();
            long term = leader.term();
            LogMember gone = other(members, leader);
            members.network().cut(gone.id());
            LogMember slow =
                    members.all().stream().filter(it -> it != leader && it != gone).findAny().get();
            Held held = slow.hold();
            write(members, acknowledged, 1);
            LogMembers.await(held::isHeld);
            append(leader, "under way");
            int stops = leader.stops();
            assertTrue(leader.handOver(gone.id()));
            // Tried once more when the first try is over; then the listener has heard of both.
            LogMembers.await(() -> leader.handOver(gone.id()));
            LogMembers.await(() -> leader.stops() >= stops + 2);
            assertEquals(0, leader.resumptions(), "nobody else has what it proposed");
            held.release();
            LogMembers.await(() -> leader.term() > 0 || leader.hasFollowed());
            assertEquals(term, leader.term(), "it resumes its term");
            assertEquals(1, leader.resumptions());
            assertTrue(leader.seen().contains("under way"));
        }
    }

    /** One of the others lacks something, so that no two stand against each other. */
    @Test
    void aLeaderWhoseConnectionIsClosedIsNotWaitedFor(@TempDir Path folder) {
        List<String> acknowledged = new ArrayList<>();
        try (LogMembers members = new LogMembers(folder, PATIENT)) {
            write(members, acknowledged, 5);
            LogMember leader = members.leader();
            RaftTimes patient = new RaftTimes(60_000, 10, 600, 0);
            List<NodeId> followers =
                    members.all().stream().filter(it -> it != leader).map(LogMember::id).toList();
            for (NodeId follower : followers) {
                members.close(follower);
                members.open(follower, patient);
                write(members, acknowledged, 1);
                awaitAll(members, acknowledged);
            }
            members.network().cut(followers.getLast());
            write(members, acknowledged, 1);
            long cutNs = System.nanoTime();
            members.network().cut(leader.id());
            members.network().tellLate(leader.id());
            members.network().heal(followers.getLast());
            LogMembers.await(() -> members.get(followers.getFirst()).term() > 0);
            long tookMs = (System.nanoTime() - cutNs) / 1_000_000;
            assertTrue(tookMs < patient.electionTimeoutMs(), "took " + tookMs + " ms");
            members.network().heal(leader.id());
            awaitAll(members, acknowledged);
        }
    }

    @Test
    void anIdleLeaderCountsAReturningNodeOnlyIfItIsTheSameMember(@TempDir Path folder)
            throws Exception {
        try (LogMembers members = new LogMembers(folder, new RaftTimes(1500, 200, 600, 0))) {
            members.write("last");
            LogMember leader = members.leader();
            NodeId follower =
                    members.all().stream().filter(it -> it != leader).findFirst().get().id();
            LogMembers.await(() -> leader.holdingAll().contains(follower));

            members.close(follower);
            members.open(follower);
            LogMembers.await(() -> members.leader().holdingAll().contains(follower));

            members.close(follower);
            Files.move(folder.resolve(follower.value()), folder.resolve("replaced"));
            members.join(new RaftMember(follower, 7));
            assertFalse(members.leader().holdingAll().contains(follower));
        }
    }

    @Test
    void aMemberJoinsAsALearnerAndTakesOverWhereOthersLackSomething(@TempDir Path folder) {
        List<String> acknowledged = new ArrayList<>();
        RaftMember fourth = new RaftMember(new NodeId("n4"), 7);
        try (LogMembers members = new LogMembers(folder)) {
            write(members, acknowledged, 20);
            members.join(fourth);
            members.change(now -> now.withLearner(fourth), now -> now.learners().contains(fourth));
            awaitAll(members, acknowledged);
            members.close(fourth.node());
            members.join(fourth);
            write(members, acknowledged, 20);
            members.change(
                    now ->
                            now.include(fourth.node())
                                    ? now.withVoter(fourth)
                                    : now.withLearner(fourth),
                    now -> now.voters().contains(fourth));
            List<NodeId> others = removeOne(members, fourth);
            NodeId lagging =
                    others.stream().filter(it -> members.get(it).term() == 0).findFirst().get();
            NodeId lost = others.stream().filter(it -> !it.equals(lagging)).findFirst().get();

            members.network().cut(lagging);
            write(members, acknowledged, 1);
            members.network().cut(lost);
            members.network().heal(lagging);
            LogMembers.await(() -> members.get(fourth.node()).term() > 0);
            write(members, acknowledged, 1);
            members.network().heal(lost);
            awaitAll(members, acknowledged);
        }
    }

    /** The voters that are left beside one that stays. */
    private static List<NodeId> removeOne(LogMembers members, RaftMember staying) {
        RaftMembers left =
                members.change(
                        now ->
                                now.voters().stream()
                                        .filter(voter -> !voter.equals(staying))
                                        .filter(voter -> !isLeader(members, voter))
                                        .findFirst()
                                        .map(now::without)
                                        .orElseThrow(),
                        now -> now.voters().size() == 3);
        members.all().stream()
                .map(LogMember::id)
                .filter(node -> !left.include(node))
                .forEach(members::close);
        return left.voters().stream()
                .filter(voter -> !voter.equals(staying))
                .map(RaftMember::node)
                .toList();
    }

    private static boolean isLeader(LogMembers members, RaftMember member) {
        return members.leader().id().equals(member.node());
    }

    @Test
    void aMemberThatLacksWhatIsTrimmedHearsSoAndTheOthersGoOn(@TempDir Path folder) {
        List<String> acknowledged = new ArrayList<>();
        try (LogMembers members = new LogMembers(folder)) {
            write(members, acknowledged, 5);
            awaitAll(members, acknowledged);
            LogMember gone = other(members, members.leader());
            members.network().cut(gone.id());
            trim(members, acknowledged, gone);
            members.network().heal(gone.id());
            LogMembers.await(gone::isBehind);
            write(members, acknowledged, 20);

            members.change(
                    now -> now.without(new RaftMember(gone.id(), 0)),
                    now -> !now.include(gone.id()));
            trim(members, acknowledged, gone);
            members.close(gone.id());
            for (LogMember member : members.all()) {
                members.close(member.id());
                members.open(member.id());
            }
            write(members, acknowledged, 1);
            RaftMembers left = members.change(now -> now, now -> true);
            assertFalse(left.include(gone.id()), "it is forgotten with the log: " + left);
        }
    }

    /** Writes until nobody but one keeps what is the log's end now. */
    private static void trim(LogMembers members, List<String> acknowledged, LogMember than) {
        long end = members.leader().store().log().bounds().lastIndex();
        LogMembers.await(
                () -> {
                    write(members, acknowledged, 1, LARGE);
                    members.all().forEach(LogMember::trim);
                    return members.all().stream().noneMatch(it -> it != than && it.keeps(end));
                });
    }

    private static LogMember other(LogMembers members, LogMember than) {
        return members.all().stream().filter(it -> it != than).findFirst().orElseThrow();
    }

    private static void write(LogMembers members, List<String> acknowledged, int count) {
        write(members, acknowledged, count, "");
    }

    private static void write(
            LogMembers members, List<String> acknowledged, int count, String padding) {
        for (int i = 0; i < count; i++) {
            String text = "record " + acknowledged.size() + padding;
            members.write(text);
            acknowledged.add(text);
        }
    }

    /** Everybody has applied what was acknowledged, in order; it may be there twice. */
    private static void awaitAll(LogMembers members, List<String> acknowledged) {
        LogMembers.await(
                () -> {
                    List<String> first = members.all().getFirst().seen();
                    return first.stream().distinct().toList().equals(acknowledged)
                            && members.all().stream().allMatch(it -> it.seen().equals(first));
                });
    }
}
