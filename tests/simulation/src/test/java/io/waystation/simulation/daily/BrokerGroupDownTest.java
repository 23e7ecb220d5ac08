package io.waystation.simulation.daily;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.ProducerOptions;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Asks the API about a topic and a dead letter that exist only in the broker group {@code lonely},
 * whose only replica is down. The broker group {@code g1} still runs.
 */
@Tag("full")
@Tag("cluster")
final class BrokerGroupDownTest {
    private static EmbeddedCluster cluster;
    private static NodeApi api;
    private static String id;

    @BeforeAll
    static void loseABrokerGroup(@TempDir Path directory) throws Exception {
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of());
        cluster.detectFailuresSlowly();
        cluster.handOverTo(cluster.ids().getFirst());
        api = cluster.admin();
        api.post("/topics", Map.of("name", "receipts"));
        api.post("/groups", Map.of("name", "billing"));
        api.post(
                "/broker-groups/lonely/create",
                Map.of("members", List.of(cluster.ids().getLast())));
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            cluster.await("two masters", () -> client.admin().cluster().masters().size() == 2);
            storeDeadLetter(client);
            assertComplete();
            cluster.nodes.getLast().kill();
            cluster.await("one master", () -> client.admin().cluster().masters().size() == 1);
        }
    }

    private static void storeDeadLetter(Waystation client) throws Exception {
        int permissions = QueueData.PERM_READ | QueueData.PERM_WRITE;
        client.admin()
                .topicsOf("lonely")
                .put(new TopicConfig("invoices", 1, 1, permissions, false));
        cluster.await("the route", () -> client.admin().topics().contains("invoices"));
        id = client.producer(ProducerOptions.group("shop")).send(Message.of("invoices", "a")).id();
        client.consumer(
                ConsumerOptions.group("billing")
                        .subscribe("invoices")
                        .startFrom(StartFrom.earliest())
                        .maxAttempts(1),
                _ -> {
                    throw new IllegalStateException("the database is down");
                });
        cluster.await("the dead letter", () -> api.get("/dead-letters").size() == 1);
    }

    private static void assertComplete() {
        assertTrue(api.get("/groups/billing/dead-letters").get("isComplete").asBoolean());
        assertEquals(1, api.get("/groups/billing/summary").get("deadLetters").asLong());
        assertEquals("[]", search("invoices").get("groupsWithoutMaster").toString());
        assertEquals(0, api.get("/messages/receipts/" + id).size());
        assertRefused("There is no topic absent", () -> api.get("/topics/absent"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"redeliver", "discard"})
    void aDeadLetterIsNotReportedAsExpired(String action) {
        String path = "/groups/billing/dead-letters/" + action;
        assertRefused(
                "lonely has no master",
                () -> api.post(path, Map.of("positions", List.of("lonely/0/0"))));
        assertUnknown(() -> api.post(path, Map.of("ids", List.of(id))));
        assertRefused(
                "no dead letter g1/0/0",
                () -> api.post(path, Map.of("positions", List.of("g1/0/0"))));
    }

    @Test
    void resendingAllDeadLettersIsRefused() {
        assertRefused(
                "lonely has no master",
                () -> api.post("/groups/billing/dead-letters/resend", Map.of()));
    }

    @Test
    void theNumberOfDeadLettersIsNotReportedAsZero() {
        assertEquals(-1, api.get("/groups/billing/summary").get("deadLetters").asLong());
        assertFalse(api.get("/groups/billing/dead-letters").get("isComplete").asBoolean());
    }

    @ParameterizedTest
    @ValueSource(strings = {"receipts", "%DLQ%billing"})
    void aSearchNamesTheBrokerGroup(String topic) {
        assertEquals("[\"lonely\"]", search(topic).get("groupsWithoutMaster").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/summary", "/queues"})
    void aTopicIsNotReportedAsAbsent(String route) {
        assertUnknown(() -> api.get("/topics/invoices" + route));
        assertFalse(api.get("/topics/receipts" + route).isEmpty());
    }

    @Test
    void aConsumerGroupOrMessageIsNotReportedAsAbsent() {
        assertUnknown(() -> api.post("/groups/absent", Map.of("retriesMax", 1)));
        assertUnknown(() -> api.delete("/groups/absent"));
        assertUnknown(() -> api.post("/groups/absent/dead-letters/discard", Map.of("all", true)));
        assertUnknown(() -> api.get("/messages/receipts/" + id));
        assertUnknown(() -> api.get("/messages/receipts", Map.of("key", "absent")));
    }

    @Test
    void aTopicCanStillBeCreated() {
        api.post("/topics", Map.of("name", "refunds", "queues", 2));

        assertEquals(2, api.get("/topics/refunds").get("writeQueues").asInt());
    }

    private static JsonNode search(String topic) {
        return api.post("/messages/" + topic + "/search", Map.of());
    }

    private static void assertUnknown(Executable request) {
        assertRefused("may be in a broker group that has no master: lonely", request);
    }

    private static void assertRefused(String expected, Executable request) {
        String error = assertThrows(NodeApi.Refused.class, request).getMessage();
        assertTrue(error.contains(expected), error);
    }
}
