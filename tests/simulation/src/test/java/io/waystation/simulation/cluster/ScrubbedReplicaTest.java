package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.Broker;
import io.waystation.broker.replica.scrub.ScrubTarget;
import io.waystation.broker.replica.scrub.Scrubber;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tests that the scrubber reports a replica with a corrupt segment, and that the replica is rebuilt
 * from a peer.
 */
@Execution(ExecutionMode.CONCURRENT)
class ScrubbedReplicaTest {
    private static final String TOPIC = "T";
    private static final String BODY = "precious";
    private static final NodeId N1 = ThreeBrokers.NODES.get(0);
    private static final NodeId N2 = ThreeBrokers.NODES.get(1);
    private static final NodeId N3 = ThreeBrokers.NODES.get(2);

    private final ThreeBrokers brokers;
    private final GroupOperator operator;

    ScrubbedReplicaTest(@TempDir Path directory) {
        brokers = GroupOperator.startBrokers(directory);
        operator = new GroupOperator(brokers);
    }

    @AfterEach
    void close() {
        brokers.close();
    }

    @Test
    void aDamagedSlaveStaysWhileItIsNeededAndIsThenRebuilt() throws Exception {
        Map<Long, String> expected = operator.send(TOPIC, BODY, 5);
        brokers.stop(N2);
        Broker damaged = damageAndScrub(N3);
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
        brokers.await(
                "writes during several verifier rounds",
                () -> {
                    expected.putAll(operator.send(TOPIC, "meanwhile", 1));
                    return System.nanoTime() - untilNs > 0;
                });
        assertSame(damaged, brokers.broker(N3));

        brokers.start(N2);
        assertRebuilt(N3, damaged, expected);
        assertTrue(reportsDamage(brokers.broker(N1)), "the master keeps the alarm");
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void aDamagedRaftFollowerIsRebuilt() throws Exception {
        operator.changeStrategy("raft");
        operator.handOver(N1);
        Map<Long, String> expected = operator.send(TOPIC, BODY, 5);
        assertRebuilt(N3, damageAndScrub(N3), expected);
    }

    @Test
    @Tag("full")
    @Tag("accidents")
    void aDamagedMasterHandsOverBeforeItIsRebuilt() throws Exception {
        Map<Long, String> expected = operator.send(TOPIC, BODY, 5);
        brokers.controller().grantHandOversTo(N2);
        assertRebuilt(N1, damageAndScrub(N1), expected);
        assertEquals(N2, brokers.awaitSettled());
        brokers.controller().grantHandOversTo(null);
    }

    private Broker damageAndScrub(NodeId node) {
        brokers.await(
                "the message in a segment",
                () ->
                        !brokers.segments(node).isEmpty()
                                && overwrite(
                                        brokers.segments(node).getFirst().resolve("data.mdb")));
        Broker broker = brokers.broker(node);
        try (Scrubber _ =
                new Scrubber(
                        new Scrubber.Options(1, 16 << 20, 10),
                        () -> List.of(broker.maintenance().scrubTarget()),
                        new ThreadEnvironment((name, failure) -> failure.printStackTrace()))) {
            brokers.await(
                    "the alarm", () -> brokers.broker(node) != broker || reportsDamage(broker));
        }
        return broker;
    }

    private static boolean overwrite(Path file) throws IOException {
        String content =
                Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        if (!content.contains(BODY + " 4")) {
            return false;
        }
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (int at = content.indexOf(BODY); at >= 0; at = content.indexOf(BODY, at + 1)) {
                out.write(ByteBuffer.wrap(new byte[] {'q'}), at);
            }
        }
        return true;
    }

    private static boolean reportsDamage(Broker broker) throws Exception {
        try (RawClient client = new RawClient(broker.endpoint())) {
            return client.alarms().stream()
                    .anyMatch(alarm -> alarm.kind().equals(ScrubTarget.ALARM));
        }
    }

    private void assertRebuilt(NodeId node, Broker damaged, Map<Long, String> expected)
            throws Exception {
        brokers.await("the rebuild", () -> brokers.broker(node) != damaged);
        expected.putAll(operator.send(TOPIC, "after", 1));
        brokers.awaitEqual();
        operator.assertStored(node, TOPIC, expected);
        assertFalse(reportsDamage(brokers.broker(node)));
    }
}
