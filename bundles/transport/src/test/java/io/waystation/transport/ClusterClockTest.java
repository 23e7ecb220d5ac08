package io.waystation.transport;

import static io.waystation.transport.Homes.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;
import io.waystation.transport.clock.ClusterClock;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Tests the comparison of the nodes' clocks over real connections. */
final class ClusterClockTest {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final String SKEW = "CLOCK_SKEW";

    private final Homes homes;

    ClusterClockTest(@TempDir Path root) {
        homes = new Homes(root);
    }

    @AfterEach
    void stopAll() {
        homes.close();
    }

    @ParameterizedTest
    @CsvSource({"1,ahead of", "-1,behind"})
    @Tag("full")
    @Tag("accidents")
    void skewedClockFollowsMajorityEvenAfterLosingAPeer(int days, String direction) {
        homes.shiftClock("n1", days * DAY_MS);
        homes.start("n3", "n1", "n2");
        homes.start("n2", "n1", "n3").open("c", new RecordingListener());
        NodeChannel channel = homes.start("n1", "n2", "n3").open("c", new RecordingListener());

        await(() -> homes.alarm("n1", SKEW).contains(direction + " the majority"));
        assertEquals(0, errorHours(homes.node("n1").clock()));
        await(() -> homes.alarm("n3", SKEW).isEmpty() && errorHours(homes.node("n3").clock()) == 0);

        homes.stop("n2");
        await(() -> !channel.isConnected(new NodeId("n2")));
        await(() -> homes.alarm("n1", SKEW).contains("follow the majority"));
        assertEquals(0, errorHours(homes.node("n1").clock()));
    }

    /**
     * Checks that a node corrects its skewed clock before a leader election could complete. The
     * correction takes one round trip. An election takes at least one round trip, and its channel
     * opens after the clock channel.
     */
    @Test
    void fastClockIsCorrectedAfterFirstRoundTrip() {
        homes.shiftClock("n1", DAY_MS);
        RecordingListener second = new RecordingListener();
        NodeChannel responder = homes.start("n2", "n1", "n3").open("c", second);
        RecordingListener first = new RecordingListener();
        NodeChannel requester = homes.start("n1", "n2", "n3").open("c", first);
        first.await("+n2");
        assertTrue(requester.send(new NodeId("n2"), Cluster.text("request")));
        second.await("+n1", "n1: request");
        assertTrue(responder.send(new NodeId("n1"), Cluster.text("response")));
        first.await("+n2", "n2: response");

        assertEquals(0, errorHours(homes.node("n1").clock()));
        await(() -> homes.alarm("n1", SKEW).contains("follow the earliest clock"));
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void twoNodesKeepTheirClocksAndBothRaiseTheAlarm() {
        homes.shiftClock("n1", DAY_MS);
        homes.start("n2", "n1");
        homes.start("n1", "n2");
        await(() -> homes.alarm("n1", SKEW).contains("ahead of node n2"));
        await(() -> homes.alarm("n2", SKEW).contains("behind node n1"));
        assertEquals(24, errorHours(homes.node("n1").clock()));
    }

    @Test
    void jumpIsIgnoredAtOnceUnlessTheMajorityJumps() {
        AtomicLong first = new AtomicLong(DAY_MS);
        AtomicLong others = new AtomicLong();
        try (Cluster cluster = Cluster.started(3);
                ClusterClock _ = start(cluster, "n3", others);
                ClusterClock _ = start(cluster, "n2", others);
                ClusterClock clock = start(cluster, "n1", first)) {
            others.set(2 * DAY_MS);
            await(() -> errorHours(clock) == 48);
            others.set(0);
            first.set(0);
            await(() -> errorHours(clock) == 0);

            first.set(DAY_MS);
            assertEquals(0, errorHours(clock));
        }
    }

    private static ClusterClock start(Cluster cluster, String node, AtomicLong offsetMs) {
        NodeClock machine =
                new NodeClock() {
                    @Override
                    public long wallMs() {
                        return System.currentTimeMillis() + offsetMs.get();
                    }

                    @Override
                    public long monotonicNs() {
                        return System.nanoTime();
                    }
                };
        return ClusterClock.start(
                machine,
                cluster.transport(node),
                new ThreadEnvironment((_, e) -> {
                    throw new AssertionError(e);
                }),
                ReplicaAlarms.NONE);
    }

    private static long errorHours(NodeClock clock) {
        return Math.round((clock.wallMs() - System.currentTimeMillis()) / 3_600_000.0);
    }
}
