package io.waystation.controller.recovery;

import static io.waystation.controller.GroupFixture.A;
import static io.waystation.controller.GroupFixture.B;
import static io.waystation.controller.GroupFixture.C;
import static io.waystation.controller.GroupFixture.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.ChangeVoters;
import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupFixture;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.GroupRecord.Phase;
import io.waystation.controller.Verdict;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.LogEnd;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Tests the state with which voter b continues after the other voters are lost. */
final class RecoveryRulesTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final LogEnd END = new LogEnd(10, Term.of(0, 0, 1), 1_000);

    private static RecoveryRules rules(GroupFixture fixture, String strategy, NodeId... lost) {
        Verdict _ = fixture.apply(new ChangeVoters(0, Map.of(A, 0, B, 0, C, 0)));
        return new RecoveryRules(
                fixture.state(), B, Set.of(lost), Map.of(GROUP, END), Map.of(GROUP, strategy));
    }

    private static GroupRecord recovered(RecoveryRules rules) {
        return Objects.requireNonNull(rules.state(7, NOW_MS).group(GROUP));
    }

    @Test
    void anInSyncSurvivorContinuesBeyondEveryReservedPosition() {
        GroupFixture fixture = GroupFixture.running();
        RecoveryRules rules = rules(fixture, "async", A, C);

        GroupRecord group = recovered(rules);

        assertEquals(Set.of(B), group.inSync());
        assertEquals("async", group.strategyEpoch().strategy());
        assertTrue(group.reservedPositions().start() > fixture.group().reservedPositions().limit());
        assertTrue(group.term().generation() > fixture.group().term().generation());
        assertTrue(rules.commitsWholeLog(fixture.group()));
        assertEquals("the last messages of the lost master", rules.plans().getFirst().loss());
    }

    @Test
    void aSurvivorThatMissedAnElectionDoesNotCommitItsTail() {
        GroupFixture fixture = GroupFixture.running();
        assertEquals(Verdict.CONFIRMED, fixture.elect(C));
        assertEquals(Verdict.CONFIRMED, fixture.alterInSync(C, Set.of(A, C)));
        RecoveryRules rules = rules(fixture, "sync", A, C);

        assertFalse(rules.commitsWholeLog(fixture.group()));
        assertEquals(fixture.group().term(), recovered(rules).strategyEpoch().start().term());
        assertEquals(
                "all messages since the survivors fell out of sync",
                rules.plans().getFirst().loss());
    }

    @Test
    void otherSurvivorsTakePartInTheElection() {
        GroupRecord group = recovered(rules(GroupFixture.running(), "sync", A));

        assertEquals(Set.of(B, C), group.inSync());
        assertEquals(Phase.IN_DOUBT, group.phase());
    }

    @Test
    void aGroupThatLostNoReplicaGetsNoGap() {
        GroupFixture fixture = GroupFixture.running();

        GroupRecord group = recovered(rules(fixture, "sync"));

        assertEquals(Phase.ADOPTING, group.phase());
        assertEquals(fixture.group().reservedPositions(), group.reservedPositions());
    }

    @Test
    void aRaftGroupPassesThroughSyncOnlyIfItHasLostItsMajority() {
        assertTrue(recovered(rules(new GroupFixture(), "raft", A)).strategyEpoch().isFirst());

        GroupRecord group = recovered(rules(new GroupFixture(), "raft", A, C));

        assertEquals("sync", group.strategyEpoch().strategy());
        assertEquals("a+b+c", group.options().get(Configuration.MEMBERS));
        assertTrue(group.reservedPositions().start() > END.position());
    }

    @Test
    void aSecondRecoveryPrevailsEvenIfTheClockWasSetBack() {
        RecoveryRules rules = rules(GroupFixture.running(), "sync", A, C);
        ControllerState first = rules.state(7, NOW_MS);

        ControllerState second =
                new RecoveryRules(first, B, rules.lost(), rules.logs(), rules.initialStrategies())
                        .state(8, 0);

        assertTrue(second.voters().recovery() > first.voters().recovery());
        assertEquals(Map.of(B, 8), second.voters().members());
        assertEquals(List.of(A, B, C), second.configuration().voters());
    }
}
