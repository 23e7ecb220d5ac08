package io.waystation.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.cluster.UpgradeStatus;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.features.NodeFeatures;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Tests feature levels and cluster ids over real connections. Nodes with higher ids start first.
 */
final class FeatureNegotiationTest {

    private static final int TIMEOUT_MS = 60_000;
    private static final String ALL = "n1,n2,n3";
    private static final String UNFINALIZED =
            "stage=MEMBER\nfeatureLevel=6\nclusterId=abc-1\ncreatedMs=5\n";

    private final Path homes;
    private final Map<String, TcpTransport> transports = new TreeMap<>();
    private final Map<String, NodeFeatures> nodes = new TreeMap<>();

    FeatureNegotiationTest(@TempDir Path homes) {
        this.homes = homes;
    }

    @AfterEach
    void stopAll() {
        nodes.values().forEach(NodeFeatures::close);
        transports.values().forEach(TcpTransport::close);
        nodes.clear();
        transports.clear();
    }

    @Test
    void newStandaloneNodeStartsAtTheLatestLevelAndKeepsItsIdInACluster() throws IOException {
        NodeFeatures standalone = open("n1", true);
        assertEquals(FeatureLevel.LATEST, standalone.level());
        ClusterId id = standalone.clusterId().orElseThrow();
        Files.createDirectories(homes.resolve("n1/groups"));
        assertEquals(Optional.of(id), open("n1", true).clusterId());
        assertEquals(Optional.of(id), start("n1", "n1").clusterId());
    }

    @Test
    void upgradedStandaloneNodeStaysAtItsLevelUntilFinalized() throws IOException {
        addOldData("n1");
        assertEquals(FeatureLevel.BASE, open("n1", true).level());
        NodeFeatures node = open("n1", true);
        assertFails(
                "waystation cluster finalize-upgrade", () -> node.require(FeatureLevel.V7, "This"));
        node.finalizeUpgrade(Set.of());

        assertEquals(FeatureLevel.LATEST, open("n1", true).level());
    }

    @Test
    void newClusterAgreesOnOneIdOnceAllNodesHaveConnected() throws IOException {
        start("n3", ALL);
        NodeFeatures second = start("n2", ALL);
        awaitReachable(second, 2);
        assertFails("has not joined", () -> second.require(FeatureLevel.V7, "This"));
        assertEquals(FeatureLevel.BASE, second.level());
        start("n1", ALL);
        ClusterId id = awaitOneId();
        assertFalse(second.isUpgradedFromFirstRelease());
        stopAll();
        assertEquals(Optional.of(id), open("n2", false).clusterId());
    }

    @Test
    void finalizationNeedsEveryNodeAndReachesIgnoredOnesLater() throws IOException {
        addOldData("n1", "n2", "n3");
        NodeFeatures third = start("n3", ALL);
        NodeFeatures second = start("n2", ALL);
        awaitReachable(second, 2);
        assertFails("n1 is unreachable", () -> second.finalizeUpgrade(Set.of()));
        assertFails("n9 is not a member", () -> second.finalizeUpgrade(Set.of(new NodeId("n9"))));
        assertEquals(FeatureLevel.BASE, second.level());

        second.finalizeUpgrade(Set.of(new NodeId("n1")));
        ClusterId id = third.clusterId().orElseThrow();
        start("n1", ALL);
        assertEquals(id, awaitOneId());
        assertEquals(id.value(), third.finalizeUpgrade(Set.of()).clusterId());
    }

    @Test
    void newStandaloneNodeTakesTheLevelOfTheClusterThatItJoins() throws IOException {
        addOldData("n2");
        NodeFeatures member = start("n2", "n2");
        assertEquals(FeatureLevel.LATEST, open("n1", true).level());
        NodeFeatures joining = start("n1", "n1,n2");
        await(() -> !joining.isJoining());
        assertEquals(FeatureLevel.BASE, joining.level());
        assertEquals(FeatureLevel.BASE, member.level());
    }

    @Test
    void nodeWithNewerLogsRefusesOldPeersUntilTheLogsAreGone() throws IOException {
        open("n2", true);
        Path log = Files.createDirectories(homes.resolve("n2/groups/g1"));
        start("n2", "n1,n2");
        stopAll();
        assertEquals(FeatureLevel.LATEST, start("n2", "n1,n2").peers().required());
        try (RawPeer peer = connectAsLastRelease()) {
            assertTrue(peer.isClosed());
        }
        stopAll();
        Files.delete(log);
        assertEquals(FeatureLevel.BASE, open("n2", false).peers().required());
    }

    @Test
    void nodeWithNewerLogsWaitsForFinalization() throws IOException {
        addOldData("n2");
        NodeFeatures member = start("n2", "n2");
        open("n1", true);
        Files.createDirectories(homes.resolve("n1/groups/g1"));
        try (LogLines log = new LogLines(NodeFeatures.class)) {
            start("n1", "n1,n2");
            await(() -> !log.with("was written at level " + FeatureLevel.LATEST).isEmpty());
        }
        awaitReachable(member, 2);
        member.finalizeUpgrade(Set.of());
        awaitOneId();
    }

    @Test
    void logsThatAJoinSetsAsideDoNotCount() throws IOException {
        open("n1", true);
        Files.createDirectories(homes.resolve("n1/groups/g1"));
        Files.writeString(homes.resolve("n1/left-group"), "g1");
        assertEquals(FeatureLevel.BASE, open("n1", false).peers().required());
    }

    @Test
    void nodeOfAnotherClusterBlocksFinalization() throws IOException {
        start("n1", "n1");
        stopAll();
        // Remove the confirmation of the cluster id, as in a converted cluster.
        // Nodes stay connected if their cluster ids differ but are unconfirmed.
        Path file = homes.resolve("n1/cluster.properties");
        Files.writeString(file, Files.readString(file).replaceAll("confirmedId=.*\n", ""));
        start("n2", "n2");
        NodeFeatures first = start("n1", "n1,n2");
        awaitReachable(first, 2);
        assertFails("belongs to another cluster", () -> first.finalizeUpgrade(Set.of()));
    }

    @Test
    void oldNodeBlocksFinalizationAndCannotConnectAfterIt() throws IOException {
        addOldData("n2");
        NodeFeatures node = start("n2", "n1,n2");
        Set<NodeId> old = Set.of(new NodeId("n1"));
        try (RawPeer peer = connectAsLastRelease()) {
            admit(peer);
            await(() -> !node.status(old).blockers().isEmpty());
            assertFails("n1 runs an older release", () -> node.finalizeUpgrade(old));
            assertEquals(FeatureLevel.BASE, node.level());
        }
        await(() -> node.status(old).blockers().isEmpty());
        node.finalizeUpgrade(old);
        try (LogLines log = new LogLines();
                RawPeer peer = connectAsLastRelease()) {
            assertTrue(peer.isClosed());
            assertEquals(1, log.with("(node n1) runs an older release").size());
        }
    }

    @Test
    void anOldPeerIsDisconnectedWhenTheNodeJoinsANewCluster() throws IOException {
        start("n0", "n0");
        stopAll();
        NodeFeatures joining = start("n2", "n0,n1,n2");
        try (RawPeer peer = connectAsLastRelease()) {
            admit(peer);
            start("n0", "n0,n2");
            awaitOneId();
            assertEquals(
                    List.of("n0", "n2"),
                    joining.status(Set.of()).nodes().stream()
                            .filter(UpgradeStatus.NodeLevels::reachable)
                            .map(UpgradeStatus.NodeLevels::node)
                            .toList());
            assertTrue(peer.isClosed());
        }
    }

    @Test
    void restoredNodeRefusesOldPeers() throws IOException {
        Files.createDirectories(homes.resolve("n2/groups/g1"));
        Files.createFile(homes.resolve("n2/new-node"));
        assertEquals(FeatureLevel.LATEST, open("n2", false).peers().required());
        assertEquals(FeatureLevel.LATEST, open("n2", false).peers().required());
    }

    @Test
    void aNewStandaloneNodeThatCannotStoreItsStateIsNotTakenForAnUpgradedOne() throws IOException {
        Files.createDirectories(homes.resolve("n1/cluster.properties.new/obstacle"));

        NodeFeatures features = open("n1", true);

        assertEquals(FeatureLevel.BASE, features.level());
        assertTrue(features.isJoining() && features.clusterId().isEmpty());
    }

    @Test
    void distinguishesNewerHomeFromDamagedOne() throws IOException {
        Path file = Files.createDirectories(homes.resolve("n1")).resolve("cluster.properties");
        Files.writeString(file, "featureLevel=99\nstage=UNKNOWN\n");
        assertFails("written by a newer release", () -> open("n1", true));
        Files.writeString(file, "featureLevel=two\n");
        assertEquals(FeatureLevel.LATEST, open("n1", true).level());
        assertEquals(
                "featureLevel=two\n",
                Files.readString(file.resolveSibling("cluster.properties.damaged")));
    }

    @Test
    void upgradedClusterKeepsItsFilesUntilFinalizedAndItsIdAfterwards() throws IOException {
        addOldData("n1", "n2");
        NodeFeatures third = start("n3", ALL);
        NodeFeatures second = start("n2", ALL);
        start("n1", ALL);
        awaitReachable(second, 3);
        await(() -> third.clusterId().isPresent());
        for (String name : nodes.keySet()) {
            // The state files must keep their format, so that the nodes can still be
            // downgraded.
            assertTrue(
                    Files.readString(homes.resolve(name).resolve("cluster.properties"))
                            .endsWith(UNFINALIZED),
                    name);
        }
        assertFails("cluster is at level 6", () -> third.require(FeatureLevel.V7, "This"));

        second.finalizeUpgrade(Set.of());
        assertEquals(new ClusterId("abc-1"), awaitOneId());
    }

    private static void admit(RawPeer peer) throws IOException {
        peer.exchangeGreetings();
        peer.send(Handshake.AGREED);
        peer.receive(1);
    }

    private RawPeer connectAsLastRelease() throws IOException {
        RawPeer peer = new RawPeer(port("n2"));
        peer.prove(new NodeId("n1"), Cluster.SECRET, FeatureLevel.BASE);
        return peer;
    }

    private void addOldData(String... names) throws IOException {
        for (String name : names) {
            Files.createDirectories(homes.resolve(name).resolve("groups"));
            Files.writeString(homes.resolve(name).resolve("cluster.properties"), UNFINALIZED);
        }
    }

    private NodeFeatures open(String name, boolean isStandalone) throws IOException {
        return new NodeFeatures(
                new NodeId(name),
                Files.createDirectories(homes.resolve(name)),
                isStandalone,
                new ThreadEnvironment((executor, e) -> {
                    throw new AssertionError(e);
                }));
    }

    private NodeFeatures start(String name, String known) throws IOException {
        NodeFeatures features = open(name, false);
        String[] entries =
                Stream.of(known.split(","))
                        .map(each -> each + "@127.0.0.1:" + port(each))
                        .toArray(String[]::new);
        TcpTransport transport =
                TcpTransport.start(
                        ClusterNodes.parse(new NodeId(name), null, entries),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        Cluster.SECRET,
                        TIMEOUT_MS,
                        features.peers());
        transports.put(name, transport);
        nodes.put(name, features);
        features.start(transport);
        return features;
    }

    /** Returns a node's port, or the unusable port 0 if the node has not started. */
    private int port(String name) {
        TcpTransport transport = transports.get(name);
        return transport == null ? 0 : transport.port();
    }

    private ClusterId awaitOneId() {
        await(() -> nodes.values().stream().allMatch(node -> node.isEnabled(FeatureLevel.LATEST)));
        List<ClusterId> ids =
                nodes.values().stream()
                        .map(node -> node.clusterId().orElseThrow())
                        .distinct()
                        .toList();
        assertEquals(1, ids.size(), ids::toString);
        return ids.getFirst();
    }

    private static void awaitReachable(NodeFeatures node, int count) {
        await(() ->
                node.status(Set.of()).nodes().stream()
                                .filter(UpgradeStatus.NodeLevels::reachable)
                                .count()
                        == count);
    }

    private static void await(BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) < TIMEOUT_MS,
                    "timed out");
            LockSupport.parkNanos(2_000_000);
        }
    }

    private static void assertFails(String text, Executable action) {
        String message =
                String.valueOf(assertThrows(WaystationException.class, action).getMessage());
        assertTrue(message.contains(text), message);
    }
}
