package io.waystation.controller.election;

import static io.waystation.controller.GroupFixture.A;
import static io.waystation.controller.GroupFixture.B;
import static io.waystation.controller.GroupFixture.C;
import static io.waystation.controller.GroupFixture.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupFixture;
import io.waystation.controller.Verdict;
import io.waystation.controller.election.ElectionPlanner.Observation;
import io.waystation.controller.election.ElectionPlanner.RequestAgreement;
import io.waystation.controller.election.ElectionPlanner.Submit;
import io.waystation.controller.election.ElectionPlanner.SubmitLater;
import io.waystation.controller.election.ElectionPlanner.Wait;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.LogEnd;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;

/** Tests the controller leader's steps towards an election. */
class ElectionPlannerTest {
    private static final NodeId V1 = new NodeId("v1");
    private static final NodeId V2 = new NodeId("v2");

    private final GroupFixture group = GroupFixture.running();
    private final ElectionPlanner planner = new ElectionPlanner(3);

    @Test
    void waitsWhileMasterIsHealthy() {
        assertEquals(new Wait(), next(Set.of(), Set.of(), Map.of(A, end(1), B, end(9))));
        assertEquals(new Wait(), next(Set.of(V1), Set.of(), Map.of(B, end(9))));
    }

    @Test
    void requestsAgreementWhenMajorityOfPromisesExpired() {
        assertEquals(
                new RequestAgreement(group.group().version()),
                next(Set.of(V1, V2), Set.of(), Map.of(B, end(9))));
    }

    @Test
    void electsTheLongestReachableLogOfTheSetWhenAMajorityAgrees() {
        group.alterInSync(A, Set.of(A, B));
        Map<NodeId, LogEnd> ends = Map.of(B, end(5), C, end(9));
        assertEquals(elect(B, ends), next(Set.of(), Set.of(V1, V2), ends));
        assertEquals(new Wait(), next(Set.of(), Set.of(V1, V2), Map.of(C, end(9))));
    }

    @Test
    void prefersFirstMemberAmongEqualLogs() {
        Map<NodeId, LogEnd> ends = Map.of(C, end(5), B, end(5));
        assertEquals(elect(B, ends), next(Set.of(), Set.of(V1, V2), ends));
    }

    @Test
    void reaffirmsMasterThatReturns() {
        assertEquals(
                new Submit(new GroupCommand.Reaffirm(GROUP, group.group().version())),
                next(Set.of(), Set.of(V1), Map.of(A, end(1))));
    }

    /**
     * A new registration does not prove that the master has restarted. It may be a delayed message
     * from an earlier start, while the running master still holds its lease.
     */
    @Test
    void needsAgreementEvenIfMasterAppearsRestarted() {
        group.start(A);
        Map<NodeId, LogEnd> ends = Map.of(A, end(7), B, end(5));
        assertEquals(new Wait(), next(Set.of(V1), Set.of(), ends));
        assertEquals(
                new RequestAgreement(group.group().version()),
                next(Set.of(V1, V2), Set.of(), ends));
        assertEquals(elect(A, ends), next(Set.of(), Set.of(V1, V2), ends));
    }

    @Test
    void electsUncleanlyOnlyWithoutInSyncReplica() {
        group.alterInSync(A, Set.of(A, B));
        group.apply(new GroupCommand.PermitUnclean(GROUP, group.group().version(), C));
        Map<NodeId, LogEnd> both = Map.of(B, end(5), C, end(9));
        assertEquals(unclean(B, both), next(Set.of(), Set.of(V1, V2), both));
        Map<NodeId, LogEnd> one = Map.of(C, end(9));
        assertEquals(unclean(C, one), next(Set.of(), Set.of(V1, V2), one));
    }

    @Test
    void fallsBackToDrainedNodeIfNoOtherIsReachable() {
        group.drain(B);
        group.alterInSync(A, Set.of(A, B));
        Map<NodeId, LogEnd> withoutA = Map.of(B, end(5), C, end(5));
        GroupCommand fallback =
                new GroupCommand.Elect(GROUP, group.group().version(), B, withoutA, false);
        assertEquals(new SubmitLater(fallback), next(Set.of(), Set.of(V1, V2), withoutA));
        Map<NodeId, LogEnd> both = Map.of(A, end(1), B, end(5));
        assertEquals(elect(A, both), next(Set.of(), Set.of(V1, V2), both));
        assertEquals(Verdict.NOT_ELECTABLE, group.elect(B));
        assertEquals(Verdict.CONFIRMED, group.apply(fallback));
        assertEquals(B, group.group().master());
    }

    @Test
    void adoptsLongestLogOnceAllAreReachable() {
        GroupFixture adopted = new GroupFixture();
        adopted.start(A);
        adopted.start(B);
        Map<NodeId, LogEnd> some = Map.of(A, end(1), B, end(2));
        assertEquals(new Wait(), planner.next(adopted.group(), observation(some)));
        adopted.start(C);
        assertEquals(new Wait(), planner.next(adopted.group(), observation(some)));
        Map<NodeId, LogEnd> all = Map.of(A, end(1), B, end(2), C, end(0));
        assertEquals(
                new Submit(new GroupCommand.Elect(GROUP, adopted.group().version(), B, all, false)),
                planner.next(adopted.group(), observation(all)));
    }

    private static Observation observation(Map<NodeId, LogEnd> ends) {
        return new Observation(Set.of(), Set.of(), ends);
    }

    private ElectionPlanner.Step next(
            Set<NodeId> expired, Set<NodeId> agreed, Map<NodeId, LogEnd> ends) {
        return planner.next(group.group(), new Observation(expired, agreed, ends));
    }

    private Submit elect(NodeId candidate, Map<NodeId, LogEnd> ends) {
        return new Submit(
                new GroupCommand.Elect(GROUP, group.group().version(), candidate, ends, false));
    }

    private Submit unclean(NodeId candidate, Map<NodeId, LogEnd> ends) {
        return new Submit(
                new GroupCommand.Elect(GROUP, group.group().version(), candidate, ends, true));
    }

    private static LogEnd end(long index) {
        return new LogEnd(index, Term.of(0, 0, 1), index * 10);
    }
}
