package io.waystation.simulation.daily;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests changes of a topic in several broker groups while the second one is in trouble. */
@Tag("full")
@Tag("cluster")
final class InterruptedChangeTest {
    private EmbeddedCluster cluster;
    private NodeApi api;
    private Waystation client;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of());
        cluster.detectFailuresSlowly();
        cluster.handOverTo(cluster.ids().getFirst());
        api = cluster.admin();
        client = Waystation.connect(ClientOptions.of(cluster.nameServer()));
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void aChangeWaitsThroughAnElection() throws Exception {
        createSecondGroup(cluster.ids().reversed());
        String master = api.get("/broker-groups/g2").get("master").asText();
        assertEquals(cluster.ids().getLast(), master);

        cluster.nodes.getLast().kill();
        cluster.nodes.getFirst().execute("topic", "create", "orders", "--write-queues", "0");

        assertEquals(List.of(0, 0), writeQueues());
    }

    @Test
    void aChangeThatFailsHalfwaySaysSoAndIsCompletedByARepeat() throws Exception {
        createSecondGroup(cluster.ids().subList(1, 3));
        api.post("/broker-groups/g3/create", Map.of("members", cluster.ids().subList(0, 2)));
        cluster.await("three masters", () -> client.admin().cluster().masters().size() == 3);
        api.post("/topics/orders/spread", Map.of("groups", "g1,g2,g3"));
        stopWritesInSecondGroup();

        Map<String, Integer> drain = Map.of("writeQueues", 0);
        String error =
                assertThrows(NodeApi.Refused.class, () -> api.post("/topics/orders", drain))
                        .getMessage();
        assertTrue(error.contains("done in g3, but has failed in broker group g2"), error);
        assertEquals(List.of(8, 8), writeQueues());
        Map<String, String> topic = Map.of("name", "refunds", "groups", "g1,g2");
        Map<String, String> group = Map.of("name", "billing");
        assertThrows(NodeApi.Refused.class, () -> api.post("/topics", topic));
        assertThrows(NodeApi.Refused.class, () -> api.post("/groups", group));
        NodeApi.Response created = api.exchange("POST", "/topics", Map.of(), "{\"name\": \"new\"}");
        assertEquals("g2", created.headers().get("X-Unknown-Broker-Groups"), created.toString());

        cluster.start(2);
        awaitInSync(2);
        api.post("/topics/orders", drain);
        api.post("/topics", topic);
        api.post("/groups", group);
        assertEquals(List.of(0, 0), writeQueues());
        assertTrue(client.admin().topicsOf("g2").find("refunds").isPresent());
        assertThrows(NodeApi.Refused.class, () -> api.post("/topics", topic));
        assertThrows(NodeApi.Refused.class, () -> api.post("/groups", group));
    }

    @Test
    void aDefinitionsFileThatFailsHalfwayIsCompletedByARepeat() throws Exception {
        createSecondGroup(cluster.ids().subList(1, 3));
        api.post("/groups", Map.of("name", "billing"));
        stopWritesInSecondGroup();
        List<String> files =
                List.of(
                        "topics: [{name: orders, writeQueues: 0}]",
                        "groups: [{name: billing, retriesMax: 3}]",
                        "groups: [{name: audit, retriesMax: 5}]");
        files.forEach(file -> assertThrows(NodeApi.Refused.class, () -> apply(file)));

        cluster.start(2);
        awaitInSync(2);
        files.forEach(this::apply);

        assertAll(
                () -> assertEquals(List.of(0, 0), writeQueues()),
                () -> assertEquals(List.of(3, 3), retries("billing")),
                () -> assertEquals(List.of(5, 5), retries("audit")));
        files.forEach(file -> assertEquals(0, apply(file).size(), file));
    }

    private JsonNode apply(String file) {
        return api.upload("/definitions", file.getBytes(StandardCharsets.UTF_8));
    }

    private List<Integer> retries(String name) {
        Admin admin = client.admin();
        return Stream.of("g1", "g2")
                .map(group ->
                        admin.topicsOf(group).consumerGroup(name).orElseThrow().retryMaxTimes())
                .toList();
    }

    private void stopWritesInSecondGroup() throws Exception {
        cluster.nodes.getLast().kill();
        awaitInSync(1);
    }

    private void createSecondGroup(List<String> members) throws Exception {
        api.post("/broker-groups/g2/create", Map.of("members", members));
        awaitInSync(members.size());
        cluster.await("two masters", () -> client.admin().cluster().masters().size() == 2);
        api.post("/topics", Map.of("name", "orders", "groups", "g1,g2"));
    }

    private void awaitInSync(int replicas) throws Exception {
        cluster.await(
                "g2 to be in sync",
                () -> api.get("/broker-groups/g2").get("inSync").size() == replicas);
    }

    private List<Integer> writeQueues() {
        Admin admin = client.admin();
        return Stream.of("g1", "g2")
                .map(group -> admin.topicsOf(group).find("orders").orElseThrow().writeQueueNums())
                .toList();
    }
}
