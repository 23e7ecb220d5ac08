package io.waystation.simulation.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.simulation.env.EventLoop;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Tests that the simulated network preserves order and loses messages only with their connection.
 */
class SimulatedNetworkTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final long SECOND_NS = 1_000_000_000;

    private final EventLoop loop = new EventLoop();
    private final SimulatedNetwork network = new SimulatedNetwork(loop, new SplittableRandom(1));
    private final List<String> events = new ArrayList<>();
    private final List<Integer> arrived = new ArrayList<>();

    SimulatedNetworkTest() {
        network.plug(A, peer -> events.add("a lost " + peer));
        network.plug(B, peer -> events.add("b lost " + peer));
        loop.runUntil(SECOND_NS);
        events.clear();
    }

    @Test
    void preservesOrderInOneDirection() {
        send(0, 200);
        advanceOneSecond();
        assertEquals(IntStream.range(0, 200).boxed().toList(), arrived);
        assertEquals(List.of(), events);
    }

    @Test
    void holdsBlockedMessagesAndPreservesOrder() {
        send(0, 10);
        network.block(A, B);
        send(10, 20);
        assertTrue(network.send(B, A, () -> events.add("the other way")));
        loop.runUntil(loop.nowNs() + SECOND_NS / 10);
        assertEquals(List.of(), arrived);
        assertEquals(List.of("the other way"), events);
        network.unblock(A, B);
        loop.runUntil(loop.nowNs() + SECOND_NS / 10);
        assertEquals(IntStream.range(0, 20).boxed().toList(), arrived);
    }

    @Test
    void resetDropsInFlightMessagesAndNotifiesBothEnds() {
        send(0, 5);
        network.plug(B, peer -> events.add("b again lost " + peer));
        advanceOneSecond();
        assertEquals(List.of(), arrived);
        assertEquals(List.of("a lost b", "b again lost a"), events.stream().sorted().toList());
        send(5, 6);
        advanceOneSecond();
        assertEquals(List.of(5), arrived, "the nodes reconnect automatically");
    }

    @Test
    void deliversMessagesSentBeforeProcessExit() {
        network.send(B, A, () -> arrived.add(7));
        network.unplug(B, false);
        assertFalse(network.send(B, A, () -> arrived.add(8)));
        advanceOneSecond();
        assertEquals(List.of(7), arrived);
        assertEquals(List.of("a lost b"), events);
    }

    @Test
    void detectsMachineFailureOnlyAfterTimeout() {
        network.unplug(B, true);
        assertTrue(network.send(A, B, () -> arrived.add(1)), "the sender has not noticed yet");
        loop.runUntil(loop.nowNs() + SECOND_NS / 3);
        assertEquals(List.of(), events);
        loop.runUntil(loop.nowNs() + 4 * SECOND_NS);
        assertEquals(List.of("a lost b"), events);
        assertEquals(List.of(), arrived);
    }

    @Test
    void limitsInFlightMessages() {
        int accepted = 0;
        while (network.send(A, B, () -> {})) {
            accepted++;
        }
        assertEquals(2000, accepted);
        advanceOneSecond();
        assertTrue(network.send(A, B, () -> {}));
    }

    private void send(int from, int to) {
        for (int number = from; number < to; number++) {
            int sent = number;
            assertTrue(network.send(A, B, () -> arrived.add(sent)));
        }
    }

    private void advanceOneSecond() {
        loop.runUntil(loop.nowNs() + SECOND_NS);
    }
}
