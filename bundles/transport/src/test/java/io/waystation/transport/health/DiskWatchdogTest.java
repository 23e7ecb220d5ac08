package io.waystation.transport.health;

import static io.waystation.transport.health.WatchedNode.TIMEOUT_TICKS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.SerialExecutor;

import org.junit.jupiter.api.Test;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Runs three watchdogs in one thread. A step advances each by one tick. */
class DiskWatchdogTest {

    private final Map<NodeId, WatchedNode> nodes = new LinkedHashMap<>();
    private final WatchedNode n1 = new WatchedNode("n1", nodes);
    private final WatchedNode n2 = new WatchedNode("n2", nodes);
    private final WatchedNode n3 = new WatchedNode("n3", nodes);

    @Test
    void aStalledMasterWithdrawsAtTheTimeoutAndReturnsWithItsDisk() {
        n1.successors = Set.of(n2.id);
        n1.isLogWaiting = true;
        steps(TIMEOUT_TICKS);
        assertEquals(List.of(), n1.watchdog.alarms());
        assertFalse(n1.isWithdrawn());

        steps(1);
        assertEquals("DISK_STALLED", n1.alarm().kind());
        assertEquals(10, n1.alarm().value());
        assertTrue(Stream.of("group/g1", "log0-g1", "controller").allMatch(n1.suspended));
        assertTrue(Stream.of("management-calls", "disk-health").noneMatch(n1.suspended));

        n1.isLogWaiting = false;
        steps(1);
        assertEquals(List.of(), n1.watchdog.alarms());
        assertFalse(n1.isWithdrawn());
    }

    @Test
    void aBusyLogIsNotAStall() {
        n1.successors = Set.of(n2.id);
        n1.isLogWaiting = true;
        for (int i = 0; i < 5; i++) {
            steps(TIMEOUT_TICKS);
            n1.completed++;
        }
        assertEquals(List.of(), n1.watchdog.alarms());
    }

    @Test
    void noNodeWithdrawsWhenAllDisksAreSlow() {
        n1.successors = Set.of(n2.id, n3.id);
        n1.isLogWaiting = true;
        nodes.values().forEach(node -> node.probeTicks = TIMEOUT_TICKS / 2);
        steps(10 * TIMEOUT_TICKS);
        assertFalse(n1.isWithdrawn());
        assertTrue(n1.alarm().message().contains("No healthy node can take over"));

        n3.probeTicks = 0;
        steps(TIMEOUT_TICKS);
        assertTrue(n1.isWithdrawn());
    }

    @Test
    void aPeerWhoseOwnLogWaitsIsNoSuccessor() {
        n1.successors = Set.of(n2.id);
        n1.isLogWaiting = true;
        n2.isLogWaiting = true;
        steps(3 * TIMEOUT_TICKS);
        assertFalse(n1.isWithdrawn());
    }

    @Test
    void aVoterStaysWhileTheQuorumNeedsIt() {
        n1.successors = Set.of(n2.id);
        n1.quorum = Set.of(n1.id, n2.id, n3.id);
        n1.isLogWaiting = true;
        n3.probeTicks = Integer.MAX_VALUE;
        steps(3 * TIMEOUT_TICKS);
        assertFalse(n1.isWithdrawn());

        n3.probeTicks = 0;
        steps(TIMEOUT_TICKS);
        assertTrue(n1.isWithdrawn());
    }

    @Test
    void theProbeFindsAStallOnAnIdleNode() {
        n2.probeTicks = Integer.MAX_VALUE;
        steps(TIMEOUT_TICKS + TIMEOUT_TICKS / 2 + 1);
        assertTrue(n2.alarm().message().contains("an fsync in the data directory"));
    }

    @Test
    void aStalledThreadNamesItsTaskAndIsNoStalledDisk() {
        n1.successors = Set.of(n2.id);
        ReplicaAlarm alarm = alarmDuringATask();
        assertEquals("THREAD_STALLED", alarm.kind());
        assertTrue(alarm.message().contains("the voter has made no progress"), alarm.message());
        assertTrue(
                alarm.message()
                        .contains(
                                "It is running DiskWatchdogTest.alarmDuringATask >"
                                        + " BlockedTask.await."),
                alarm.message());
        assertTrue(n1.isWithdrawn());

        steps(2);
        assertEquals(List.of(), n1.watchdog.alarms());
        assertFalse(n1.isWithdrawn());
    }

    @Test
    void aThreadThatStallsWithTheDiskIsAStalledDisk() {
        n1.probeTicks = Integer.MAX_VALUE;
        assertEquals("DISK_STALLED", alarmDuringATask().kind());
    }

    @Test
    void aSampleThatHangsDoesNotDelayTheAlarm() {
        n1.isLogThreadBlocked = true;
        assertEquals("THREAD_STALLED", alarmDuringATask().kind());
    }

    private ReplicaAlarm alarmDuringATask() {
        BlockedTask task = new BlockedTask();
        try (SerialExecutor executor = new ThreadEnvironment((_, _) -> {}).executor("voter", 4)) {
            assertTrue(executor.execute(() -> task.await()));
            task.awaitStart();
            n1.executors = Map.of("the voter", executor);
            steps(TIMEOUT_TICKS + 1);
            task.release();
        }
        return n1.alarm();
    }

    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            nodes.values().forEach(WatchedNode::step);
        }
    }
}
