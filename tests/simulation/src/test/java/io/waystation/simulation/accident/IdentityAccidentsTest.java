package io.waystation.simulation.accident;

import static io.waystation.simulation.accident.Deployment.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.system.server.DiskImage;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** Tests embedded nodes that have a wrong clock, a wrong cluster id or no data. */
@Tag("full")
@Tag("accidents")
final class IdentityAccidentsTest {
    private static final String TOPIC = "Orders";
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void masterThatIsADayAheadFiresNoTimerEarly(String strategy) throws Exception {
        try (Deployment cluster = deploy("CLUSTER " + strategy)) {
            start(cluster, NODES);
            await(() -> isAcknowledged(Message.of(TOPIC, "first")));
            long dueMs = System.currentTimeMillis() + Duration.ofHours(10).toMillis();
            try (Waystation client = connect();
                    Producer producer = client.producer(ProducerOptions.group("timers"))) {
                for (int i = 0; i < 100; i++) {
                    producer.send(Message.of(TOPIC, "timer " + i).withDeliveryTime(dueMs));
                }
            }
            EmbeddedNode skewed = cluster.node("n2");
            skewed.stop();
            skewed.setClockOffset(Duration.ofDays(1));
            start(cluster, List.of("n2"));
            await(() -> becomesMaster(skewed));

            // Send a message with a short delay as a barrier. Timers fire in due-time order, so any
            // timer that fired early would arrive before it.
            await(() -> isAcknowledged(Message.of(TOPIC, "soon").withDelayLevel(1)));
            await(() -> read().contains("soon"));
            assertEquals(Set.of("first", "soon"), read());
            await(() ->
                    cluster.node("n1")
                            .api()
                            .get("/cluster/check")
                            .toString()
                            .contains("CLOCK_SKEW"));
        }
    }

    @Test
    void divergentClusterIdFromSecondReleaseAdoptsControllersId() throws Exception {
        try (Deployment cluster = deploy("CLUSTER sync")) {
            start(cluster, NODES);
            await(() -> isAcknowledged(Message.of(TOPIC, "first")));
            await(() -> Files.exists(cluster.node("n1").data().resolve("topology")));
            String id = property(state(cluster, "n2"), "clusterId");
            for (String node : NODES) {
                cluster.node(node).stop();
                Files.delete(directory.resolve(node).resolve("etc/cluster.membership"));
                String text =
                        Files.readString(state(cluster, node)).replaceAll("confirmedId=.*\\n", "");
                Files.writeString(
                        state(cluster, node), node.equals("n1") ? text.replace(id, "other") : text);
            }

            start(cluster, NODES);
            for (String node : NODES) {
                await(() -> id.equals(property(state(cluster, node), "confirmedId")));
            }
            await(() -> isAcknowledged(Message.of(TOPIC, "second")));
        }
    }

    /**
     * Tests resetting the node that founded a cluster. Its settings still name it as the only voter
     * and the only replica.
     */
    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void resetFirstNodeAcknowledgesNothingUntilItMayCreateACluster(String strategy)
            throws Exception {
        try (Deployment cluster = deploy("GROWN " + strategy)) {
            EmbeddedNode first = cluster.node("n1");
            start(cluster, List.of("n1"));
            await(() -> isAcknowledged(Message.of(TOPIC, "first")));
            first.stop();
            assertThrows(NodeApi.Refused.class, () -> first.execute("node", "reset"));
            assertTrue(first.execute("node", "reset", "--dry-run").contains(GROUP + ".removed-1"));
            assertTrue(Files.exists(first.data().resolve("groups").resolve(GROUP)));

            first.execute("node", "reset", "--yes");
            start(cluster, List.of("n1"));
            assertFalse(isAcknowledged(Message.of(TOPIC, "refused")));

            first.stop();
            first.execute("node", "reset", "--new-cluster", "--yes");
            start(cluster, List.of("n1"));
            await(() -> isAcknowledged(Message.of(TOPIC, "second")));
            await(() -> read().equals(Set.of("second")));
            await(() -> first.api().get("/quarantine").toString().contains(GROUP + ".removed-1"));
        }
    }

    @Test
    void secondClusterIsRefusedUntilItsNodeIsReset() throws Exception {
        try (Deployment cluster = deploy("GROWN sync")) {
            EmbeddedNode first = cluster.node("n1");
            start(cluster, NODES);
            await(() -> isRepaired(first));
            await(() -> isAcknowledged(Message.of(TOPIC, "first")));
            first.stop();
            DiskImage.delete(first.data());
            Files.createDirectory(first.data());
            Files.delete(directory.resolve("n1/etc/cluster.membership"));

            start(cluster, List.of("n1"));
            await(() -> check(first).contains("FOREIGN_CLUSTER"));
            await(() -> check(cluster.node("n2")).contains("FOREIGN_CLUSTER"));
            first.stop();
            first.execute("node", "reset", "--yes");
            start(cluster, List.of("n1"));

            await(() -> becomesMaster(first));
            await(() -> isAcknowledged(Message.of(TOPIC, "second")));
            assertEquals(Set.of("first", "second"), read());
        }
    }

    private static boolean isRepaired(EmbeddedNode node) {
        try {
            return node.api().post("/cluster/repair", Map.of()).path("steps").isEmpty();
        } catch (NodeApi.Refused notYet) {
            return false;
        }
    }

    private static String check(EmbeddedNode node) {
        try {
            return node.api().get("/cluster/check").toString();
        } catch (NodeApi.Refused noLeader) {
            return "";
        }
    }

    private Deployment deploy(String layout) throws IOException {
        return new Deployment(layout, directory, new Transcript());
    }

    private static void start(Deployment cluster, List<String> nodes) throws Exception {
        for (String node : nodes) {
            assertEquals(Optional.empty(), cluster.start(node, Duration.ZERO));
        }
    }

    private static boolean becomesMaster(EmbeddedNode node) {
        try {
            return node.api()
                    .post("/broker-groups/" + GROUP + "/hand-over", Map.of("to", node.id().value()))
                    .path("master")
                    .asText()
                    .equals(node.id().value());
        } catch (NodeApi.Refused notInSync) {
            return false;
        }
    }

    private boolean isAcknowledged(Message message) throws IOException {
        try (Waystation client = connect();
                Producer producer =
                        client.producer(ProducerOptions.group("orders").timeoutMs(8_000))) {
            producer.send(message);
            return true;
        } catch (WaystationException e) {
            return false;
        }
    }

    private Set<String> read() throws IOException {
        Set<String> bodies = new TreeSet<>();
        try (Waystation client = connect()) {
            Puller puller = client.puller("verifier");
            for (MessageQueue queue : puller.queues(TOPIC)) {
                for (long offset = 0, end = puller.maxOffset(queue); offset < end; ) {
                    PullResult result = puller.pull(queue, offset, "*", 1_000, 0);
                    result.messages().forEach(message -> bodies.add(message.text()));
                    offset = result.nextOffset();
                }
            }
        }
        return bodies;
    }

    private Waystation connect() throws IOException {
        Path settings = directory.resolve("n1/etc/waystation.properties");
        return Waystation.connect(ClientOptions.of(property(settings, "nameserver.list")));
    }

    private static Path state(Deployment cluster, String node) {
        return cluster.node(node).data().resolve("cluster.properties");
    }

    private static String property(Path file, String key) throws IOException {
        try (Reader reader = Files.newBufferedReader(file)) {
            Properties properties = new Properties();
            properties.load(reader);
            return properties.getProperty(key, "");
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        assertTrue(Deadline.after(Deadline.LIMIT).await(condition), "timed out");
    }
}
