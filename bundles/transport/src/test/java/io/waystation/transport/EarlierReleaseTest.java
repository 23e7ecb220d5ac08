package io.waystation.transport;

import static io.waystation.transport.Homes.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.FutureTask;

/** Tests how a node converts the home of an earlier release, and refuses peers that run one. */
final class EarlierReleaseTest {
    private static final NodeId OLD = new NodeId("n1");

    private final Homes homes;

    EarlierReleaseTest(@TempDir Path root) {
        homes = new Homes(root);
    }

    @AfterEach
    void stop() {
        homes.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void raisesTheLevelOnceAndRemembersTheFormerOne(int level) throws IOException {
        write("n2", state("STANDALONE", level, "abc"));
        homes.startStandalone("n2");
        homes.stop("n2");
        assertTrue(Homes.read(file("n2")).contains("featureLevel=6\n"));

        ClusterFeatures features = homes.startStandalone("n2").features();
        assertEquals(FeatureLevel.BASE, features.level());
        assertEquals(OptionalInt.of(level), features.convertedFrom());
        assertEquals(Optional.of(new ClusterId("abc")), features.clusterId());
    }

    @Test
    void convertsAHomeWithoutAStateFile() throws IOException {
        Files.createDirectories(homes.data("n2").resolve("groups"));
        ClusterFeatures features = homes.startStandalone("n2").features();
        assertEquals(OptionalInt.of(1), features.convertedFrom());
        assertTrue(features.isUpgradedFromFirstRelease());
    }

    @Test
    void aDamagedStateFileIsNotTakenForAnOldHome() throws IOException {
        write("n2", "featureLevel=two\n");
        ClusterFeatures features = homes.startStandalone("n2").features();
        assertEquals(FeatureLevel.BASE, features.level());
        assertEquals(OptionalInt.empty(), features.convertedFrom());
    }

    /** A kill leaves one node converted, and half of the new file on the other. */
    @Test
    void completesAnInterruptedConversionAndAgreesOnAnId() throws IOException {
        write("n2", state("MEMBER", 1, "abc"));
        write("n3", state("MEMBER", 1, "def"));
        homes.start("n2", "n3");
        homes.stop("n2");
        Files.writeString(file("n3").resolveSibling("cluster.properties.new"), "stage=MEM");

        List<TransportComponent> nodes = List.of(homes.start("n3", "n2"), homes.start("n2", "n3"));
        await(() -> {
            nodes.forEach(node -> node.followController("abc"));
            return nodes.stream().allMatch(node -> node.features().isIdConfirmed());
        });
        for (TransportComponent node : nodes) {
            assertEquals(Optional.of(new ClusterId("abc")), node.features().clusterId());
            assertEquals(OptionalInt.of(1), node.features().convertedFrom());
        }
    }

    @Test
    void aConvertedLevelDoesNotCountAsFinalized() throws IOException {
        write("n2", state("FINALIZED", 5, "abc"));
        homes.start("n2");
        assertTrue(Homes.read(file("n2")).contains("stage=MEMBER\nfeatureLevel=6\n"));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void staysUnconvertedWhileAPeerRunsAnEarlierRelease(int supported) throws Exception {
        String stored = state("FINALIZED", 5, "abc");
        write("n2", stored);
        try (ServerSocket old =
                new ServerSocket(homes.port("n1"), 5, InetAddress.getByName(Homes.HOST))) {
            Thread.ofVirtual().start(new FutureTask<>(() -> serve(old, supported)));
            String refusal =
                    String.valueOf(
                            assertThrows(WaystationException.class, () -> homes.start("n2", "n1"))
                                    .getMessage());
            assertTrue(refusal.contains(FeatureLevel.WAYS_FORWARD), refusal);
        }
        assertEquals(stored, Homes.read(file("n2")));
    }

    /** Authenticates itself to every node that connects, until the port is closed. */
    private static Void serve(ServerSocket port, int supported) throws IOException {
        while (!port.isClosed()) {
            Socket socket = port.accept();
            try (RawPeer peer = new RawPeer(socket)) {
                peer.prove(
                        Credentials.Side.ACCEPTOR,
                        OLD,
                        Cluster.SECRET,
                        new FeatureLevel(supported));
                assertTrue(peer.isClosed());
            }
        }
        return null;
    }

    @Test
    void refusesAPeerOfAReleaseBeforeTheLastOne() throws IOException {
        write("n2", state("MEMBER", 6, "abc"));
        homes.start("n2", "n1");
        try (LogLines log = new LogLines();
                RawPeer peer = new RawPeer(Homes.HOST, homes.port("n2"))) {
            peer.prove(OLD, Cluster.SECRET, new FeatureLevel(5));
            assertTrue(peer.isClosed());
            assertEquals(
                    1,
                    log.with("before 1.2.0, and is refused. " + FeatureLevel.WAYS_FORWARD).size());
        }
    }

    @Test
    void refusesAnUnfinalizedPeerBeforeItCanUseAChannel() throws IOException {
        RecordingListener listener = new RecordingListener();
        try (LogLines log = new LogLines();
                RawPeer peer = connectAsLastRelease(listener)) {
            List<String> offered = announce(peer, 5);
            assertTrue(peer.isClosed());
            assertEquals(
                    1, log.with("level 5, and is refused. " + FeatureLevel.WAYS_FORWARD).size());
            assertFalse(offered.contains("data"), offered::toString);
        }
    }

    @Test
    void admitsAFinalizedPeerOfTheLastRelease() throws IOException {
        RecordingListener listener = new RecordingListener();
        try (RawPeer peer = connectAsLastRelease(listener)) {
            announce(peer, 6);
            listener.await("+n1");
        }
    }

    private RawPeer connectAsLastRelease(RecordingListener listener) throws IOException {
        write("n2", state("MEMBER", 6, "abc"));
        TransportComponent node = homes.start("n2", "n1");
        node.open("data", listener);
        RawPeer peer = new RawPeer(Homes.HOST, homes.port("n2"));
        peer.prove(OLD, Cluster.SECRET, FeatureLevel.BASE);
        peer.exchangeGreetings();
        peer.send(Handshake.AGREED);
        peer.receive(1);
        return peer;
    }

    /** Opens a channel and announces a level. Returns the channels that were offered before. */
    private static List<String> announce(RawPeer peer, int level) throws IOException {
        peer.send(opened(1, "data"));
        peer.send(opened(2, "features"));
        List<String> offered = new ArrayList<>();
        int features = 0;
        // The node sends its first message after it has offered its channels.
        for (ByteBuffer frame = peer.receiveFrame();
                frame.getInt() == Frames.CONTROL;
                frame = peer.receiveFrame()) {
            if (frame.hasRemaining()) {
                int endpoint = frame.position(frame.position() + 1).getInt();
                offered.add(StandardCharsets.UTF_8.decode(frame).toString());
                features = offered.getLast().equals("features") ? endpoint : features;
            }
        }
        peer.send(
                RawPeer.frame(
                        features, Cluster.text(state("MEMBER", level, "abc") + "nodes=n1,n2\n")));
        return offered;
    }

    private static byte[] opened(int endpoint, String channel) {
        ByteBuffer message =
                ByteBuffer.allocate(64).put((byte) 1).putInt(endpoint).put(Cluster.text(channel));
        return RawPeer.frame(Frames.CONTROL, message.flip());
    }

    private static String state(String stage, int level, String id) {
        return "stage=%s\nfeatureLevel=%d\nclusterId=%s\ncreatedMs=5\n".formatted(stage, level, id);
    }

    private Path file(String home) {
        return homes.data(home).resolve("cluster.properties");
    }

    private void write(String home, String state) throws IOException {
        Files.createDirectories(homes.data(home).resolve("groups"));
        Files.writeString(file(home), state);
    }
}
