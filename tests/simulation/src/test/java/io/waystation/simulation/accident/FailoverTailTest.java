package io.waystation.simulation.accident;

import static io.waystation.simulation.accident.Deployment.GROUP;
import static io.waystation.simulation.accident.Producers.TOPIC;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.broker.replica.NodeQuarantine;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Tests which uncommitted log entries a replica moves to quarantine after a hand-over, a failover
 * and a cluster recovery. Uses embedded nodes.
 */
@Tag("full")
@Tag("accidents")
final class FailoverTailTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int SENDERS = 8;
    private static final int HAND_OVERS = 6;
    private static final int TIMEOUT_MS = 10_000;

    @TempDir private Path directory;

    @Test
    void handOverUnderLoadLeavesNoTailAndNoSendInDoubt() throws Exception {
        try (Deployment cluster = deploy("sync")) {
            String master = start(cluster);
            Set<Integer> codes = ConcurrentHashMap.newKeySet();
            for (int i = 0; i < HAND_OVERS; i++) {
                String next = NODES.get((NODES.indexOf(master) + 1) % NODES.size());
                handOverUnderLoad(cluster, master, next, codes);
                awaitInSync(cluster);
                master = next;
            }
            assertEquals("[]", cluster.node("n1").api().get("/quarantine").toString());
            // Ignore these two response codes, because both mean that the broker did not store the
            // message.
            codes.removeAll(Set.of(ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.SYSTEM_BUSY));
            assertEquals(Set.of(ResponseCode.SUCCESS), codes);
        }
    }

    private static void handOverUnderLoad(
            Deployment cluster, String from, String to, Set<Integer> codes) throws Exception {
        AtomicBoolean isStopped = new AtomicBoolean();
        AtomicInteger sent = new AtomicInteger();
        try (RawClient client = new RawClient(cluster.brokerAddress(from), TIMEOUT_MS);
                ExecutorService threads = Executors.newFixedThreadPool(SENDERS)) {
            Callable<Boolean> sender =
                    () -> {
                        while (!isStopped.get()) {
                            codes.add(client.send(TOPIC, from + sent.incrementAndGet()).code());
                        }
                        return true;
                    };
            List<Future<Boolean>> senders = new ArrayList<>();
            try {
                for (int i = 0; i < SENDERS; i++) {
                    senders.add(threads.submit(sender));
                }
                await(() -> sent.get() > 10 * SENDERS);
                cluster.node(from)
                        .api()
                        .post(
                                "/broker-groups/" + GROUP + "/hand-over",
                                Map.of("to", cluster.node(to).id().value()));
            } finally {
                isStopped.set(true);
            }
            for (Future<Boolean> each : senders) {
                assertTrue(each.get());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"sync, never acknowledged, 1", "async, '', 2"})
    void tailOfAKilledMasterRaisesTheAlarmOnlyIfItMayBeAcknowledged(
            String strategy, String detail, int alarmedEntries) throws Exception {
        try (Deployment cluster = deploy(strategy)) {
            String master = start(cluster);
            try (RawClient client = new RawClient(cluster.brokerAddress(master), TIMEOUT_MS)) {
                cluster.node(master).isolate();
                client.send(TOPIC, "alone");
            }
            cluster.kill(List.of(master));
            String other = master.equals("n1") ? "n2" : "n1";
            await(() -> isAcknowledged(cluster, other));
            assertEquals(Optional.empty(), cluster.start(master, Duration.ZERO));
            awaitInSync(cluster);

            JsonNode entries = cluster.node(master).api().get("/quarantine");
            assertEquals(1, entries.size(), entries.toString());
            assertEquals(1, entries.path(0).path("messages").asLong());
            assertEquals(detail, entries.path(0).path("detail").asText());
            assertEquals(
                    List.of(TOPIC),
                    entries.at("/0/topics").valueStream().map(JsonNode::asText).toList());
            String holder = cluster.node(master).id().value();
            NodeApi observer = cluster.node(other).api();
            JsonNode overview = observer.get("/quarantine-overview");
            assertEquals("[]", overview.path("missingNodes").toString());
            assertEquals(List.of(holder), overview.findValuesAsText("node"));
            assertEquals(
                    tailBytes(cluster.node(master).data()),
                    overview.at("/entries/0/bytes").asLong());

            // Add an unrelated quarantine entry, so that the quarantine alarm is always raised. The
            // alarm's entry count then shows whether the truncated log tail is included.
            cluster.node(master).stop();
            Path groups = cluster.node(master).data().resolve("groups");
            Files.createDirectories(groups.resolve("old.damaged-1/state"));
            try (NodeQuarantine quarantine =
                    new NodeQuarantine(
                            groups,
                            new LmdbGroupStoreProvider(Map.of()),
                            new ThreadEnvironment((_, failure) -> failure.printStackTrace()))) {
                await(() -> !quarantine.alarms().isEmpty());
                assertEquals(alarmedEntries, quarantine.alarms().getFirst().value());
            }

            // The quarantine of a stopped node is unknown, not empty.
            JsonNode missing = observer.get("/quarantine-overview").path("missingNodes");
            assertEquals(1, missing.size(), missing::toString);
            assertTrue(missing.path(0).asText().startsWith(holder + ": "), missing::toString);
        }
    }

    private static long tailBytes(Path data) throws IOException {
        try (Stream<Path> files =
                Files.walk(data.resolve("groups").resolve(GROUP).resolve("quarantine"))) {
            return files.filter(file -> file.toString().endsWith(".tail"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    /** The sends are equal in every field, as those of one RocketMQ message object can be. */
    @Test
    void everySendOfAReusedIdIsRepublishedOnce() throws Exception {
        String sameId = "UNIQ_KEY\u0001reused\u0002";
        try (Deployment cluster = deploy("sync")) {
            String master = start(cluster);
            try (RawClient client = new RawClient(cluster.brokerAddress(master), TIMEOUT_MS)) {
                assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "on", sameId).code());
                cluster.node(master).isolate();
                client.sendAllAtOnce(TOPIC, List.of("on", "off", "on"), sameId);
            }
            cluster.kill(List.of(master));
            String other = master.equals("n1") ? "n2" : "n1";
            await(() -> isAcknowledged(cluster, other));
            assertEquals(Optional.empty(), cluster.start(master, Duration.ZERO));
            awaitInSync(cluster);

            NodeApi api = cluster.node(master).api();
            String tail = api.get("/quarantine").path(0).path("id").asText();
            for (String result : List.of("stored", "stored already")) {
                JsonNode counts =
                        api.post(
                                        "/quarantine/" + tail + "/republish",
                                        Map.of("from", 0, "preview", false))
                                .path("counts");
                assertEquals(List.of(result), counts.findValuesAsText("result"));
                assertEquals(3, counts.at("/0/messages").asInt());
            }
        }
    }

    @Test
    void republishedMessageKeepsItsQueueInADrainedTopic() throws Exception {
        try (Deployment cluster = deploy("sync")) {
            String master = start(cluster);
            cluster.node(master).api().post("/topics", Map.of("name", "orders", "queues", 16));
            try (RawClient client = new RawClient(cluster.brokerAddress(master), TIMEOUT_MS)) {
                cluster.node(master).isolate();
                client.sendToQueue("orders", 13, "alone");
            }
            cluster.kill(List.of(master));
            String other = master.equals("n1") ? "n2" : "n1";
            await(() -> isAcknowledged(cluster, other));
            assertEquals(Optional.empty(), cluster.start(master, Duration.ZERO));
            awaitInSync(cluster);

            NodeApi api = cluster.node(master).api();
            api.post("/topics/orders", Map.of("writeQueues", 0));
            String tail = api.get("/quarantine").path(0).path("id").asText();
            api.post("/quarantine/" + tail + "/republish", Map.of("from", 0, "preview", false));

            List<String> used = new ArrayList<>();
            for (JsonNode queue : api.get("/topics/orders/queues")) {
                if (queue.path("endOffset").asLong() > 0) {
                    used.add(queue.path("queue").asText());
                }
            }
            assertEquals(List.of("13"), used);

            String path = "/quarantine/" + tail;
            assertEquals(409, api.exchange("DELETE", path, Map.of(), "").status());
            api.delete(path, Map.of("acceptLoss", "true"));
        }
    }

    @Test
    void republishesAMessageWithTheLargestProperties() throws Exception {
        try (Deployment cluster = deploy("sync")) {
            String master = start(cluster);
            try (RawClient client = new RawClient(cluster.brokerAddress(master), TIMEOUT_MS)) {
                cluster.node(master).isolate();
                client.send(TOPIC, "large", "p\1" + "x".repeat(32_735));
            }
            cluster.kill(List.of(master));
            String other = master.equals("n1") ? "n2" : "n1";
            await(() -> isAcknowledged(cluster, other));
            assertEquals(Optional.empty(), cluster.start(master, Duration.ZERO));
            awaitInSync(cluster);
            NodeApi api = cluster.node(master).api();

            String tail = api.get("/quarantine").path(0).path("id").asText();
            api.post("/quarantine/" + tail + "/republish", Map.of("from", 0, "preview", false));

            try (RawClient client = new RawClient(cluster.brokerAddress(other), TIMEOUT_MS)) {
                await(() -> client.read(TOPIC, 0).containsValue("large"));
            }
        }
    }

    @Test
    void recoveryWithTwoSurvivorsKeepsTheLastAcknowledgedMessages() throws Exception {
        try (Deployment cluster = deploy("sync")) {
            String lost = start(cluster);
            List<String> survivors = NODES.stream().filter(node -> !node.equals(lost)).toList();
            try (RawClient client = new RawClient(cluster.brokerAddress(lost), TIMEOUT_MS)) {
                assertEquals(ResponseCode.SUCCESS, client.send(TOPIC, "last").code());
                // Kill all nodes before the master's next heartbeat can tell the slaves that the
                // message is committed.
                cluster.kill(NODES);
            }
            String first = survivors.getFirst();
            String plan =
                    cluster.node(first)
                            .execute(
                                    "cluster",
                                    "recover",
                                    "--yes",
                                    "--lost",
                                    cluster.node(lost).id().value());
            for (String node : survivors) {
                assertEquals(Optional.empty(), cluster.start(node, Duration.ZERO));
            }
            await(() ->
                    isAcknowledged(cluster, first) || isAcknowledged(cluster, survivors.getLast()));

            assertEquals("[]", cluster.node(first).api().get("/quarantine").toString());
            try (RawClient client = new RawClient(cluster.brokerAddress(first), TIMEOUT_MS)) {
                await(() -> client.read(TOPIC, 0).containsValue("last"));
            }
            assertTrue(plan.contains("nothing, unless"), plan);
        }
    }

    private Deployment deploy(String strategy) throws Exception {
        return new Deployment("CLUSTER " + strategy, directory, new Transcript());
    }

    /** Starts all nodes, waits until they are in sync, and returns the master's name. */
    private static String start(Deployment cluster) throws Exception {
        for (String node : NODES) {
            assertEquals(Optional.empty(), cluster.start(node, Duration.ZERO));
        }
        await(() -> isAcknowledged(cluster, "n1"));
        awaitInSync(cluster);
        return group(cluster).path("master").asText().split("-", 2)[0];
    }

    private static boolean isAcknowledged(Deployment cluster, String node) throws Exception {
        try (RawClient client = new RawClient(cluster.brokerAddress(node), TIMEOUT_MS)) {
            return client.send(TOPIC, "probe").code() == ResponseCode.SUCCESS;
        } catch (ExecutionException notListening) {
            return false;
        }
    }

    private static void awaitInSync(Deployment cluster) throws Exception {
        await(() -> {
            try {
                return group(cluster).path("inSync").size() == NODES.size();
            } catch (NodeApi.Refused noLeader) {
                return false;
            }
        });
    }

    private static JsonNode group(Deployment cluster) {
        return cluster.node("n1").api().get("/broker-groups/" + GROUP);
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        assertTrue(Deadline.after(Deadline.LIMIT).await(condition), "timed out");
    }
}
