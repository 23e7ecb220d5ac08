package io.waystation.transport.features;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.features.FeatureState.Stage;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;

/** Tests the state transitions for situations that are hard to arrange with real connections. */
final class ClusterSnapshotTest {

    private static final NodeId SELF = new NodeId("n1");
    private static final NodeId PEER = new NodeId("n2");
    private static final Set<NodeId> BOTH = Set.of(SELF, PEER);

    @Test
    void nodeThatCreatedItsOwnClusterDoesNotFinalizeOthers() {
        FeatureState own = state(Stage.MEMBER, 6, "own", 1);
        assertEquals(own, snapshot(own, state(Stage.MEMBER, 7, "peer", 2), BOTH).next());
    }

    @Test
    void clusterIsNotCreatedWhileAPeerKnowsMoreNodes() {
        FeatureState own = state(Stage.JOINING, 7, "own", 1);
        assertEquals(
                own,
                snapshot(
                                own,
                                state(Stage.JOINING, 7, "peer", 2),
                                Set.of(SELF, PEER, new NodeId("n3")))
                        .next());
    }

    @Test
    void newClusterWithANodeOfTheLastReleaseStartsAtItsLevel() {
        assertEquals(
                state(Stage.MEMBER, 6, "own", 1),
                snapshot(
                                state(Stage.JOINING, 7, "own", 1),
                                state(Stage.JOINING, 6, "peer", 2),
                                BOTH)
                        .next());
    }

    @Test
    void concurrentFinalizationsChooseTheSameId() {
        FeatureState first = state(Stage.MEMBER, 6, "a", 7);
        FeatureState second = state(Stage.MEMBER, 6, "b", 7);
        assertEquals(
                snapshot(first, second, BOTH).finalized(),
                snapshot(second, first, BOTH).finalized());
    }

    @Test
    void existingIdWinsOverAnOlderProposal() {
        assertEquals(
                state(Stage.FINALIZED, FeatureLevel.LATEST.number(), "peer", 9),
                snapshot(state(Stage.JOINING, 7, "own", 1), state(Stage.MEMBER, 6, "peer", 9), BOTH)
                        .finalized());
    }

    private static FeatureState state(Stage stage, int level, String id, long createdMs) {
        return new FeatureState(stage, new FeatureLevel(level), new ClusterId(id), createdMs);
    }

    private static ClusterSnapshot snapshot(
            FeatureState own, FeatureState peer, Set<NodeId> knownToPeer) {
        Announcement self = new Announcement(own, BOTH);
        return new ClusterSnapshot(
                self,
                Map.of(SELF, FeatureLevel.LATEST, PEER, FeatureLevel.LATEST),
                Map.of(SELF, self, PEER, new Announcement(peer, knownToPeer)));
    }
}
