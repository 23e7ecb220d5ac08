package io.waystation.transport;

import static io.waystation.transport.Cluster.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.NodeId;
import io.waystation.spi.transport.NodeChannel;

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
 * Peers that say what they should not, next to two nodes that go on talking: n1 and n3. The names
 * n2 and n4 are for who comes over a plain socket.
 */
class HostilePeerTest {
    private static final NodeId N2 = new NodeId("n2");

    private final Cluster cluster = new Cluster("n1", "n2", "n3", "n4");
    private final TcpTransport called = cluster.start("n3", 0);
    private final LogLines log = new LogLines();
    private final Heard heard = new Heard();
    private final Heard caller = new Heard();
    private final NodeChannel channel = cluster.start("n1", 0).open("c", caller);

    @BeforeEach
    void connect() {
        called.open("c", heard);
        heard.await("+n1");
        caller.await("+n3");
    }

    @AfterEach
    void othersAreNotHarmed() {
        assertTrue(channel.send(new NodeId("n3"), text("still here")));
        List<String> lines = heard.await(seen -> seen.contains("n1: still here"));
        assertFalse(lines.contains("-n1"));
        caller.await("+n3");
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
            try (RawPeer peer = new RawPeer(called.port())) {
                peer.send(bytes);
                assertTrue(peer.isClosed());
            } catch (IOException e) {
                // Closed while the rest was sent.
            }
        }
        // That nodes which do not run are called in vain is told after a while, too.
        List<String> lines = new ArrayList<>(log.with("/127.0.0.1"));
        lines.removeIf(line -> line.contains("is unreachable"));
        // This thread may stand still before it speaks.
        lines.removeIf(line -> line.contains("says nothing"));
        // Told again after a minute.
        long linesMax = 1 + TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - startNs);
        assertTrue(!lines.isEmpty() && lines.size() <= linesMax, lines::toString);
        assertTrue(lines.getFirst().contains("uses an unknown protocol"), lines::toString);
    }

    @Test
    void whoDoesNotKnowTheSecretIsRefused() throws IOException {
        try (RawPeer peer = new RawPeer(called.port())) {
            peer.prove(N2, "a guess at the secret");
            assertTrue(peer.isClosed());
        }
        assertEquals(1, log.with("cluster.secret").size());
    }

    @Test
    void whatAnotherConnectionProvedIsRefused() throws IOException {
        byte[][] said;
        try (RawPeer peer = new RawPeer(called.port())) {
            said = peer.prove(N2, Cluster.SECRET);
            peer.receive(Credentials.PROOF_BYTES);
        }
        try (RawPeer peer = new RawPeer(called.port())) {
            peer.send(said[0]);
            peer.send(said[1]);
            assertTrue(peer.isClosed());
        }
        assertEquals(1, log.with("cluster.secret").size());
    }

    @Test
    void whoSendsBackWhatHeHeardIsRefused() throws IOException {
        try (RawPeer peer = new RawPeer(called.port())) {
            peer.send(peer.receiveHello());
            peer.send(peer.receive(Credentials.PROOF_BYTES));
            assertTrue(peer.isClosed());
        }
        assertEquals(1, log.with("cluster.secret").size());
    }

    @Test
    void whoIsThisNodeOrAlreadyConnectedAndCalledIsRefused() throws IOException {
        try (RawPeer itself = new RawPeer(called.port());
                RawPeer first = new RawPeer(called.port());
                RawPeer second = new RawPeer(called.port())) {
            itself.prove(new NodeId("n3"), Cluster.SECRET);
            assertTrue(itself.isClosed());
            first.agree(new NodeId("n4"));
            heard(first, "c");
            heard.await("+n1", "+n4");
            second.greet(new NodeId("n4"));
            assertTrue(second.isClosed());
        }
        assertEquals(1, log.with("claims this node's id, n3").size());
        assertEquals(1, log.with("claims to be n4, which is already connected").size());
    }

    @Test
    void anOlderProtocolIsRefused() throws IOException {
        try (RawPeer peer = new RawPeer(called.port())) {
            byte[] hello = new Credentials(N2, Cluster.SECRET).hello();
            hello[Integer.BYTES + 1] = 0;
            peer.send(hello);
            assertTrue(peer.isClosed());
        }
        assertEquals(1, log.with("uses version 0").size());
    }

    /** A node of its own for those who say nothing: the others wait longer for each other. */
    private static TcpTransport asInProduction() {
        String[] entries = {"n2@127.0.0.1:1", "n3@127.0.0.1:1"};
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return TcpTransport.start(new NodeId("n3"), entries, address, Cluster.SECRET);
    }

    @Test
    void whoSaysNothingIsNotWaitedFor() throws IOException {
        try (TcpTransport node = asInProduction()) {
            node.open("c", new Heard());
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
                heard(peer, "c");
            }
        }
    }

    @Test
    void framesThatWereNotSentLikeThisEndTheConnection() throws IOException {
        byte[] wrongChecksum = RawPeer.frame(1, text("changed"));
        wrongChecksum[Frames.HEAD_BYTES] ^= 1;
        byte[] wrongChannel = RawPeer.frame(1, text("changed"));
        wrongChannel[Frames.HEAD_BYTES - 1] ^= 2;
        byte[] tooLong = ByteBuffer.allocate(16).putInt(Frames.MESSAGE_BYTES_MAX + 9).array();
        byte[] negative = ByteBuffer.allocate(16).putInt(-1).array();
        byte[] tooShort = ByteBuffer.allocate(16).putInt(3).array();
        byte[] strangeWord = RawPeer.frame(Frames.CONTROL, ByteBuffer.wrap(new byte[] {9}));
        int ended = 0;
        for (byte[] bad :
                List.of(wrongChecksum, wrongChannel, tooLong, negative, tooShort, strangeWord)) {
            try (RawPeer peer = new RawPeer(called.port())) {
                peer.agree(N2);
                int number = heard(peer, "c");
                peer.send(RawPeer.frame(number, text("good")));
                peer.send(bad);
                peer.send(RawPeer.frame(number, text("behind it")));
                assertTrue(peer.isClosed());
            }
            int expected = ++ended;
            List<String> lines =
                    heard.await(seen -> seen.stream().filter("-n2"::equals).count() == expected);
            assertEquals("n2: good", lines.get(lines.size() - 2));
        }
        assertFalse(heard.lines().contains("n2: behind it"));
        assertEquals(1, log.with("wrong checksum").size());
    }

    /** Opens a channel at the raw end; returns the number of the called end. */
    private static int heard(RawPeer peer, String channel) throws IOException {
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
        try (RawPeer first = new RawPeer(called.port());
                RawPeer second = new RawPeer(called.port())) {
            first.agree(N2);
            heard(first, "c");
            heard.await("+n1", "+n2");
            second.agree(N2);
            int number = heard(second, "c");
            assertTrue(first.isClosed());
            second.send(RawPeer.frame(number, text("second")));
            heard.await("+n1", "+n2", "-n2", "+n2", "n2: second");
        }
        heard.await(lines -> lines.size() == 6);
    }

    @Test
    void forWhoReadsNothingNoMoreIsKeptThanTheBound() throws IOException {
        try (RawPeer peer = new RawPeer(called.port())) {
            peer.agree(N2);
            Heard bound = new Heard();
            NodeChannel own = called.open("bounded", bound);
            heard(peer, "bounded");
            bound.await("+n2");
            ByteBuffer message = ByteBuffer.allocate(1 << 20);
            int taken = 0;
            while (own.send(N2, message)) {
                taken++;
                peer.send(RawPeer.frame(Frames.CONTROL, ByteBuffer.allocate(0)));
            }
            assertTrue(own.isConnected(N2));
            // What the system's buffers hold comes on top.
            assertTrue(taken >= 63 && taken <= 100, taken + " MiB");
        }
    }

    @Test
    void whoFallsSilentIsGivenUp() throws IOException {
        try (TcpTransport node = asInProduction();
                RawPeer peer = new RawPeer(node.port())) {
            Heard own = new Heard();
            node.open("c", own);
            // Before it agrees: afterwards this thread may stand still while the time runs.
            long startNs = System.nanoTime();
            peer.agree(N2);
            heard(peer, "c");
            own.await("+n2", "-n2");
            long silentMs = (System.nanoTime() - startNs) / 1_000_000;
            assertTrue(silentMs >= 2_000, silentMs + " ms");
        }
    }
}
