package io.waystation.transport;

import static io.waystation.transport.Cluster.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Tests misbehaving peers while the healthy nodes n1 and n3 stay connected. The raw socket peers
 * use the ids n2 and n4.
 */
class HostilePeerTest {
    private static final NodeId N2 = new NodeId("n2");

    private final Cluster cluster = new Cluster("n1", "n2", "n3", "n4");
    private final TcpTransport acceptor = cluster.start("n3", 0);
    private final LogLines log = new LogLines();
    private final RecordingListener acceptorEvents = new RecordingListener();
    private final RecordingListener initiatorEvents = new RecordingListener();
    private final NodeChannel channel = cluster.start("n1", 0).open("c", initiatorEvents);

    @BeforeEach
    void connect() {
        acceptor.open("c", acceptorEvents);
        acceptorEvents.await("+n1");
        initiatorEvents.await("+n3");
    }

    @AfterEach
    void assertHealthyNodesUnaffected() {
        assertTrue(channel.send(new NodeId("n3"), text("still here")));
        List<String> lines = acceptorEvents.await(seen -> seen.contains("n1: still here"));
        assertFalse(lines.contains("-n1"));
        initiatorEvents.await("+n3");
        log.close();
        cluster.close();
    }

    @Test
    void randomBytesAreRefused() throws IOException {
        Random random = new Random(7);
        long startNs = System.nanoTime();
        for (int i = 0; i < 50; i++) {
            byte[] bytes = new byte[Integer.BYTES + random.nextInt(4_000)];
            random.nextBytes(bytes);
            try (RawPeer peer = new RawPeer(acceptor.port())) {
                peer.send(bytes);
                assertTrue(peer.isClosed());
            } catch (IOException e) {
                // The node closed the connection while the remaining bytes were being sent.
            }
        }
        // Ignore the log lines about failed attempts to dial the stopped nodes.
        List<String> lines = new ArrayList<>(log.with("/127.0.0.1"));
        lines.removeIf(line -> line.contains("is unreachable"));
        // Ignore handshake timeouts, which occur if this thread pauses before it sends.
        lines.removeIf(line -> line.contains("says nothing"));
        // The log is rate-limited, so allow one more line for each minute that the test has run.
        long linesMax = 1 + TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - startNs);
        assertTrue(!lines.isEmpty() && lines.size() <= linesMax, lines::toString);
        assertTrue(lines.getFirst().contains("uses an unknown protocol"), lines::toString);
    }

    @Test
    void wrongSecretIsRefused() throws IOException {
        try (RawPeer peer = new RawPeer(acceptor.port())) {
            peer.prove(N2, "a guess at the secret");
            assertTrue(peer.isClosed());
        }
        assertEquals(1, log.with("cluster.secret").size());
    }

    @Test
    void replayedProofIsRefused() throws IOException {
        byte[][] captured;
        try (RawPeer peer = new RawPeer(acceptor.port())) {
            captured = peer.prove(N2, Cluster.SECRET);
            peer.receive(Credentials.PROOF_BYTES);
        }
        try (RawPeer peer = new RawPeer(acceptor.port())) {
            peer.send(captured[0]);
            peer.send(captured[1]);
            assertTrue(peer.isClosed());
        }
        assertEquals(1, log.with("cluster.secret").size());
    }

    @Test
    void reflectedProofIsRefused() throws IOException {
        try (RawPeer peer = new RawPeer(acceptor.port())) {
            peer.send(peer.receiveHello());
            peer.send(peer.receive(Credentials.PROOF_BYTES));
            assertTrue(peer.isClosed());
        }
        assertEquals(1, log.with("cluster.secret").size());
    }

    @Test
    void ownIdAndAlreadyConnectedIdAreRefused() throws IOException {
        try (RawPeer itself = new RawPeer(acceptor.port());
                RawPeer first = new RawPeer(acceptor.port());
                RawPeer second = new RawPeer(acceptor.port())) {
            itself.prove(new NodeId("n3"), Cluster.SECRET);
            assertTrue(itself.isClosed());
            first.agree(new NodeId("n4"));
            openChannel(first, "c");
            acceptorEvents.await("+n1", "+n4");
            second.greet(new NodeId("n4"));
            assertTrue(second.isClosed());
        }
        assertEquals(1, log.with("claims this node's id, n3").size());
        assertEquals(1, log.with("claims to be n4, which is already connected").size());
    }

    @Test
    void anOlderProtocolIsRefused() throws IOException {
        try (RawPeer peer = new RawPeer(acceptor.port())) {
            byte[] hello = new Credentials(N2, Cluster.SECRET).hello();
            hello[Integer.BYTES + 1] = 0;
            peer.send(hello);
            assertTrue(peer.isClosed());
        }
        assertEquals(1, log.with("uses version 0").size());
    }

    /**
     * Starts a separate node with the production idle timeout, because the shared cluster uses a
     * much longer one.
     */
    private static TcpTransport startWithDefaultTimeout() {
        String[] entries = {"n2@127.0.0.1:1", "n3@127.0.0.1:1"};
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return TcpTransport.start(new NodeId("n3"), entries, address, Cluster.SECRET);
    }

    @Test
    void idleHandshakeTimesOut() throws IOException {
        try (TcpTransport node = startWithDefaultTimeout()) {
            node.open("c", new RecordingListener());
            List<RawPeer> peers = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                peers.add(new RawPeer(node.port()));
            }
            for (RawPeer peer : peers) {
                assertTrue(peer.isClosed());
                peer.close();
            }
            try (RawPeer peer = new RawPeer(node.port())) {
                peer.agree(N2);
                openChannel(peer, "c");
            }
        }
    }

    @Test
    void corruptFramesCloseTheConnection() throws IOException {
        byte[] wrongChecksum = RawPeer.frame(1, text("changed"));
        wrongChecksum[Frames.HEADER_BYTES] ^= 1;
        byte[] wrongChannel = RawPeer.frame(1, text("changed"));
        wrongChannel[Frames.HEADER_BYTES - 1] ^= 2;
        byte[] tooLong = ByteBuffer.allocate(16).putInt(Frames.MESSAGE_BYTES_MAX + 9).array();
        byte[] negative = ByteBuffer.allocate(16).putInt(-1).array();
        byte[] tooShort = ByteBuffer.allocate(16).putInt(3).array();
        byte[] unknownControl = RawPeer.frame(Frames.CONTROL, ByteBuffer.wrap(new byte[] {9}));
        int ended = 0;
        for (byte[] bad :
                List.of(wrongChecksum, wrongChannel, tooLong, negative, tooShort, unknownControl)) {
            try (RawPeer peer = new RawPeer(acceptor.port())) {
                peer.agree(N2);
                int number = openChannel(peer, "c");
                peer.send(RawPeer.frame(number, text("good")));
                peer.send(bad);
                peer.send(RawPeer.frame(number, text("behind it")));
                assertTrue(peer.isClosed());
            }
            int expected = ++ended;
            List<String> lines =
                    acceptorEvents.await(
                            seen -> seen.stream().filter("-n2"::equals).count() == expected);
            assertEquals("n2: good", lines.get(lines.size() - 2));
        }
        assertFalse(acceptorEvents.lines().contains("n2: behind it"));
        assertEquals(1, log.with("wrong checksum").size());
    }

    /** Opens a channel on the raw peer, and returns the id of the accepting node's endpoint. */
    private static int openChannel(RawPeer peer, String channel) throws IOException {
        ByteBuffer opened = ByteBuffer.allocate(5 + channel.length());
        opened.put((byte) 1).putInt(1).put(text(channel)).flip();
        peer.send(RawPeer.frame(Frames.CONTROL, opened));
        while (true) {
            int length = ByteBuffer.wrap(peer.receive(Frames.LENGTH_BYTES)).getInt();
            ByteBuffer frame = ByteBuffer.wrap(peer.receive(length));
            if (frame.getInt(4) == Frames.CONTROL && frame.remaining() == 8 + opened.limit()) {
                return frame.getInt(9);
            }
        }
    }

    @Test
    void aSecondConnectionOfAPeerReplacesTheFirst() throws IOException {
        try (RawPeer first = new RawPeer(acceptor.port());
                RawPeer second = new RawPeer(acceptor.port())) {
            first.agree(N2);
            openChannel(first, "c");
            acceptorEvents.await("+n1", "+n2");
            second.agree(N2);
            int number = openChannel(second, "c");
            assertTrue(first.isClosed());
            second.send(RawPeer.frame(number, text("second")));
            acceptorEvents.await("+n1", "+n2", "-n2", "+n2", "n2: second");
        }
        acceptorEvents.await(lines -> lines.size() == 6);
    }

    @Test
    void sendQueueIsBoundedForPeerThatDoesNotRead() throws IOException {
        try (RawPeer peer = new RawPeer(acceptor.port())) {
            peer.agree(N2);
            RecordingListener events = new RecordingListener();
            NodeChannel own = acceptor.open("bounded", events);
            openChannel(peer, "bounded");
            events.await("+n2");
            ByteBuffer message = ByteBuffer.allocate(1 << 20);
            int accepted = 0;
            while (own.send(N2, message)) {
                accepted++;
                peer.send(RawPeer.frame(Frames.CONTROL, ByteBuffer.allocate(0)));
            }
            assertTrue(own.isConnected(N2));
            // The operating system's socket buffers add to the 64 MiB queue limit.
            assertTrue(accepted >= 63 && accepted <= 100, accepted + " MiB");
        }
    }

    @Test
    void idleConnectionIsClosed() throws IOException {
        try (TcpTransport node = startWithDefaultTimeout();
                RawPeer peer = new RawPeer(node.port())) {
            RecordingListener own = new RecordingListener();
            node.open("c", own);
            // Start the clock before the handshake, because this thread may pause afterwards while
            // the timeout is running.
            long startNs = System.nanoTime();
            peer.agree(N2);
            openChannel(peer, "c");
            own.await("+n2", "-n2");
            long idleMs = (System.nanoTime() - startNs) / 1_000_000;
            assertTrue(idleMs >= 2_000, idleMs + " ms");
        }
    }
}
