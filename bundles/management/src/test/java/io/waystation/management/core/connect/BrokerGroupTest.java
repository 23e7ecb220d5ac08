package io.waystation.management.core.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.GroupRecord;
import io.waystation.controller.Registration;
import io.waystation.internal.call.PreviousRelease;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.internal.replication.ZonePolicy;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.Drain;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.cluster.ReplicaChange;
import io.waystation.management.cluster.RestartEffect;
import io.waystation.management.cluster.RestartEffect.Outcome;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Reach;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests how the controller's records and the replicas' reports are combined, and the previews that
 * use the result.
 */
final class BrokerGroupTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final Term TERM = Term.of(0, 0, 2);

    /**
     * Returns a group in which n1 is master, n2 is in sync, and n3 is out of sync and unreachable.
     */
    private static BrokerGroup group() {
        return GroupReader.decided(
                record(Set.of(N1, N2)),
                List.of(report("n1", "master", 900), report("n2", "slave", 700)));
    }

    private static GroupRecord record(Set<NodeId> inSync) {
        return record(inSync, Map.of());
    }

    private static GroupRecord record(Set<NodeId> inSync, Map<String, String> options) {
        return record(List.of(N1, N2, N3), inSync, options);
    }

    private static GroupRecord record(
            List<NodeId> members, Set<NodeId> inSync, Map<String, String> options) {
        ReplicaIdentity identity = new ReplicaIdentity("id", "disk", "boot", true, true);
        Registration registration =
                new Registration(1, 1, new ReplicaReport(identity, LogEnd.EMPTY), identity, false);
        return new GroupRecord(
                new GroupName("g1"),
                members,
                7,
                TERM,
                N1,
                GroupRecord.Phase.SETTLED,
                inSync,
                Set.of(),
                Map.of(N1, registration, N2, registration, N3, registration),
                null,
                options,
                Era.FIRST,
                Reach.ANY);
    }

    private static ReplicaFacts report(String node, String role, long appended) {
        return new ReplicaFacts(
                node + ":10911",
                PreviousRelease.status(
                        Map.of(
                                "waystation.node", node,
                                "waystation.zone", "room-1",
                                "waystation.role", role,
                                "waystation.master", "n1",
                                "waystation.term", Long.toString(TERM.value()),
                                "waystation.inSync", "n1,n2",
                                "waystation.strategy", "sync",
                                "waystation.minInSync", "2",
                                "waystation.committed", "600",
                                "waystation.appended", Long.toString(appended))));
    }

    @Test
    void takesMasterFromControllerAndPositionsFromReplicas() {
        BrokerGroup group = group();
        assertEquals("n1", group.master());
        assertEquals("0.0.2", group.term());
        assertEquals("sync", group.strategy());
        assertEquals(2, group.minInSync());
        assertEquals(
                List.of(
                        replica("n1", Replica.State.MASTER, true, 900, 0),
                        replica("n2", Replica.State.SLAVE, true, 700, 200),
                        new Replica(
                                "n3",
                                "",
                                "",
                                Replica.State.SILENT,
                                false,
                                false,
                                false,
                                false,
                                -1,
                                -1,
                                -1)),
                group.replicas());
    }

    private static Replica replica(
            String node, Replica.State state, boolean inSync, long appended, long lagBytes) {
        return new Replica(
                node,
                "room-1",
                node + ":10911",
                state,
                inSync,
                inSync,
                false,
                false,
                600,
                appended,
                lagBytes);
    }

    @Test
    void buildsStandaloneGroupFromReplicaReport() {
        BrokerGroup group = GroupReader.standalone("g1", List.of(report("n1", "master", 900)));
        assertEquals(BrokerGroup.Knowledge.ALONE, group.knowledge());
        assertEquals("n1", group.master());
        assertEquals(List.of("n1"), group.members());
        assertFalse(HandOver.of(group, "n1").isPossible());
    }

    @Test
    void prefersMasterReportWithoutController() {
        BrokerGroup group =
                GroupReader.standalone(
                        "g1", List.of(report("n2", "slave", 700), report("n1", "master", 900)));
        assertEquals(List.of("n2", "n1"), group.members());
        assertEquals(200, group.replicas().getFirst().lagBytes());
    }

    @Test
    void groupWithUnreachableReplicaHasNoMaster() {
        BrokerGroup group =
                GroupReader.standalone(
                        "g1", List.of(new ReplicaFacts("h:10911", BrokerStatus.NONE)));
        assertEquals("", group.master());
        assertEquals("", group.term());
        assertEquals(Replica.State.SILENT, group.replicas().getFirst().state());
    }

    @Test
    void handoverRequiresReachableInSyncReplica() {
        BrokerGroup group = group();
        assertTrue(HandOver.of(group, "n2").isPossible());
        assertEquals("n1", HandOver.of(group, "n2").from());
        assertRefused(
                group,
                "n3",
                "n3 cannot become master of g1: it is not in sync; the in-sync replicas are n1,"
                        + " n2");
        assertRefused(group, "n1", "n1 is master of g1 already");
        assertRefused(group, "n9", "n9 cannot become master of g1: it has no replica");
        BrokerGroup silent =
                GroupReader.decided(record(Set.of(N1, N2)), List.of(report("n1", "master", 900)));
        assertRefused(silent, "n2", "n2 cannot become master of g1: it does not respond");
    }

    @Test
    void selfElectedGroupHandsOverOnlyToInSyncReplica() {
        BrokerGroup group =
                GroupReader.selfElected(
                        record(Set.of()),
                        List.of(report("n2", "slave", 700), report("n1", "master", 900)));
        assertEquals(BrokerGroup.Knowledge.SELF_ELECTED, group.knowledge());
        assertEquals(List.of("n1", "n2", "n3"), group.members());
        assertTrue(HandOver.of(group, "n2").isPossible());
        assertRefused(group, "n1", "n1 is master of g1 already");
        assertRefused(
                group,
                "n3",
                "n3 cannot become master of g1: it is not in sync; the in-sync replicas are n1,"
                        + " n2");
    }

    @Test
    void raftReplicaRemainsAMemberWhileItIsRebuilt() {
        BrokerGroup group = raftGroup(List.of(N1, N2), "n1+n2+n3");
        assertEquals(List.of("n1", "n2", "n3"), group.members());
        assertRefused(group, "n3", "n3 cannot become master of g1: it is not in sync");
        assertEquals(List.of("n1", "n2", "n3", "n4"), ReplicaChange.adding(group, "n4").members());
        assertTrue(ReplicaChange.removing(group, "n3").isPossible());
    }

    @Test
    void rebuiltRaftReplicaCanBecomeMasterBeforeTheControllerRecordsIt() {
        assertEquals(
                Text.EMPTY, HandOver.of(raftGroup(List.of(N1, N3), "n1+n2+n3"), "n2").obstacle());
    }

    @Test
    void leavingRaftReplicaRemainsAMemberWhileItVotes() {
        assertEquals(List.of("n1", "n2", "n3"), raftGroup(List.of(N1, N2, N3), "n1+n2").members());
    }

    /** Returns a group whose master n1 reports that n2 is in sync. */
    private static BrokerGroup raftGroup(List<NodeId> recordedVoters, String desired) {
        return GroupReader.selfElected(
                record(recordedVoters, Set.of(), Map.of("members", desired)),
                List.of(
                        report("n1", "master", 900),
                        report("n2", "slave", 900),
                        report("n3", "slave", 0)));
    }

    @Test
    void drainRequiresAnotherElectableReplica() {
        assertEquals(
                List.of(new HandOver("g1", "n1", "n2", Text.EMPTY)),
                Drain.plan(List.of(group()), "n1"));
        assertEquals(List.of(), Drain.plan(List.of(group()), "n2"));
        assertEquals(List.of(), Drain.plan(List.of(group()), "n9"));
        BrokerGroup drained =
                GroupReader.decided(
                        record(Set.of(N1, N2), Map.of("drained", "n2")),
                        List.of(report("n1", "master", 900), report("n2", "slave", 700)));
        assertRefused(drained, "n2", "n2 cannot become master of g1: its node is drained");
        assertFalse(drained.replicas().get(1).inDoubt());
        assertEquals(
                List.of("no other replica of group g1 could be master instead of n1"),
                obstacles(drained, "n1"));
    }

    @Test
    void plansDrainOfSelfElectedGroup() {
        List<ReplicaFacts> reports =
                List.of(report("n1", "master", 900), report("n2", "slave", 700));
        BrokerGroup group = GroupReader.selfElected(record(Set.of()), reports);
        assertEquals(
                List.of(new HandOver("g1", "n1", "n2", Text.EMPTY)),
                Drain.plan(List.of(group), "n1"));
        BrokerGroup drained =
                GroupReader.selfElected(record(Set.of(), Map.of("drained", "n2")), reports);
        assertRefused(drained, "n2", "n2 cannot become master of g1: its node is drained");
    }

    @Test
    void removalRequiresEnoughRemainingInSyncReplicas() {
        BrokerGroup all =
                GroupReader.decided(
                        record(Set.of(N1, N2, N3)),
                        List.of(report("n1", "master", 900), report("n2", "slave", 700)));
        ReplicaChange change = ReplicaChange.removing(all, "n1");
        assertEquals(
                new ReplicaChange("g1", "n1", List.of("n2", "n3"), Text.EMPTY, change.warning()),
                change);
        assertTrue(change.warning().contains("g1 has no redundancy"), change::warning);
        BrokerGroup tolerant =
                GroupReader.decided(
                        record(Set.of(N1, N2, N3), Map.of("minInSync", "1")),
                        List.of(report("n1", "master", 900), report("n2", "slave", 700)));
        assertEquals("", ReplicaChange.removing(tolerant, "n1").warning());
        assertEquals("", ReplicaChange.removing(group(), "n3").obstacle().toString());
        assertEquals(
                "1 replicas of g1 would be in sync, but writes require minInSync=2",
                ReplicaChange.removing(group(), "n1").obstacle().toString());
        assertEquals(
                "n9 has no replica of g1; the replicas are on n1, n2, n3",
                ReplicaChange.removing(group(), "n9").obstacle().toString());
        BrokerGroup alone =
                GroupReader.decided(record(Set.of(N1)), List.of(report("n1", "master", 900)));
        assertEquals(
                "n1 is the only reachable in-sync replica of g1",
                ReplicaChange.removing(alone, "n1").obstacle().toString());
    }

    @Test
    void addsReplicaOnlyOnNodeWithoutOne() {
        assertEquals(
                new ReplicaChange("g1", "n4", List.of("n1", "n2", "n3", "n4"), Text.EMPTY, ""),
                ReplicaChange.adding(group(), "n4"));
        assertEquals(
                "n2 already has a replica of g1",
                ReplicaChange.adding(group(), "n2").obstacle().toString());
    }

    @Test
    void removalFromSelfElectedGroupKeepsMajorityInSync() {
        BrokerGroup group =
                GroupReader.selfElected(record(Set.of()), List.of(report("n1", "master", 900)));
        assertTrue(ReplicaChange.adding(group, "n4").isPossible());
        assertTrue(ReplicaChange.removing(group, "n3").isPossible());
        assertEquals(
                "only 1 of the other 2 replicas of g1 are in sync, but a majority is required",
                ReplicaChange.removing(group, "n2").obstacle().toString());
    }

    private static List<String> obstacles(BrokerGroup group, String node) {
        return Drain.plan(List.of(group), node).stream()
                .map(HandOver::obstacle)
                .map(Text::toString)
                .toList();
    }

    private static void assertRefused(BrokerGroup group, String to, String message) {
        ManagementException refusal =
                assertThrows(ManagementException.class, () -> HandOver.of(group, to).check());
        assertEquals(Reason.INVALID, refusal.reason());
        assertTrue(refusal.getMessage().startsWith(message), refusal.getMessage());
    }

    @Test
    void restartAffectsGroupsWithTooFewOtherReplicas() {
        BrokerGroup group = group();
        assertEquals(effect(Outcome.TAKES_NOTHING, "n2"), restart(group, "n1"));
        assertEquals(effect(Outcome.TAKES_NOTHING, ""), restart(group, "n2"));
        assertEquals(effect(Outcome.GOES_ON, ""), restart(group, "n3"));
        assertEquals(List.of(), restart(group, "n4"));
        BrokerGroup enough =
                GroupReader.decided(
                        record(Set.of(N1, N2), Map.of("minInSync", "1")),
                        List.of(report("n1", "master", 900), report("n2", "slave", 700)));
        assertEquals(effect(Outcome.HANDS_OVER, "n2"), restart(enough, "n1"));
        BrokerGroup alone = GroupReader.standalone("g1", List.of(report("n1", "master", 900)));
        assertEquals(effect(Outcome.IS_AWAY, ""), restart(alone, "n1"));
    }

    @Test
    void restartingTheOnlyReplicaOfAZoneStopsWritesUnlessTheGroupDegrades() {
        BrokerGroup group =
                GroupReader.decided(
                        record(Set.of(N1, N2, N3)),
                        List.of(
                                report("n1", "master", 900),
                                report("n2", "slave", 900),
                                report("n3", "slave", 900)));
        Map<NodeId, String> zones = Map.of(N1, "a", N2, "a", N3, "b");
        ZonePolicy refuse = new ZonePolicy(2, BelowMinimum.REFUSE, zones);
        ZonePolicy degrade = new ZonePolicy(2, BelowMinimum.DEGRADE, zones);
        assertEquals(Outcome.TAKES_NOTHING, RestartEffect.of(group, refuse, "n3").outcome());
        assertEquals(Outcome.GOES_ON, RestartEffect.of(group, refuse, "n2").outcome());
        assertEquals(Outcome.GOES_ON, RestartEffect.of(group, degrade, "n3").outcome());
    }

    private static List<RestartEffect> restart(BrokerGroup group, String node) {
        return RestartEffect.of(new GroupReader.Reading(null, List.of(group), Map.of()), node);
    }

    private static List<RestartEffect> effect(Outcome outcome, String next) {
        return List.of(new RestartEffect("g1", outcome, next));
    }
}
