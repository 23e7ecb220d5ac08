package io.waystation.system.drill;

import static io.waystation.system.ClientTest.await;
import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.system.EachClient;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Identity;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;
import io.waystation.system.release.ConsoleApi;
import io.waystation.wire.Credentials;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Traces messages of RocketMQ's clients on three nodes with two broker groups and access control.
 */
@Tag("full")
@Tag("clients")
@Execution(ExecutionMode.SAME_THREAD)
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "tests Waystation's trace")
final class ClientTraceTest {
    private static final String SENT = "SEND shop 0 SUCCEEDED";
    private static final String STORED = "STORE  0 SUCCEEDED";

    private static TestCluster nodes;
    private static ConsoleApi api;
    private static Identity shop;

    @BeforeAll
    static void start() throws Exception {
        nodes = new TestCluster(PROCESS, 2, "sync", Map.of("broker.delay.levels", "1s"));
        nodes.start();
        nodes.awaitRoutes(2);
        api = new ConsoleApi(nodes.home("n1"));
        api.createUsers();
        // This user has no permission for the trace topic.
        api.post(
                "/client-users",
                Map.of(
                        "accessKey",
                        "shop",
                        "secretKey",
                        ConsoleApi.SECRET,
                        "topics",
                        Map.of("T-*", "PUB|SUB"),
                        "groups",
                        Map.of("G-*", "SUB")));
        api.post("/access-control", Map.of("on", true));
        shop = Identity.withCredentials(keys("shop"));
    }

    private static Path keys(String user) throws Exception {
        return Files.writeString(
                nodes.home("n1").resolve(user + ".keys"),
                "accessKey: " + user + "\nsecretKey: " + ConsoleApi.SECRET + "\n");
    }

    @AfterAll
    static void stop() {
        api.close();
        nodes.close();
    }

    private static String createTopic(String name) throws Exception {
        api.post("/topics", Map.of("name", name, "queues", 1));
        nodes.await("both routes", () -> api.get("/topics/" + name + "/queues").size() == 2);
        return name;
    }

    private static List<String> events(JsonNode result) {
        return result.at("/messages/0/events")
                .valueStream()
                .map(event ->
                        "%s %s %s %s"
                                .formatted(
                                        event.path("kind").asText(),
                                        event.path("group").asText(),
                                        event.path("attempt").asText(),
                                        event.path("result").asText()))
                .toList();
    }

    private static List<String> events(String topic, String id) {
        return events(api.get("/traces/" + topic + "?id=" + id));
    }

    @EachClient
    void tracesAMessageToItsDeadLetter(ClientVersion version) throws Exception {
        String topic = createTopic("T-dead-" + version.name());
        String group = "G-dead-" + version.name();
        try (RocketClient client = version.connect(nodes.cluster().nameServers(), shop)) {
            Producer producer = client.producer(ProducerOptions.of("shop").traced());
            // A 5.x consumer starts consuming before it starts tracing, so the sends come last.
            client.pushConsumer(
                    PushOptions.of(group, topic).retriedAtMost(1).traced(),
                    message -> message.body().equals("good"));
            String failing = producer.send(Outgoing.of(topic, "fails").keyed("order-1")).msgId();
            String good = producer.send(Outgoing.of(topic, "good")).msgId();

            List<String> expected =
                    List.of(
                            SENT,
                            STORED,
                            "DELIVERY " + group + " 1 FAILED",
                            "RETRY " + group + " 2 SUCCEEDED",
                            "DELIVERY " + group + " 2 FAILED",
                            "DEAD_LETTER " + group + " 0 SUCCEEDED");
            await().untilAsserted(() -> assertEquals(expected, events(topic, failing)));
            await().untilAsserted(() ->
                    assertEquals(
                            List.of(SENT, STORED, "DELIVERY " + group + " 1 SUCCEEDED"),
                            events(topic, good)));
            JsonNode printed = nodes.run("n2", "message", "trace", topic, "--key", "order-1");
            assertEquals(expected, events(printed));
            assertEquals("127.0.0.1", printed.at("/messages/0/events/2/host").asText());
            assertEquals("DEAD_LETTER", printed.at("/messages/0/groups/0/state").asText());
            assertEquals("[]", printed.path("gaps").toString());
        }
    }

    /** The clients pack the records of a burst into few messages, each with hundreds of keys. */
    @EachClient
    void tracesEveryMessageOfABurstAndOfABatch(ClientVersion version) throws Exception {
        String topic = createTopic("T-burst-" + version.name());
        try (RocketClient client = version.connect(nodes.cluster().nameServers(), shop)) {
            Producer producer = client.producer(ProducerOptions.of("shop").traced());
            Sent batch =
                    producer.sendBatch(List.of(Outgoing.of(topic, "a"), Outgoing.of(topic, "b")));
            List<CompletableFuture<Sent>> burst =
                    IntStream.range(0, 100)
                            .mapToObj(i ->
                                    producer.sendAsync(
                                            Outgoing.of(topic, "x")
                                                    .keyed("a%1$d b%1$d c%1$d".formatted(i))))
                            .toList();

            List<String> ids = new ArrayList<>(List.of(batch.msgId().split(",", -1)));
            burst.forEach(send -> ids.add(send.join().msgId()));
            assertEquals(102, ids.size());
            for (String id : ids) {
                await().pollDelay(Duration.ZERO)
                        .untilAsserted(
                                () -> assertEquals(List.of(SENT, STORED), events(topic, id)));
            }
        }
    }

    @EachClient
    void mqadminReadsTheRecordsOfWaystationsClient(ClientVersion version) throws Exception {
        String topic = createTopic("T-own-" + version.name());
        String group = "G-own-" + version.name();
        String nameServers = nodes.cluster().nameServers();
        Credentials credentials = new Credentials("shop", ConsoleApi.SECRET);
        try (Waystation own =
                        Waystation.connect(
                                ClientOptions.of(nameServers)
                                        .credentials(credentials)
                                        .trace(true));
                RocketClient tools =
                        version.connect(
                                nameServers, Identity.withCredentials(keys(ConsoleApi.USER)))) {
            String id =
                    own.producer(io.waystation.client.ProducerOptions.group("shop"))
                            .send(Message.of(topic, "x"))
                            .id();
            own.consumer(
                    ConsumerOptions.group(group).subscribe(topic).startFrom(StartFrom.earliest()),
                    _ -> {});
            await().untilAsserted(() ->
                    assertEquals(
                            List.of(SENT, STORED, "DELIVERY " + group + " 1 SUCCEEDED"),
                            events(topic, id)));

            String printed = tools.mqadmin("queryMsgTraceById", "-i", id);
            assertTrue(
                    printed.matches("(?s).*Pub +shop .*success.*" + group + " .*success.*"),
                    printed);
        }
    }
}
