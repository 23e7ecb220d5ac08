package io.waystation.controller;

import static io.waystation.controller.GroupFixture.A;
import static io.waystation.controller.GroupFixture.B;
import static io.waystation.controller.GroupFixture.C;
import static io.waystation.controller.GroupFixture.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.Election.Cause;
import io.waystation.controller.Election.Times;
import io.waystation.controller.Election.Votes;
import io.waystation.controller.GroupRecord.Phase;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Reach;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Tests the rules for elections, in-sync sets, members and voters. */
class ControllerStateTest {
    private final GroupFixture group = GroupFixture.running();

    @Test
    void firstElectionWaitsForAllMembersToRegister() {
        GroupFixture fresh = new GroupFixture();
        fresh.start(A);
        fresh.start(B);
        assertEquals(Verdict.NOT_ELECTABLE, fresh.elect(A, false, Set.of(A, B)));
        fresh.start(C);
        assertEquals(Verdict.CONFIRMED, fresh.elect(A));
        assertEquals(Term.of(0, 0, 1), fresh.group().term());
        assertEquals(Set.of(A), fresh.group().inSync());
    }

    @Test
    void adoptsGroupByElectingLongestLogInHigherTerm() {
        GroupFixture adopted = new GroupFixture();
        adopted.end(A, Term.of(0, 2, 9), 50);
        adopted.end(B, Term.of(0, 3, 4), 20);
        adopted.end(C, Term.of(0, 3, 4), 30);
        adopted.start(A);
        adopted.start(B);
        adopted.start(C);
        assertEquals(Verdict.NOT_ELECTABLE, adopted.elect(A));
        assertEquals(Verdict.NOT_ELECTABLE, adopted.elect(B));
        assertEquals(Verdict.CONFIRMED, adopted.elect(C));
        assertEquals(Term.of(0, 3, 5), adopted.group().term());
        assertEquals(Set.of(C), adopted.group().inSync());
    }

    @Test
    void adoptsGroupWithMissingReplicaOnlyByUncleanElection() {
        GroupFixture adopted = new GroupFixture();
        adopted.end(A, Term.of(0, 0, 9), 50);
        adopted.start(A);
        assertEquals(Verdict.NOT_ELECTABLE, adopted.elect(A, true, Set.of(A)));
        permit(adopted, A);
        assertEquals(Verdict.CONFIRMED, adopted.elect(A, true, Set.of(A)));
        assertEquals(Term.of(0, 1, 10), adopted.group().term());
    }

    @Test
    void electsOnlyFromTheInSyncSet() {
        group.alterInSync(A, Set.of(A, B));
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(C));
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(C, true, Set.of(C)));
        assertEquals(Verdict.CONFIRMED, group.elect(B));
        assertEquals(B, group.group().master());
        assertEquals(Term.of(0, 0, 2), group.group().term());
        assertEquals(Set.of(A, B), group.group().inSync());
    }

    @Test
    void permissionAllowsOneUncleanElection() {
        group.alterInSync(A, Set.of(A));
        permit(group, C);
        assertEquals(Verdict.CONFIRMED, group.elect(C, true, Set.of(C)));
        assertEquals(Term.of(0, 1, 2), group.group().term());
        assertEquals(Set.of(C), group.group().inSync());
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(B, true, Set.of(B)));
    }

    @Test
    void uncleanElectionAcceptsOnlyPermittedCandidate() {
        group.alterInSync(A, Set.of(A));
        permit(group, C);
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(B, true, Set.of(B, C)));
        group.start(B);
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(C, true, Set.of(C)), "a later version");
    }

    @Test
    void uncleanMasterContinuesAfterReservedPositions() {
        Reach before = group.group().reservedPositions();
        assertEquals(new Reach(0, PositionLimits.HEADROOM), before);
        group.alterInSync(A, Set.of(A));
        permit(group, C);
        group.elect(C, true, Set.of(C));
        Reach after = group.group().reservedPositions();
        assertEquals(before.limit(), after.start());
        assertEquals(after.start() + PositionLimits.HEADROOM, after.limit());
        group.elect(C);
        assertEquals(after, group.group().reservedPositions(), "nothing was lost");
    }

    @Test
    void cleanElectionRevokesUncleanPermission() {
        permit(group, C);
        assertEquals(Verdict.CONFIRMED, group.elect(B, true, Set.of(B)));
        assertEquals(0, group.group().term().generation());
        assertNull(group.group().uncleanCandidate());
    }

    @Test
    void mergesElectionReportsIdempotentlyInAnyOrder() {
        Term term = Term.of(0, 0, 7);
        Election truncation = Election.truncated(term, C, 12);
        Election stopped = Election.causedBy(term, Cause.STOPPED);
        Election elected = Election.observed(term, new Times(1, 2, 3, 0), new Votes(2, 3));
        Election served = Election.served(term, A, Cause.UNKNOWN, new Times(0, 0, 0, 4));
        for (Election report : List.of(truncation, stopped, elected, served)) {
            assertEquals(Verdict.CONFIRMED, group.apply(new RecordElection(GROUP, report)));
            assertEquals(Verdict.ALREADY_APPLIED, group.apply(new RecordElection(GROUP, report)));
        }
        assertEquals(
                new Election(
                        term,
                        A,
                        Cause.STOPPED,
                        new Times(1, 2, 3, 4),
                        new Votes(2, 3),
                        Map.of(C, 12L)),
                lastElection());
    }

    private Election lastElection() {
        return group.state().elections().of(GROUP).getFirst();
    }

    @Test
    void recordsCauseOfEachElection() {
        assertEquals(Cause.FIRST, lastElection().cause());
        group.alterInSync(A, Set.of(A, B, C));
        assertEquals(Verdict.CONFIRMED, group.elect(B));
        assertEquals(Cause.LOST, lastElection().cause());
        assertEquals(B, lastElection().master());
        GroupRecord current = group.group();
        assertEquals(Verdict.CONFIRMED, handOver(group, B, current.term(), current.version(), A));
        assertEquals(Cause.HANDED_OVER, lastElection().cause());
        group.alterInSync(A, Set.of(A));
        permit(group, C);
        assertEquals(Verdict.CONFIRMED, group.elect(C, true, Set.of(C)));
        assertEquals(Cause.LOST_MESSAGES, lastElection().cause());
    }

    @Test
    void keepsTheLastElectionsOfAGroup() {
        for (int i = 2 * Elections.KEPT_MAX; i > 0; i--) {
            Verdict _ =
                    group.apply(
                            new RecordElection(
                                    GROUP, Election.causedBy(Term.of(0, 0, i), Cause.LOST)));
        }
        List<Election> kept = group.state().elections().of(GROUP);
        assertEquals(Elections.KEPT_MAX, kept.size());
        assertEquals(Term.of(0, 0, 2 * Elections.KEPT_MAX), kept.getFirst().term());
        assertEquals(Term.of(0, 0, Elections.KEPT_MAX + 1), kept.getLast().term());
    }

    @Test
    void refusesStaleVersion() {
        long before = group.group().version();
        group.start(C);
        assertEquals(
                Verdict.STALE_VERSION,
                group.apply(
                        new GroupCommand.AlterInSync(
                                GROUP, A, group.group().term(), before, Set.of(A, B))));
        assertEquals(
                Verdict.STALE_VERSION,
                group.apply(new GroupCommand.Elect(GROUP, before, B, Map.of(), false)));
        assertEquals(Verdict.STALE_VERSION, group.apply(new GroupCommand.Reaffirm(GROUP, before)));
        assertEquals(
                Verdict.STALE_VERSION,
                group.apply(new GroupCommand.PermitUnclean(GROUP, before, C)));
        assertEquals(Set.of(A, B, C), group.group().inSync());
    }

    @Test
    void refusesInSyncChangeFromNonMasterOrStaleTerm() {
        assertEquals(Verdict.NOT_MASTER, group.alterInSync(B, Set.of(B)));
        Term past = group.group().term();
        group.elect(B);
        assertEquals(
                Verdict.NOT_MASTER,
                group.apply(
                        new GroupCommand.AlterInSync(
                                GROUP, B, past, group.group().version(), Set.of(B))));
        assertEquals(
                Verdict.NOT_MASTER,
                group.apply(
                        new GroupCommand.AlterInSync(
                                GROUP, A, past, group.group().version(), Set.of(A))));
    }

    @Test
    void refusesInSyncSetWithoutMasterOrWithNonMembers() {
        assertEquals(Verdict.INVALID, group.alterInSync(A, Set.of(B, C)));
        assertEquals(Verdict.INVALID, group.alterInSync(A, Set.of(A, new NodeId("x"))));
        assertEquals(
                Verdict.NOT_A_MEMBER,
                group.start(new NodeId("x"), GroupFixture.identity(new NodeId("x"))));
    }

    @Test
    void masterRestartEndsMastership() {
        group.start(A);
        assertNull(group.group().master());
        assertEquals(Set.of(A, B, C), group.group().inSync());
        assertEquals(Verdict.NOT_MASTER, group.alterInSync(A, Set.of(A)));
        assertEquals(Verdict.CONFIRMED, group.elect(A));
        assertEquals(Term.of(0, 0, 2), group.group().term());
    }

    @Test
    void registersEachIncarnationOnce() {
        GroupRecord before = group.group();
        Registration last = Objects.requireNonNull(before.registrations().get(B));
        GroupCommand again = new GroupCommand.Register(GROUP, B, last.incarnation(), last.report());
        assertEquals(Verdict.ALREADY_APPLIED, group.apply(again));
        assertEquals(before, group.group());
    }

    @Test
    void wipedReplicaLeavesInSyncSetUntilMasterAddsIt() {
        group.startWiped(B);
        assertEquals(Set.of(A, C), group.group().inSync());
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(B));
        assertEquals(Verdict.CONFIRMED, group.alterInSync(A, Set.of(A, B, C)));
        assertEquals(Verdict.CONFIRMED, group.elect(B));
    }

    @Test
    void doesNotElectLastInSyncReplicaWithEmptyDisk() {
        group.alterInSync(A, Set.of(A));
        group.startWiped(A);
        assertEquals(Phase.IN_DOUBT, group.group().phase());
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(A));
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(B));
        group.start(A);
        assertEquals(Verdict.CONFIRMED, group.elect(A), "the old disk is back");
    }

    @Test
    void powerCutUnderAsyncFlushRemovesReplicaFromInSyncSet() {
        group.startAfterPowerCut(B, "boot-2");
        assertEquals(
                Set.of(A, B, C), group.group().inSync(), "the previous incarnation used fsync");
        group.startAfterPowerCut(B, "boot-2");
        assertEquals(Set.of(A, B, C), group.group().inSync(), "only the process was killed");
        group.startAfterPowerCut(B, "boot-3");
        assertEquals(Set.of(A, C), group.group().inSync());
    }

    @Test
    void electsLongestLogOnceAllReturnFromPowerCut() {
        for (NodeId node : List.of(A, B, C)) {
            group.startAfterPowerCut(node, "boot-1");
        }
        group.elect(A);
        Term term = group.group().term();
        group.end(A, term, 10);
        group.end(B, term, 12);
        group.end(C, term, 11);
        group.startAfterPowerCut(A, "boot-2");
        group.startAfterPowerCut(C, "boot-2");
        assertEquals(Set.of(B), group.group().inSync());
        group.startAfterPowerCut(B, "boot-2");
        assertEquals(Phase.IN_DOUBT, group.group().phase());
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(B, false, Set.of(A, B)));
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(A));
        assertEquals(Verdict.CONFIRMED, group.elect(B));
        assertEquals(1, group.group().term().generation());
        assertEquals(Set.of(B), group.group().inSync());
    }

    @Test
    void cleanRestartDoesNotClearPossibleTailLoss() {
        group.alterInSync(A, Set.of(A));
        group.startAfterPowerCut(A, "boot-1");
        group.startAfterPowerCut(A, "boot-2");
        group.start(A, new ReplicaIdentity("a-data", "a-disk", "boot-2", true, false));
        assertEquals(Phase.IN_DOUBT, group.group().phase());
        group.elect(A);
        assertEquals(1, group.group().term().generation());
    }

    @Test
    void changesMembersButNeverRemovesMaster() {
        NodeId d = new NodeId("d");
        assertEquals(Verdict.INVALID, configure(List.of(B, C)));
        assertEquals(Verdict.INVALID, configure(List.of()));
        assertEquals(Verdict.CONFIRMED, configure(List.of(A, B, C, d)));
        assertEquals(
                Verdict.INVALID, group.alterInSync(A, Set.of(A, B, C, d)), "it has not reported");
        group.start(d, GroupFixture.identity(d));
        assertEquals(Verdict.CONFIRMED, group.alterInSync(A, Set.of(A, B, d)));
        assertEquals(Verdict.CONFIRMED, configure(List.of(A, B, d)));
        assertFalse(group.group().registrations().containsKey(C));
        assertEquals(Verdict.ALREADY_APPLIED, configure(List.of(A, B, d)));
        assertEquals(Verdict.INVALID, configure(List.of(A, A, B, d)));
        assertEquals(Verdict.CONFIRMED, configure(List.of(A, d)));
        assertEquals(Set.of(A, d), group.group().inSync());
    }

    @Test
    void refusesUnknownGroupAndGroupWithoutMembers() {
        assertEquals(
                Verdict.GROUP_UNKNOWN,
                ControllerState.EMPTY.apply(new GroupCommand.Reaffirm(GROUP, 1)).verdict());
        assertTrue(
                ControllerState.EMPTY
                        .apply(new GroupCommand.Configure(GROUP, List.of()))
                        .state()
                        .groups()
                        .isEmpty());
    }

    private Verdict configure(List<NodeId> members) {
        return group.apply(new GroupCommand.Configure(GROUP, members));
    }

    private static void permit(GroupFixture fixture, NodeId candidate) {
        assertEquals(
                Verdict.CONFIRMED,
                fixture.apply(
                        new GroupCommand.PermitUnclean(
                                GROUP, fixture.group().version(), candidate)));
    }

    @Test
    void masterHandsOverToInSyncReplica() {
        GroupFixture group = GroupFixture.running();
        long version = group.group().version();
        Term term = group.group().term();
        assertEquals(Verdict.CONFIRMED, handOver(group, A, term, version, B));
        assertEquals(B, group.group().master());
        assertTrue(group.group().term().compareTo(term) > 0);
        assertEquals(Set.of(A, B, C), group.group().inSync());
        assertEquals(Verdict.NOT_MASTER, handOver(group, A, term, version, C));
    }

    @Test
    void handOverRequiresMasterCurrentVersionAndInSyncCandidate() {
        GroupFixture group = GroupFixture.running();
        group.alterInSync(A, Set.of(A, B));
        long version = group.group().version();
        Term term = group.group().term();
        assertEquals(Verdict.NOT_MASTER, handOver(group, B, term, version, C));
        assertEquals(Verdict.STALE_VERSION, handOver(group, A, term, version - 1, B));
        assertEquals(Verdict.NOT_ELECTABLE, handOver(group, A, term, version, C));
        assertEquals(A, group.group().master());
    }

    @Test
    void votersChangeOneAtATimeAndInvalidateAgreements() {
        ControllerState first = GroupFixture.running().state();
        ControllerState one = change(first, 0, Map.of(A, 0, B, 0, C, 0));
        assertEquals(new VoterSet(1, Map.of(A, 0, B, 0, C, 0)), one.voters());
        assertEquals(Verdict.STALE_VERSION, verdict(one, 0, Map.of(A, 0, B, 0)));
        assertEquals(Verdict.INVALID, verdict(one, 1, Map.of(A, 0)), "removes two voters");
        assertEquals(Verdict.INVALID, verdict(one, 1, Map.of(A, 0, B, 0, C, 1)), "another disk");
        assertEquals(Verdict.INVALID, verdict(one, 1, one.voters().members()));
        ControllerState two = change(one, 1, Map.of(A, 0, B, 0));
        assertEquals(version(one) + 1, version(two));
        assertEquals(Map.of(A, 0, B, 0, C, 1), two.voters().towards(Map.of(A, 0, C, 1)));
    }

    private static long version(ControllerState state) {
        return Objects.requireNonNull(state.group(GROUP)).version();
    }

    private static ControllerState change(
            ControllerState state, long expected, Map<NodeId, Integer> members) {
        ControllerState.Outcome outcome = state.apply(new ChangeVoters(expected, members));
        assertEquals(Verdict.CONFIRMED, outcome.verdict());
        return outcome.state();
    }

    private static Verdict verdict(
            ControllerState state, long expected, Map<NodeId, Integer> members) {
        return state.apply(new ChangeVoters(expected, members)).verdict();
    }

    private static Verdict handOver(
            GroupFixture group, NodeId master, Term term, long version, NodeId candidate) {
        return group.apply(
                new GroupCommand.HandOver(GROUP, master, term, version, candidate, LogEnd.EMPTY));
    }
}
