package io.waystation.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.cluster.NewerFormatException;
import io.waystation.raft.RaftGroupCluster.Member;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tests the guarantees of a {@link RaftGroup} with one member and with three. */
class RaftGroupTest {
    private static final RaftTimes NO_SNAPSHOTS = new RaftTimes(700, 400, 86_400, 0);

    @Test
    void reportsThatACommandHasANewerFormat(@TempDir Path directory) {
        try (RaftGroupCluster members = new RaftGroupCluster(directory, 1, NO_SNAPSHOTS)) {
            Member only = members.leader();
            assertNotNull(RaftGroupCluster.tryCommit(only, RecordingStateMachine.NEWER));
            RaftGroupCluster.await(() -> only.machine().failure() != null, () -> "the failure");
            assertInstanceOf(NewerFormatException.class, only.machine().failure().getCause());
        }
    }

    @Test
    void commitsWithSingleMember(@TempDir Path directory) {
        List<String> committed = new ArrayList<>();
        try (RaftGroupCluster members = new RaftGroupCluster(directory, 1, NO_SNAPSHOTS)) {
            commit(members, committed, 10);
            assertEquals(committed, members.leader().machine().commands());
        }
        try (RaftGroupCluster again = new RaftGroupCluster(directory, 1, NO_SNAPSHOTS)) {
            commit(again, committed, 10);
            assertEquals(committed, again.leader().machine().commands());
        }
    }

    @Test
    void survivesLeaderLossAndFullRestart(@TempDir Path directory) {
        List<String> committed = new ArrayList<>();
        try (RaftGroupCluster members = new RaftGroupCluster(directory, 3, NO_SNAPSHOTS)) {
            commit(members, committed, 20);
            Member first = members.leader();
            members.close(first.id());
            commit(members, committed, 20);
            members.open(first.id());
            awaitAll(members, committed);
        }
        try (RaftGroupCluster again = new RaftGroupCluster(directory, 3, NO_SNAPSHOTS)) {
            commit(again, committed, 5);
            awaitAll(again, committed);
        }
    }

    @Test
    @Tag("full")
    @Tag("storage")
    void anOlderDiskAndALaggingMemberDoNotUndoCommands(@TempDir Path directory) throws Exception {
        List<String> committed = new ArrayList<>();
        try (RaftGroupCluster members = new RaftGroupCluster(directory, 3, NO_SNAPSHOTS)) {
            List<NodeId> ids = members.ids();
            commit(members, committed, 5);
            awaitAll(members, committed);
            members.close(ids.get(0));
            members.copy("n1", "older");
            members.open(ids.get(0));
            awaitAll(members, committed);
            members.close(ids.get(1));
            commit(members, committed, 5);
            ids.forEach(members::close);
            members.wipe(ids.get(0));
            members.copy("older", "n1");

            members.open(ids.get(0));
            members.open(ids.get(1));
            long sinceNs = System.nanoTime();
            RaftGroupCluster.await(
                    () -> {
                        assertEquals(
                                0,
                                members.all().stream().filter(it -> it.group().isLeader()).count(),
                                "leaders without n3");
                        return System.nanoTime() - sinceNs > TimeUnit.SECONDS.toNanos(3);
                    },
                    () -> "the time of an election");
            members.open(ids.get(2));

            awaitAll(members, committed);
        }
    }

    @Test
    void aQueuedAppendDoesNotBlockTheTransportWhenTheLeaderIsLost(@TempDir Path directory)
            throws Exception {
        List<String> committed = new ArrayList<>();
        CompletableFuture<Void> held = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        // With five members, the failover does not need the one that is held.
        try (RaftGroupCluster members = new RaftGroupCluster(directory, 5, NO_SNAPSHOTS)) {
            commit(members, committed, 1);
            awaitAll(members, committed);
            NodeId leader = members.leader().id();
            NodeId slow =
                    members.ids().stream().filter(id -> !id.equals(leader)).findAny().orElseThrow();
            try {
                // An idle follower only responds to heartbeats, on the thread that also appends.
                members.network()
                        .beforeNextSend(
                                slow,
                                () -> {
                                    held.complete(null);
                                    released.join();
                                });
                held.get();
                commit(members, committed, 1);
                members.network().drained(slow).get();

                members.network().partition(leader);

                // SOFAJRaft would give up waiting for the held thread after 15 s.
                members.network().drained(slow).get(10, TimeUnit.SECONDS);
                members.leaderOtherThan(leader);
                members.network().drained(slow).get(10, TimeUnit.SECONDS);
            } finally {
                released.complete(null);
            }
            members.network().heal(leader);
            awaitAll(members, committed);
        }
    }

    @Test
    void partitionedLeaderCommitsNothing(@TempDir Path directory) {
        List<String> committed = new ArrayList<>();
        try (RaftGroupCluster members = new RaftGroupCluster(directory, 3, NO_SNAPSHOTS)) {
            commit(members, committed, 5);
            Member old = members.leader();
            members.network().partition(old.id());
            WaystationException failure = RaftGroupCluster.tryCommit(old, "of the old leader");
            assertNotNull(failure);
            assertEquals(Category.RETRY, failure.category());
            commit(members, committed, 5);
            members.network().heal(old.id());
            awaitAll(members, committed);
        }
    }

    @Test
    void memberFarBehindGetsASnapshot(@TempDir Path directory) {
        List<String> committed = new ArrayList<>();
        try (RaftGroupCluster members =
                new RaftGroupCluster(directory, 3, new RaftTimes(700, 400, 1, 0))) {
            commit(members, committed, 5);
            awaitAll(members, committed);
            NodeId behind = follower(members);
            members.close(behind);
            // Several snapshots are needed, because each one trims the log only up to the previous
            // snapshot.
            for (int i = 0; i < 4; i++) {
                List<Integer> before = saves(members);
                commit(members, committed, 2);
                awaitSnapshots(members, before);
            }
            commit(members, committed, 2);
            // Restart the member while it is partitioned, so that loading its local snapshot is not
            // mistaken for loading one from the leader.
            members.network().partition(behind);
            Member restarted = members.open(behind);
            int loadsAtStart = restarted.machine().loads();
            members.network().heal(behind);
            awaitAll(members, committed);
            assertTrue(restarted.machine().loads() > loadsAtStart);
        }
        try (RaftGroupCluster again = new RaftGroupCluster(directory, 3, NO_SNAPSHOTS)) {
            commit(again, committed, 2);
            awaitAll(again, committed);
        }
    }

    @Test
    void memberWithLostDirectoryCatchesUp(@TempDir Path directory) throws IOException {
        List<String> committed = new ArrayList<>();
        try (RaftGroupCluster members = new RaftGroupCluster(directory, 3, NO_SNAPSHOTS)) {
            commit(members, committed, 5);
            NodeId wiped = follower(members);
            members.close(wiped);
            members.wipe(wiped);
            commit(members, committed, 5);
            members.open(wiped);
            awaitAll(members, committed);
        }
    }

    @Test
    void warmingUpMemberYieldsElection(@TempDir Path directory) {
        RaftTimes longWarmUp = new RaftTimes(700, 5000, 86_400, 3600);
        try (RaftGroupCluster members = new RaftGroupCluster(directory, 3, NO_SNAPSHOTS)) {
            for (int round = 0; round < 5; round++) {
                NodeId leader = members.leader().id();
                NodeId started = follower(members);
                members.close(started);
                members.open(started, longWarmUp);
                RaftGroupCluster.await(
                        () -> isKnownToAll(leader, members), () -> "all follow " + leader);
                members.network().partition(leader);
                assertNotEquals(started, members.leaderOtherThan(leader), "round " + round);
                members.network().heal(leader);
                members.close(started);
                members.open(started, NO_SNAPSHOTS);
            }
        }
    }

    @Test
    void allMembersReportTheLeader(@TempDir Path directory) {
        try (RaftGroupCluster members = new RaftGroupCluster(directory, 3, NO_SNAPSHOTS)) {
            RaftGroupCluster.await(
                    () -> members.all().stream().anyMatch(it -> isKnownToLead(it, members)),
                    () -> "everybody knows the leader");
        }
    }

    private static boolean isKnownToLead(Member leader, RaftGroupCluster members) {
        return leader.group().isLeader()
                && leader.machine().term() > 0
                && isKnownToAll(leader.id(), members);
    }

    private static boolean isKnownToAll(NodeId leader, RaftGroupCluster members) {
        return members.all().stream().allMatch(it -> leader.equals(it.group().leader()));
    }

    private static void commit(RaftGroupCluster members, List<String> committed, int count) {
        for (int i = 0; i < count; i++) {
            String command = "command " + committed.size();
            members.commit(command);
            committed.add(command);
        }
    }

    private static NodeId follower(RaftGroupCluster members) {
        NodeId leader = members.leader().id();
        return members.ids().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    }

    private static List<Integer> saves(RaftGroupCluster members) {
        return members.all().stream().map(it -> it.machine().saves()).toList();
    }

    /**
     * Waits until every member has taken another snapshot. A member takes one only if it has
     * applied new commands.
     */
    private static void awaitSnapshots(RaftGroupCluster members, List<Integer> before) {
        for (int i = 0; i < before.size(); i++) {
            int savesBefore = before.get(i);
            Member member = members.all().get(i);
            RaftGroupCluster.await(
                    () -> member.machine().saves() > savesBefore,
                    () -> "another snapshot of " + member.id());
        }
    }

    /**
     * Waits until all members have applied the committed commands in the same order. Duplicates are
     * allowed.
     */
    private static void awaitAll(RaftGroupCluster members, List<String> committed) {
        RaftGroupCluster.await(
                () -> {
                    List<String> first = members.all().getFirst().machine().commands();
                    return first.stream().distinct().toList().equals(committed)
                            && members.all().stream()
                                    .allMatch(it -> it.machine().commands().equals(first));
                },
                () ->
                        "the same commands everywhere: "
                                + members.all().stream()
                                        .map(it -> it.id() + " " + it.machine().commands())
                                        .toList());
    }
}
