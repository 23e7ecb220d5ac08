package io.waystation.transport;

import static io.waystation.transport.Homes.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.features.NodeFeatures;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tests that a node that loses its data rejoins its cluster, and that nodes of different clusters
 * do not connect.
 */
final class MembershipTest {
    private static final String FOREIGN = "FOREIGN_CLUSTER";
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final Homes homes;

    MembershipTest(@TempDir Path root) {
        homes = new Homes(root);
    }

    @AfterEach
    void stopAll() {
        homes.close();
    }

    @Test
    void emptiedFirstNodeWaitsAcrossRestartsAndThenRejoins() throws IOException {
        homes.grow();
        ClusterId id = id("n1").orElseThrow();
        homes.stop("n1", "n2", "n3");
        homes.emptyData("n1");

        for (int start = 0; start < 2; start++) {
            assertEquals(3, homes.start("n1").nodes().size());
            assertEquals(Optional.empty(), id("n1"));
            assertTrue(homes.problem("n1").contains("waits for its cluster [n2, n3]"));
            homes.stop("n1");
        }
        homes.start("n3", "n1");
        homes.start("n1");
        await(() -> id("n1").equals(Optional.of(id)));
        homes.stop("n1");

        assertTrue(homes.start("n1").features().isRejoining(), "no controller has responded");
        homes.node("n1").followController(id.value());
        assertFalse(features("n1").isRejoining());
        assertEquals("", homes.problem("n1"));
        assertEquals(List.of(), homes.node("n1").alarms());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void upgradedHomeIsProtectedFromItsFirstStart(int level) throws IOException {
        writeOldState("n1", level, "abc");
        writeOldState("n2", level, "abc");
        Files.writeString(homes.data("n1").resolve("cluster-nodes"), "n2@" + homes.address("n2"));
        homes.start("n1");
        homes.stop("n1");
        homes.emptyData("n1");

        homes.start("n2", "n1");
        assertTrue(homes.start("n1").features().isRejoining());
        await(() -> Homes.read(stateFile("n1")).contains("stage=MEMBER"));
        await(() -> id("n1").equals(id("n2")));
        assertEquals(FeatureLevel.BASE, features("n1").level());
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void nodesThatHaveAllLostTheirDataFormANewCluster() throws IOException {
        homes.grow();
        Optional<ClusterId> former = id("n1");
        homes.stop("n1", "n2", "n3");
        for (String node : ALL) {
            homes.emptyData(node);
            homes.start(node);
        }
        await(() -> ALL.stream().noneMatch(node -> features(node).isRejoining()));
        assertNotEquals(former, id("n1"));
        assertEquals(1, ALL.stream().map(node -> id(node).orElseThrow()).distinct().count());
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void emptiedNodeWithADamagedRecordWaitsUntilAPeerConnects() throws IOException {
        homes.grow();
        homes.stop("n1", "n2", "n3");
        homes.emptyData("n1");
        Path record = homes.record("n1");
        Files.writeString(record, Homes.read(record).replace("peers=n2", "peers=n6"));

        assertEquals(1, homes.start("n1").nodes().size());
        assertEquals(Optional.empty(), id("n1"));
        homes.start("n2", "n1");
        await(() -> id("n1").equals(id("n2")) && Homes.read(record).contains("peers=n2"));
    }

    @Test
    void damagedStateIsRestoredFromTheRecord() throws IOException {
        Optional<ClusterId> id = homes.start("n1").features().clusterId();
        homes.stop("n1");
        Files.writeString(stateFile("n1"), "stage=MEM");
        assertEquals(id, homes.start("n1").features().clusterId());
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void damagedStateWithoutARecordIsRecoveredAsTheAlarmAdvises() throws IOException {
        homes.grow();
        Optional<ClusterId> id = id("n1");
        homes.stop("n3");
        Files.createDirectories(homes.data("n3").resolve("groups"));
        Files.write(stateFile("n3"), new byte[] {-1, 0});
        Files.delete(homes.record("n3"));

        homes.start("n3", "n1", "n2");
        assertTrue(homes.alarm("n3", "FILE_DAMAGED").contains("cluster finalize-upgrade"));
        NodeFeatures first = (NodeFeatures) features("n1");
        await(() -> first.status(Set.of()).nodes().stream().anyMatch(n -> n.featureLevel() == 1));
        first.finalizeUpgrade(Set.of());
        await(() -> id("n3").equals(id));
        assertEquals(FeatureLevel.LATEST, features("n3").level());
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void restoredOrStandaloneNodeForgetsItsPeers() throws IOException {
        homes.grow();
        homes.stop("n1", "n2", "n3");
        homes.emptyData("n1");
        Files.createFile(homes.data("n1").resolve("new-node"));
        assertTrue(homes.start("n1").features().clusterId().isPresent());
        assertTrue(Homes.read(homes.record("n1")).contains("peers=\n"));

        homes.startStandalone("n2");
        assertFalse(Files.exists(homes.record("n2")));
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void decommissionedNodeLeavesTheRecord() {
        homes.grow();
        homes.node("n1").forget(Set.of(new NodeId("n3")));
        await(() -> !Homes.read(homes.record("n1")).contains("n3@"));
    }

    @Test
    void recordThatCannotBeWrittenRaisesAnAlarm() throws IOException {
        Path obstacle = Files.createDirectories(homes.record("n1").resolve("obstacle"));
        Files.createDirectories(homes.data("n1").resolve("groups"));
        homes.start("n1");
        assertNotEquals("", homes.alarm("n1", "MEMBERSHIP_NOT_RECORDED"));
        Files.delete(obstacle);
        Files.delete(homes.record("n1"));
        await(() -> homes.node("n1").alarms().isEmpty());
    }

    @Test
    void nodesOfDifferentClustersExchangeNothingAndBothRaiseAnAlarm() {
        homes.start("n1");
        homes.start("n2");
        homes.stop("n1");
        RecordingListener listener = new RecordingListener();
        homes.node("n2").open("c", listener);
        homes.start("n1", "n2").open("c", new RecordingListener());

        for (String node : List.of("n1", "n2")) {
            await(() -> !homes.alarm(node, FOREIGN).isEmpty());
            assertTrue(homes.alarm(node, FOREIGN).contains(id("n1").orElseThrow().value()));
            assertTrue(homes.alarm(node, FOREIGN).contains(id("n2").orElseThrow().value()));
        }
        assertEquals(List.of(), listener.lines());
        assertEquals(1, homes.node("n2").nodes().size());
    }

    @Test
    void differingIdsOfAWorkingClusterAreReconciledWithItsController() throws IOException {
        writeOldState("n1", 2, "replaced-disk");
        writeOldState("n2", 2, "abc");
        writeOldState("n3", 2, "abc");
        homes.start("n3", "n1", "n2");
        homes.start("n2", "n1", "n3");
        homes.start("n1", "n2", "n3");
        for (String node : List.of("n2", "n3", "n1")) {
            awaitConfirmed(node, "abc");
        }
        assertEquals(Optional.of(new ClusterId("abc")), id("n1"));
        assertEquals("", homes.alarm("n1", FOREIGN) + homes.alarm("n2", FOREIGN));

        homes.node("n1").followController("other");
        assertEquals(Optional.of(new ClusterId("abc")), id("n1"));
    }

    @Test
    void connectedNodesSeparateWhenTheirDifferentIdsAreConfirmed() throws IOException {
        writeOldState("n1", 2, "abc");
        writeOldState("n2", 2, "abc");
        writeOldState("n3", 2, "other");
        homes.start("n3");
        homes.node("n3").followController("other");
        homes.node("n3").open("c", new RecordingListener());
        homes.start("n2", "n1");
        NodeChannel channel = homes.start("n1", "n2", "n3").open("c", new RecordingListener());
        await(() -> channel.isConnected(new NodeId("n3")));

        awaitConfirmed("n1", "abc");
        await(() -> !channel.isConnected(new NodeId("n3")));
        await(() -> !homes.alarm("n1", FOREIGN).isEmpty() && !homes.alarm("n3", FOREIGN).isEmpty());
    }

    /**
     * Passes the controller's cluster id to a node repeatedly, until the node has stored it as
     * confirmed.
     */
    private void awaitConfirmed(String node, String id) {
        await(() -> {
            homes.node(node).followController(id);
            return Homes.read(stateFile(node)).contains("confirmedId=" + id);
        });
    }

    /**
     * Writes a state file in the format of the release with feature level 2, which has no
     * confirmation of the cluster id.
     */
    private void writeOldState(String node, int level, String id) throws IOException {
        Files.createDirectories(homes.data(node).resolve("groups"));
        Files.writeString(
                stateFile(node),
                "stage=MEMBER\nfeatureLevel=%d\nclusterId=%s\ncreatedMs=5\n".formatted(level, id));
    }

    private Path stateFile(String node) {
        return homes.data(node).resolve("cluster.properties");
    }

    private ClusterFeatures features(String node) {
        return homes.node(node).features();
    }

    private Optional<ClusterId> id(String node) {
        return features(node).clusterId();
    }
}
