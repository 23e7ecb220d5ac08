package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.log.MessageLimits;
import io.waystation.replication.masterslave.SyncStrategy;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.spi.log.MessageEntry;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.message.BatchBody;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Tests that a message of the maximum configurable size passes through every layer that replicates
 * the log.
 */
@Execution(ExecutionMode.CONCURRENT)
final class LargeMessageTest {

    private static final int BATCH_MESSAGES = 16_384;

    @TempDir Path directory;

    @Test
    void survivesAMasterFailoverAndASwitchover() throws Exception {
        survives("sync", "single");
    }

    @Test
    @Tag("full")
    @Tag("simulation")
    void survivesUnderRaft() throws Exception {
        survives("raft", "sync");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void replicatesTheLargestBatchOfTheFirstRelease(String strategy) throws Exception {
        try (ThreeBrokers brokers =
                        strategy.equals("raft")
                                ? new ThreeBrokers(directory, ReplicatedBrokersTest::raft)
                                : new ThreeBrokers(directory, SyncStrategy::new);
                RawClient client =
                        new RawClient(brokers.broker(brokers.awaitSettled()).endpoint())) {
            String topic = "T".repeat(127);
            assertEquals(
                    ResponseCode.MESSAGE_ILLEGAL, client.send(topic, batch(78), "", true).code());
            assertEquals(ResponseCode.SUCCESS, client.send(topic, batch(77), "", true).code());
            brokers.awaitEqual();
            assertEquals(1, client.pull(topic, BATCH_MESSAGES - 1).size());
            RemotingCommand last = client.call(RawClient.pullRequest(topic, BATCH_MESSAGES - 1));
            String stored = new String(last.bodyBytes(), StandardCharsets.ISO_8859_1);
            last.release();
            assertTrue(stored.contains("MSG_REGION"), "the regions must enlarge the record");
        }
    }

    /** Unlike the in-memory network, the TCP transport limits the size of a message. */
    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    @Tag("full")
    @Tag("simulation")
    void theLargestBatchFitsTheTransport(String strategy) throws Exception {
        Map<String, String> settings = Map.of("broker.strategy", strategy);
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, settings)) {
            // On a busy machine, the batch delays the heartbeats behind it beyond the default.
            cluster.detectFailuresSlowly();
            cluster.await("all replicas in sync", () -> inSync(cluster) == 3);
            try (RawClient client = new RawClient(cluster.master(), 60_000)) {
                String topic = "T".repeat(127);

                // Both strategies acknowledge only what another node has stored.
                assertEquals(ResponseCode.SUCCESS, client.send(topic, batch(77), "", true).code());
                assertEquals(1, client.pull(topic, BATCH_MESSAGES - 1).size());
            }
        }
    }

    private static int inSync(EmbeddedCluster cluster) {
        return cluster.admin().get("/broker-groups/g1").path("inSync").size();
    }

    /**
     * Builds a batch that is smaller than 4 MiB on the wire. In the log, the keys and the topic
     * name add overhead to each message, so a batch with 77-byte bodies takes 16 MiB.
     */
    private static byte[] batch(int bodyBytes) {
        String keys =
                IntStream.range('0', '0' + MessageEntry.KEYS_MAX)
                        .mapToObj(Character::toString)
                        .collect(Collectors.joining(" "));
        ByteBuffer properties = StandardCharsets.UTF_8.encode("KEYS\1" + keys + "\2");
        ByteBuffer batch = ByteBuffer.allocate(MessageLimits.BODY_BYTES_DEFAULT);
        for (int i = 0; i < BATCH_MESSAGES; i++) {
            BatchBody.append(batch, 0, ByteBuffer.allocate(bodyBytes), properties);
        }
        return Arrays.copyOf(batch.array(), batch.position());
    }

    private void survives(String primary, String mirror) throws Exception {
        byte[] noise = new byte[MessageLimits.BODY_BYTES_MAX / 4 * 3];
        new Random(1).nextBytes(noise);
        String body = Base64.getEncoder().encodeToString(noise);
        try (TwoSites sites = new TwoSites(directory, primary, mirror)) {
            sites.start();
            sites.await(
                    "an acknowledgement",
                    () -> sites.a.trySend(body).code() == ResponseCode.SUCCESS);
            sites.awaitMirrored();

            sites.a.stop(sites.a.master());
            sites.a.send("after the failover", 1);
            assertTrue(sites.a.read().containsValue(body));

            sites.awaitMirrored();
            sites.b.link().switchover(LinkedSite.GROUP, "b");
            assertTrue(sites.b.read().containsValue(body));
        }
    }
}
