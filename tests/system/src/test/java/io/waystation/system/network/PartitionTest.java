package io.waystation.system.network;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.drill.cluster.TcpRelay.Direction;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;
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

/**
 * Connects two nodes through a relay, and tests that both detect every kind of network partition.
 */
class PartitionTest {
    private static final NodeId CALLER = new NodeId("n1");
    private static final NodeId CALLED = new NodeId("n2");

    /**
     * How long a test waits for an expected event. For comparison, the transport disconnects a peer
     * after 3 s without traffic.
     */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Events calledEvents = new Events();
    private final Events callerEvents = new Events();
    private TcpTransport called;
    private TcpTransport caller;
    private TcpRelay relay;
    private NodeChannel calledEnd;
    private NodeChannel callerEnd;

    /** Records a channel's events as strings; a message is recorded as its sender and length. */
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

        /** Waits for as many events as expected, asserts that they match, and clears them. */
        void expect(String... expected) {
            await().atMost(TIMEOUT)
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
        awaitConnected();
    }

    private static TcpTransport start(NodeId self, String... nodes) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return TcpTransport.start(self, nodes, address, "");
    }

    private void awaitConnected() {
        calledEvents.expect("+n1");
        callerEvents.expect("+n2");
        assertBothDirectionsWork();
    }

    private void assertBothDirectionsWork() {
        assertTrue(callerEnd.send(CALLED, ByteBuffer.allocate(1)));
        assertTrue(calledEnd.send(CALLER, ByteBuffer.allocate(2)));
        calledEvents.expect("n1: 1");
        callerEvents.expect("n2: 2");
    }

    @AfterEach
    void close() throws IOException {
        caller.close();
        called.close();
        relay.close();
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void bothDetectAForwardPartition() {
        partitionAndHeal(Direction.FORWARD);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void bothDetectABackwardPartition() {
        partitionAndHeal(Direction.BACKWARD);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void bothDetectAFullPartition() {
        partitionAndHeal(Direction.FORWARD, Direction.BACKWARD);
    }

    private void partitionAndHeal(Direction... directions) {
        boolean isForwardCut = List.of(directions).contains(Direction.FORWARD);
        List.of(directions).forEach(relay::hold);
        // This message must never arrive, although the relay buffers it until the partition heals.
        ByteBuffer lost = ByteBuffer.allocate(3);
        assertTrue(isForwardCut ? callerEnd.send(CALLED, lost) : calledEnd.send(CALLER, lost));
        calledEvents.expect("-n1");
        callerEvents.expect("-n2");
        relay.release();
        awaitConnected();
    }

    @Test
    void reconnectsAfterAReset() {
        relay.reset();
        calledEvents.expect("-n1", "+n1");
        callerEvents.expect("-n2", "+n2");
        assertBothDirectionsWork();
    }

    @Test
    void keepsASlowConnectionOpen() {
        // Transferring this message takes longer than the transport's idle timeout.
        relay.delay(100);
        ByteBuffer large = ByteBuffer.allocate(4 << 20);
        assertTrue(callerEnd.send(CALLED, large));
        calledEvents.expect("n1: " + large.remaining());
        callerEvents.expect();
    }
}
