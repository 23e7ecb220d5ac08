package io.waystation.transport.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.NodeId;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** Runs three watchdogs in simulated time. Node n1 is master and controller leader. */
class ReplacementPolicyTest {
    private final Map<NodeId, WatchedNode> nodes = new LinkedHashMap<>();
    private final WatchedNode n1 = new WatchedNode("n1", nodes);
    private final WatchedNode n2 = new WatchedNode("n2", nodes);
    private final WatchedNode n3 = new WatchedNode("n3", nodes);

    @BeforeEach
    void elect() {
        n1.successors = Set.of(n2.id, n3.id);
        n1.quorum = nodes.keySet();
        n1.isLeader = true;
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 700, 4_000, 9_000})
    void aSlowMasterHandsOverWithoutCountingAsStalled(long fsyncMs) {
        n1.fsyncMs = fsyncMs;
        seconds(8);
        assertEquals(List.of("SLOW_DISK [n2, n3]"), resignations());
        assertFalse(n1.isLeader);
        assertEquals("DISK_SLOW", n1.alarm().kind());
        assertTrue(n2.watchdog.isSlow(n1.id));
        assertFalse(n1.watchdog.isStalled(), "a stall would release the site lease");
    }

    @Test
    void theProbeCountsOnlyWhileTheLogIsIdle() {
        n1.probeTicks = 8;
        seconds(60);
        assertNothingMoves();

        n1.fsyncMs = 0;
        seconds(10);
        assertEquals(List.of("SLOW_DISK [n2, n3]"), resignations());
    }

    @Test
    void attemptsBackOffAndChangeTheCandidate() {
        n1.fsyncMs = 500;
        seconds(120);
        assertEquals(
                List.of(6_000L, 10_000L, 18_000L, 34_000L, 66_000L),
                List.copyOf(n1.resignations.keySet()));
        assertEquals("SLOW_DISK [n3, n2]", n1.resignations.get(10_000L));
    }

    @Test
    void aSharedDiskMovesNothingAsItsLatencyVaries() {
        Random random = new Random(1);
        for (int phase = 0; phase < 200; phase++) {
            long sharedMs = 4L << random.nextInt(11);
            nodes.values().forEach(node -> node.fsyncMs = sharedMs + random.nextLong(sharedMs));
            seconds(1 + random.nextInt(20));
            assertNothingMoves();
        }
    }

    @Test
    void shortDelaysRaiseNoAlarm() {
        for (long nextMs : new long[] {5, 0, 5, 0}) {
            n1.fsyncMs = 5_000;
            seconds(5);
            n1.fsyncMs = nextMs;
            seconds(4);
            assertEquals(List.of(), n1.watchdog.alarms());
        }
        assertNothingMoves();
    }

    @Test
    void aFullDiskOrAnEarlierReleaseIsNotBetter() {
        n2.isDiskFull = true;
        n3.messageBytesMax = 9;
        n1.fsyncMs = 4_000;
        seconds(60);
        assertNothingMoves();
    }

    @Test
    void aSlowMasterAvoidsAnUnreachableSuccessor() {
        n1.closedPorts = Set.of(n2.id);
        n1.fsyncMs = 4_000;
        seconds(8);
        assertEquals(List.of("SLOW_DISK [n3]"), resignations());
    }

    @Test
    void anUnreachableMasterNeedsAReachableSuccessor() {
        n1.closedPorts = Set.of(n1.id);
        seconds(60);
        assertNothingMoves();

        n1.openPorts = Set.of(n3.id);
        seconds(1);
        assertEquals(List.of("PORT_UNREACHABLE [n3]"), resignations());
    }

    @Test
    void aSlaveMustBeFastForLongerAfterEachRelapse() {
        for (int recoveryS : new int[] {10, 20, 40}) {
            n3.fsyncMs = 700;
            seconds(8);
            n3.fsyncMs = 5;
            seconds(recoveryS - 1);
            assertEquals(Set.of(n3.id), n1.slowPeers);
            seconds(5);
            assertEquals(Set.of(), n1.slowPeers);
            assertEquals(List.of(), n3.watchdog.alarms());
        }
    }

    @Test
    void theSpeedKeepsItsEncoding() {
        DiskSpeed speed = new DiskSpeed(DiskSpeed.State.SLOW, 700);
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex("0100000000000002bc"));
        assertEquals(bytes, speed.writeTo(ByteBuffer.allocate(DiskSpeed.BYTES)).flip());
        assertEquals(Optional.of(speed), DiskSpeed.readFrom(bytes));
    }

    private void assertNothingMoves() {
        assertEquals(Map.of(), n1.resignations);
        assertEquals(Set.of(), n1.slowPeers);
        assertTrue(n1.isLeader);
    }

    private List<String> resignations() {
        return List.copyOf(n1.resignations.values());
    }

    private void seconds(int count) {
        for (long ms = 0; ms < count * 1_000L; ms += DiskWatchdog.TICK_MS) {
            nodes.values().forEach(WatchedNode::step);
        }
    }
}
