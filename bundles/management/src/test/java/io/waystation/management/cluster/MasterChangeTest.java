package io.waystation.management.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.controller.Election;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

final class MasterChangeTest {
    @Test
    void onlyTheLossOfAMasterIsAFailover() {
        assertEquals(List.of("REPLICAS", "LOST", "LOST_MESSAGES"), failovers("n1"));
        assertEquals(List.of("LOST", "LOST_MESSAGES"), failovers(""), "a first Raft election");
    }

    @Test
    void onlyAPlannedMoveToAnotherNodeIsAHandover() {
        assertEquals(MasterChange.Kind.HANDOVER, change("BALANCED", "n1", "", "").kind());
        assertEquals(MasterChange.Kind.FAILOVER, change("REPLICAS", "n1", "", "").kind());
        assertEquals(MasterChange.Kind.OTHER, change("STRATEGY", "n1", "", "").kind());
        for (String cause : List.of("REPLICAS", "LOST", "STOPPED")) {
            assertEquals(MasterChange.Kind.REELECTION, change(cause, "n2", "", "").kind(), cause);
        }
        assertEquals(MasterChange.Kind.FAILOVER, change("LOST_MESSAGES", "n2", "", "").kind());
    }

    @Test
    void aChangeWithoutAnElectionTimeIsDatedByItsFirstService() {
        String first = "1970-01-01T00:00:01Z";
        String second = "1970-01-01T00:00:02Z";
        assertEquals(1_000, change("LOST", "n1", first, second).atMs());
        assertEquals(2_000, change("LOST", "n1", "", second).atMs());
        assertEquals(0, change("LOST", "n1", "", "").atMs());
    }

    @Test
    void aSingleReplicaThatElectsItselfDoesNotFailOver() {
        Election election =
                Election.served(
                        new Term(1),
                        new NodeId("n2"),
                        Election.Cause.REPLICAS,
                        new Election.Times(5, 5, 0, 5));
        List<RoleChange> changes = RoleChange.of(List.of(election, election));

        assertEquals(
                List.of("REELECTED", "FIRST"), changes.stream().map(RoleChange::reason).toList());
        for (RoleChange change : changes) {
            assertEquals(-1, change.withoutServiceMs());
            assertFalse(new MasterChange("g2", change).isFailover());
        }
    }

    @Test
    void theFirstElectionAmongReplicasInAGenerationIsAStrategyChange() {
        List<RoleChange> changes =
                RoleChange.of(
                        List.of(
                                elected(Term.of(0, 1, 3), "n3", Election.Cause.REPLICAS),
                                elected(Term.of(0, 1, 2), "n2", Election.Cause.REPLICAS),
                                Election.truncated(Term.of(0, 1, 1), new NodeId("n3"), 0),
                                elected(Term.of(0, 0, 1), "n1", Election.Cause.FIRST)));

        assertEquals(
                List.of("REPLICAS", "STRATEGY", "UNKNOWN", "FIRST"),
                changes.stream().map(RoleChange::reason).toList());
        assertEquals("n1", changes.get(1).before());
        assertEquals(MasterChange.Kind.FAILOVER, new MasterChange("g1", changes.get(0)).kind());
        assertEquals(MasterChange.Kind.OTHER, new MasterChange("g1", changes.get(1)).kind());
    }

    private static Election elected(Term term, String master, Election.Cause cause) {
        return Election.served(term, new NodeId(master), cause, new Election.Times(1, 1, 0, 5));
    }

    private static List<String> failovers(String before) {
        return Stream.of(Election.Cause.values())
                .map(Enum::name)
                .filter(cause -> change(cause, before, "", "").isFailover())
                .toList();
    }

    private static MasterChange change(
            String cause, String before, String electedAt, String servedAt) {
        return new MasterChange(
                "g1",
                new RoleChange(
                        "0.0.2", "n2", before, cause, cause, 0, 0, "", "", electedAt, servedAt, -1,
                        List.of()));
    }
}
