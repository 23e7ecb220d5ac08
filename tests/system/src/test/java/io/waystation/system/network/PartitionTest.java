package io.waystation.system.network;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.drill.cluster.TcpRelay.Direction;
import io.waystation.spi.NodeId;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.transport.TcpTransport;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Two nodes whose connection goes through a relay: both hear that it is gone, whatever broke. */
class PartitionTest {
    private static final NodeId CALLER = new NodeId("n1");
    private static final NodeId CALLED = new NodeId("n2");

    /** A node is given up after 3 s of silence; the rest is for a machine that is busy. */
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Events calledEvents = new Events();
    private final Events callerEvents = new Events();
    private TcpTransport called;
    private TcpTransport caller;
    private TcpRelay relay;
    private NodeChannel calledEnd;
    private NodeChannel callerEnd;

    /** What a node hears; of a message, how long it is. */
    private static final class Events implements ChannelListener {
        private final Queue<String> lines = new ConcurrentLinkedQueue<>();

        @Override
        public void connected(NodeId peer) {
            lines.add("+" + peer);
        }

        @Override
        public void received(NodeId from, ByteBuffer message) {
            lines.add(from + ": " + message.remaining());
        }

        @Override
        public void disconnected(NodeId peer) {
            lines.add("-" + peer);
        }

        /** Waits for these, and fails on others. */
        void become(String... expected) {
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> lines.size() >= expected.length);
            assertEquals(List.of(expected), List.copyOf(lines));
            lines.clear();
        }
    }

    @BeforeEach
    void connect() throws IOException {
        called = start(CALLED, "n1@127.0.0.1:1", "n2@127.0.0.1:1");
        relay = new TcpRelay(called.port());
        caller = start(CALLER, "n1@127.0.0.1:1", "n2@127.0.0.1:" + relay.port());
        calledEnd = called.open("c", calledEvents);
        callerEnd = caller.open("c", callerEvents);
        bothAreBack();
    }

    private static TcpTransport start(NodeId self, String... nodes) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return TcpTransport.start(self, nodes, address, "");
    }

    private void bothAreBack() {
        calledEvents.become("+n1");
        callerEvents.become("+n2");
        eachHearsTheOther();
    }

    private void eachHearsTheOther() {
        assertTrue(callerEnd.send(CALLED, ByteBuffer.allocate(1)));
        assertTrue(calledEnd.send(CALLER, ByteBuffer.allocate(2)));
        calledEvents.become("n1: 1");
        callerEvents.become("n2: 2");
    }

    @AfterEach
    void close() throws IOException {
        caller.close();
        called.close();
        relay.close();
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void bothHearOfACutForward() {
        cut(Direction.FORWARD);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void bothHearOfACutBackward() {
        cut(Direction.BACKWARD);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void bothHearOfAFullCut() {
        cut(Direction.FORWARD, Direction.BACKWARD);
    }

    private void cut(Direction... directions) {
        boolean isForwardCut = List.of(directions).contains(Direction.FORWARD);
        List.of(directions).forEach(relay::hold);
        // Never to arrive, though the relay keeps it until the cut is over.
        ByteBuffer lost = ByteBuffer.allocate(3);
        assertTrue(isForwardCut ? callerEnd.send(CALLED, lost) : calledEnd.send(CALLER, lost));
        calledEvents.become("-n1");
        callerEvents.become("-n2");
        relay.pass();
        bothAreBack();
    }

    @Test
    void aConnectionThatIsResetIsMadeAgain() {
        relay.reset();
        calledEvents.become("-n1", "+n1");
        callerEvents.become("-n2", "+n2");
        eachHearsTheOther();
    }

    @Test
    void aSlowConnectionIsNoLostOne() {
        // A message that takes longer than a silence may last.
        relay.delay(100);
        ByteBuffer large = ByteBuffer.allocate(4 << 20);
        assertTrue(callerEnd.send(CALLED, large));
        calledEvents.become("n1: " + large.remaining());
        callerEvents.become();
    }
}
