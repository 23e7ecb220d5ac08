package io.waystation.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.CorruptedFrameException;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;
import io.waystation.transport.Credentials.Side;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Tests the encryption of channels that carry secrets, on connections without TLS. */
final class ConfidentialChannelTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final String SECRET_TEXT = "private key";
    private static final int PEER_ENDPOINT = 7;

    private final Cluster cluster = new Cluster("n1", "n2");
    private final RecordingListener listener = new RecordingListener();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void deliversMessagesInBothDirections() {
        NodeChannel second = cluster.start("n2", 0).openConfidential("c", listener);
        RecordingListener atFirst = new RecordingListener();
        NodeChannel first = cluster.start("n1", 0).openConfidential("c", atFirst);
        listener.await("+n1");
        atFirst.await("+n2");
        assertTrue(first.send(N2, Cluster.text("request")));
        assertTrue(first.send(N2, Cluster.text("")));
        assertTrue(second.send(N1, Cluster.text("response")));
        listener.await("+n1", "n1: request", "n1: ");
        atFirst.await("+n2", "n2: response");
    }

    @Test
    void hidesTheMessageOnTheNetwork() throws IOException {
        try (RawPeer peer = new RawPeer(cluster.start("n2", 0).port())) {
            peer.agree(N1);
            ByteBuffer frame = frameSentTo(peer);
            assertEquals(-PEER_ENDPOINT, frame.getInt());
            assertFalse(ISO_8859_1.decode(frame).toString().contains(SECRET_TEXT));
        }
    }

    /** Sends the secret to the peer, and returns its frame from the endpoint id on. */
    private ByteBuffer frameSentTo(RawPeer peer) throws IOException {
        NodeChannel channel = cluster.transport("n2").openConfidential("c", listener);
        ByteBuffer opened =
                ByteBuffer.allocate(6).put((byte) 1).putInt(PEER_ENDPOINT).put((byte) 'c');
        peer.send(RawPeer.frame(Frames.CONTROL, opened.flip()));
        listener.await("+n1");
        assertTrue(channel.send(N1, Cluster.text(SECRET_TEXT)));
        while (true) {
            ByteBuffer frame = peer.receiveFrame();
            if (frame.getInt(Integer.BYTES) != Frames.CONTROL) {
                return frame;
            }
        }
    }

    @Test
    void onlyThePeerOnThatConnectionCanDecrypt() {
        MessageCipher sender = cipher(Cluster.SECRET, Side.INITIATOR, 1, 2);
        ByteBuffer encrypted = sender.encrypt(Cluster.text(SECRET_TEXT));
        assertNotEquals(encrypted, sender.encrypt(Cluster.text(SECRET_TEXT)));
        for (MessageCipher other :
                new MessageCipher[] {
                    sender,
                    cipher("another secret", Side.ACCEPTOR, 2, 1),
                    cipher(Cluster.SECRET, Side.ACCEPTOR, 3, 1)
                }) {
            assertThrows(CorruptedFrameException.class, () -> other.decrypt(encrypted.duplicate()));
        }
        MessageCipher receiver = cipher(Cluster.SECRET, Side.ACCEPTOR, 2, 1);
        assertThrows(CorruptedFrameException.class, () -> receiver.decrypt(encrypted.slice(0, 5)));
        assertEquals(Cluster.text(SECRET_TEXT), receiver.decrypt(encrypted));
    }

    @Test
    void keepsItsFormat() {
        MessageCipher sender = cipher(Cluster.SECRET, Side.INITIATOR, 1, 2);
        assertEquals(
                "0000000000000000000000000ebffda2fcf8c826b167838b067a8ee922d3ed",
                HexFormat.of().formatHex(sender.encrypt(Cluster.text("key")).array()));
    }

    private static MessageCipher cipher(String secret, Side side, int hello, int peerHello) {
        Credentials credentials = new Credentials(N1, secret);
        byte[] own = {(byte) hello};
        byte[] peers = {(byte) peerHello};
        return new MessageCipher(
                credentials.messageKey(side, own, peers),
                credentials.messageKey(side.other(), peers, own));
    }
}
