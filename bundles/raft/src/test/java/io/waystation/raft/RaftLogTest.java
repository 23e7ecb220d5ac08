package io.waystation.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.replication.AdoptedLog;
import io.waystation.internal.store.GroupStore;
import io.waystation.raft.RaftLogCluster.LogMember;
import io.waystation.raft.RaftLogCluster.Stall;
import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.MessageLog;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Tests a {@link RaftLog} with three members. The test applies commits to real stores, as a broker
 * would.
 */
class RaftLogTest {
    /** Long timeouts, so that a busy machine causes no election. */
    private static final RaftTimes LONG_TIMEOUTS = new RaftTimes(4000, 500, 600, 0);

    private static final String LARGE = "x".repeat(100_000);

    /**
     * A founding member must store its member number at startup. It may stop before its first vote,
     * when the other members already count it as a voter.
     */
    @Test
    void founderStoresMemberNumberBeforeVoting(@TempDir Path directory) {
        try (RaftLogCluster members = RaftLogCluster.withOne(directory)) {
            MessageLog log = members.all().getFirst().store().log();
            RaftLogs logs =
                    new SofaRaftGroups(
                            members.network().transport(new NodeId("n1")), SmallStores.PROVIDER);
            assertEquals(OptionalInt.of(0), logs.memberNumber(log, Term.NONE));
            assertFalse(logs.hasVoted(log));
        }
    }

    /** The broker polls on the thread that also has to give up the master role. */
    @Test
    void aFormerLeaderAnswersQueriesWhileItStoresItsVote(@TempDir Path directory) {
        try (RaftLogCluster members = new RaftLogCluster(directory)) {
            members.write("a");
            LogMember former = members.leader();
            RaftLog raft = former.raft();
            RaftLogCluster.await(() ->
                    members.all().stream()
                            .allMatch(each -> former.id().equals(each.raft().leader())));
            Stall fsync = former.stallVote();
            try {
                assertTrue(former.handOver(null));
                RaftLogCluster.await(() -> fsync.isStalled() && former.term() == 0);
                assertTimeoutPreemptively(
                        Duration.ofSeconds(30),
                        () -> {
                            assertNull(raft.leader());
                            assertNull(raft.members());
                            assertEquals(Set.of(), raft.replicatedTo(1));
                            assertEquals(Map.of(), raft.followers());
                            assertEquals(Set.of(), raft.missingAtElection());
                        });
            } finally {
                fsync.release();
            }
            RaftLogCluster.await(() -> members.leader().id().equals(raft.leader()));
        }
    }

    /**
     * A restored or copied log already has a term. If that term were treated as evidence of a vote,
     * the other nodes would join as new members instead of bootstrapping the group, and no majority
     * could form.
     */
    @Test
    void theTermOfAnAdoptedLogIsNotAVote(@TempDir Path directory) {
        NodeId first = new NodeId("n1");
        try (GroupStore store = SmallStores.open(directory.resolve(first.value()))) {
            AdoptedLog.mark(store.log(), new Term(7));
        }
        try (RaftLogCluster members = RaftLogCluster.withOne(directory)) {
            MessageLog log = members.all().getFirst().store().log();
            RaftLogs logs =
                    new SofaRaftGroups(members.network().transport(first), SmallStores.PROVIDER);
            assertFalse(logs.hasVoted(log));

            members.open(new NodeId("n2"));
            RaftLogCluster.await(() -> logs.hasVoted(log));
        }
    }

    @Test
    void keepsCommittedRecordsAcrossLeaderChanges(@TempDir Path directory) {
        List<String> acknowledged = new ArrayList<>();
        try (RaftLogCluster members = new RaftLogCluster(directory)) {
            for (int round = 0; round < 3; round++) {
                write(members, acknowledged, 20);
                NodeId leader = members.leader().id();
                members.close(leader);
                write(members, acknowledged, 20);
                members.open(leader);
            }
            awaitAll(members, acknowledged);
        }
        try (RaftLogCluster again = new RaftLogCluster(directory)) {
            write(again, acknowledged, 5);
            awaitAll(again, acknowledged);
        }
    }

    /**
     * The long election timeout keeps the partitioned leader from stepping down while it appends a
     * record that no follower receives.
     */
    @Test
    void partitionedLeadersTailIsNeverApplied(@TempDir Path directory) {
        List<String> acknowledged = new ArrayList<>();
        try (RaftLogCluster members = new RaftLogCluster(directory, LONG_TIMEOUTS)) {
            write(members, acknowledged, 5);
            awaitAll(members, acknowledged);
            LogMember old = members.leader();
            members.network().partition(old.id());
            append(old, "divergent");
            write(members, acknowledged, 5);
            members.network().heal(old.id());
            awaitAll(members, acknowledged);
            assertTrue(old.hasFollowed());
            assertTrue(old.applied().stream().noneMatch(text -> text.equals("divergent")));
        }
    }

    /** Proposes a record and waits until it is in the leader's own log. */
    private static void append(LogMember leader, String text) {
        long end = leader.store().log().bounds().lastIndex();
        leader.propose(text);
        RaftLogCluster.await(() -> leader.hasAppendedAfter(end) || leader.term() == 0);
        assertTrue(leader.hasAppendedAfter(end), "the leader lost its term before it appended");
    }

    @Test
    void rejectsProposalOfStaleTerm(@TempDir Path directory) {
        List<String> acknowledged = new ArrayList<>();
        try (RaftLogCluster members = new RaftLogCluster(directory)) {
            LogMember leader = members.leader();
            WaystationException refused =
                    assertThrows(
                            WaystationException.class,
                            () -> leader.propose("too late", leader.term() - 1));
            assertEquals(Category.RETRY, refused.category());
            // If the stale record had been accepted, it would commit together with the next one.
            write(members, acknowledged, 1);
            awaitAll(members, acknowledged);
        }
    }

    /**
     * A stale proposal can have the current term, because a leader can stop and resume within one
     * term.
     */
    @Test
    void rejectsProposalWhileListenerIsStale(@TempDir Path directory) {
        List<String> acknowledged = new ArrayList<>();
        try (RaftLogCluster members = new RaftLogCluster(directory)) {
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
    void transfersLeadershipInOneElection(@TempDir Path directory) {
        List<String> acknowledged = new ArrayList<>();
        try (RaftLogCluster members = new RaftLogCluster(directory, LONG_TIMEOUTS)) {
            write(members, acknowledged, 20);
            awaitAll(members, acknowledged);
            LogMember old = members.leader();
            long term = old.term();
            LogMember next = other(members, old);
            assertTrue(old.handOver(next.id()));
            RaftLogCluster.await(() -> next.term() > 0 || old.resumptions() > 0);
            assertEquals(term + 1, next.term(), "one election");
            write(members, acknowledged, 20);
            awaitAll(members, acknowledged);
        }
    }

    /**
     * Transfers leadership to a partitioned member while the other follower is stalled and appends
     * nothing.
     */
    @Test
    void leaderResumesAfterFailedTransferOnlyOnceProposalsCommit(@TempDir Path directory) {
        List<String> acknowledged = new ArrayList<>();
        try (RaftLogCluster members = new RaftLogCluster(directory, LONG_TIMEOUTS)) {
            write(members, acknowledged, 5);
            awaitAll(members, acknowledged);
            LogMember leader = members.leader();
            long term = leader.term();
            LogMember partitioned = other(members, leader);
            members.network().partition(partitioned.id());
            LogMember slow =
                    members.all().stream()
                            .filter(it -> it != leader && it != partitioned)
                            .findAny()
                            .get();
            Stall stall = slow.stall();
            write(members, acknowledged, 1);
            RaftLogCluster.await(stall::isStalled);
            append(leader, "under way");
            int stops = leader.stops();
            assertTrue(leader.handOver(partitioned.id()));
            // A second transfer can start only after the first has timed out. Wait until the
            // listener has received {@code leaderStopped} for both transfers.
            RaftLogCluster.await(() -> leader.handOver(partitioned.id()));
            RaftLogCluster.await(() -> leader.stops() >= stops + 2);
            assertEquals(0, leader.resumptions(), "its proposal is not replicated yet");
            stall.release();
            RaftLogCluster.await(() -> leader.term() > 0 || leader.hasFollowed());
            assertEquals(term, leader.term(), "it resumes its term");
            assertEquals(1, leader.resumptions());
            assertTrue(leader.applied().contains("under way"));
        }
    }

    /** One follower is made to lag, so that the two followers cannot split the vote. */
    @Test
    void closedLeaderConnectionTriggersEarlyElection(@TempDir Path directory) {
        List<String> acknowledged = new ArrayList<>();
        try (RaftLogCluster members = new RaftLogCluster(directory, LONG_TIMEOUTS)) {
            write(members, acknowledged, 5);
            LogMember leader = members.leader();
            RaftTimes longTimeouts = new RaftTimes(60_000, 10, 600, 0);
            List<NodeId> followers =
                    members.all().stream().filter(it -> it != leader).map(LogMember::id).toList();
            for (NodeId follower : followers) {
                members.close(follower);
                members.open(follower, longTimeouts);
                write(members, acknowledged, 1);
                awaitAll(members, acknowledged);
            }
            members.network().partition(followers.getLast());
            write(members, acknowledged, 1);
            long partitionNs = System.nanoTime();
            members.network().partition(leader.id());
            members.network().deliverStaleConnect(leader.id());
            members.network().heal(followers.getLast());
            RaftLogCluster.await(() -> members.get(followers.getFirst()).term() > 0);
            long tookMs = (System.nanoTime() - partitionNs) / 1_000_000;
            assertTrue(tookMs < longTimeouts.electionTimeoutMs(), "took " + tookMs + " ms");
            members.network().heal(leader.id());
            awaitAll(members, acknowledged);
        }
    }

    @Test
    void anIdleLeaderCountsAReturningNodeOnlyIfItIsTheSameMember(@TempDir Path directory)
            throws Exception {
        try (RaftLogCluster members =
                new RaftLogCluster(directory, new RaftTimes(1500, 200, 600, 0))) {
            members.write("last");
            LogMember leader = members.leader();
            NodeId follower =
                    members.all().stream().filter(it -> it != leader).findFirst().get().id();
            RaftLogCluster.await(() -> leader.caughtUpVoters().contains(follower));

            members.close(follower);
            members.open(follower);
            RaftLogCluster.await(() -> members.leader().caughtUpVoters().contains(follower));

            members.close(follower);
            Files.move(directory.resolve(follower.value()), directory.resolve("replaced"));
            members.join(new RaftMember(follower, 7));
            assertFalse(members.leader().caughtUpVoters().contains(follower));
        }
    }

    @Test
    void promotedLearnerIsElectedWhenOthersLag(@TempDir Path directory) {
        List<String> acknowledged = new ArrayList<>();
        RaftMember fourth = new RaftMember(new NodeId("n4"), 7);
        try (RaftLogCluster members = new RaftLogCluster(directory)) {
            write(members, acknowledged, 20);
            members.join(fourth);
            members.change(now -> now.withLearner(fourth), now -> now.learners().contains(fourth));
            awaitAll(members, acknowledged);
            members.close(fourth.node());
            members.join(fourth);
            write(members, acknowledged, 20);
            members.change(
                    now ->
                            now.contains(fourth.node())
                                    ? now.withVoter(fourth)
                                    : now.withLearner(fourth),
                    now -> now.voters().contains(fourth));
            List<NodeId> others = removeOne(members, fourth);
            NodeId lagging =
                    others.stream().filter(it -> members.get(it).term() == 0).findFirst().get();
            NodeId lost = others.stream().filter(it -> !it.equals(lagging)).findFirst().get();

            members.network().partition(lagging);
            write(members, acknowledged, 1);
            members.network().partition(lost);
            members.network().heal(lagging);
            RaftLogCluster.await(() -> members.get(fourth.node()).term() > 0);
            write(members, acknowledged, 1);
            members.network().heal(lost);
            awaitAll(members, acknowledged);
        }
    }

    /**
     * Removes from the group one voter that is neither the leader nor {@code staying}. Returns the
     * remaining voters, excluding {@code staying}.
     */
    private static List<NodeId> removeOne(RaftLogCluster members, RaftMember staying) {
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
                .filter(node -> !left.contains(node))
                .forEach(members::close);
        return left.voters().stream()
                .filter(voter -> !voter.equals(staying))
                .map(RaftMember::node)
                .toList();
    }

    private static boolean isLeader(RaftLogCluster members, RaftMember member) {
        return members.leader().id().equals(member.node());
    }

    @Test
    void memberBehindTrimmedLogNeedsRebuildWhileOthersContinue(@TempDir Path directory) {
        List<String> acknowledged = new ArrayList<>();
        try (RaftLogCluster members = new RaftLogCluster(directory)) {
            write(members, acknowledged, 5);
            awaitAll(members, acknowledged);
            LogMember partitioned = other(members, members.leader());
            members.network().partition(partitioned.id());
            trim(members, acknowledged, partitioned);
            members.network().heal(partitioned.id());
            RaftLogCluster.await(partitioned::needsRebuild);
            write(members, acknowledged, 20);

            members.change(
                    now -> now.without(new RaftMember(partitioned.id(), 0)),
                    now -> !now.contains(partitioned.id()));
            trim(members, acknowledged, partitioned);
            members.close(partitioned.id());
            for (LogMember member : members.all()) {
                members.close(member.id());
                members.open(member.id());
            }
            write(members, acknowledged, 1);
            RaftMembers left = members.change(now -> now, now -> true);
            assertFalse(
                    left.contains(partitioned.id()),
                    "the removal was lost with the trimmed log:" + left);
        }
    }

    /**
     * Writes records and trims the logs until every member except {@code excluded} has trimmed the
     * frame that was the leader's last when this method was called.
     */
    private static void trim(
            RaftLogCluster members, List<String> acknowledged, LogMember excluded) {
        long end = members.leader().store().log().bounds().lastIndex();
        RaftLogCluster.await(() -> {
            write(members, acknowledged, 1, LARGE);
            members.all().forEach(LogMember::trim);
            return members.all().stream().noneMatch(it -> it != excluded && it.keeps(end));
        });
    }

    private static LogMember other(RaftLogCluster members, LogMember excluded) {
        return members.all().stream().filter(it -> it != excluded).findFirst().orElseThrow();
    }

    private static void write(RaftLogCluster members, List<String> acknowledged, int count) {
        write(members, acknowledged, count, "");
    }

    private static void write(
            RaftLogCluster members, List<String> acknowledged, int count, String padding) {
        for (int i = 0; i < count; i++) {
            String text = "record " + acknowledged.size() + padding;
            members.write(text);
            acknowledged.add(text);
        }
    }

    /**
     * Waits until all members have applied the acknowledged records in the same order. Duplicates
     * are allowed.
     */
    private static void awaitAll(RaftLogCluster members, List<String> acknowledged) {
        RaftLogCluster.await(() -> {
            List<String> first = members.all().getFirst().applied();
            return first.stream().distinct().toList().equals(acknowledged)
                    && members.all().stream().allMatch(it -> it.applied().equals(first));
        });
    }
}
