package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.system.drill.ThreeNodes;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A one-node cluster's home and backup, written at feature level 2, open whole. */
@Tag("full")
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LevelTwoDataTest {
    private static final Fixture FIXTURE =
            new Fixture(Release.RECORDED.resolveSibling("level-2"), "raft");
    private static final String JMS_MESSAGES = "/jms/queues/ORDERS.IN/messages";

    @Test
    void home() throws Exception {
        try (Deployment nodes = deploy();
                ConsoleApi api = nodes.api()) {
            FIXTURE.openAndVerify(nodes);
            api.signIn();
            assertJmsQueueContinues(nodes, api);
            // Only the controller's stored topology knows that g2 was deleted.
            nodes.run(
                    "broker-group", "create", "g3", "--members=n1", "--strategy=raft", "--dry-run");
            assertEquals(
                    1,
                    nodes.attempt(
                                    Deployment.FIRST,
                                    "broker-group",
                                    "create",
                                    "g2",
                                    "--members=n1",
                                    "--strategy=raft",
                                    "--dry-run")
                            .code());
        }
    }

    @Test
    void backup(@TempDir Path unpacked) throws Exception {
        SampleData data = FIXTURE.unpack(unpacked).data();
        try (Deployment nodes = deploy();
                ConsoleApi api = nodes.api();
                Waystation client = nodes.connect()) {
            nodes.run("backup", "restore", unpacked.resolve(Fixture.BACKUP).toString());
            nodes.start();
            data.verify(client);
            api.signIn();
            assertJmsQueueContinues(nodes, api);
        }
    }

    /** Writes the fixture with this build. Never run it once level 2 is released. */
    @Test
    @EnabledIfSystemProperty(named = "waystation.record", matches = "true")
    @Order(0)
    void record(@TempDir Path directory) throws Exception {
        Deployment nodes = new Deployment(Release.CURRENT, FIXTURE.strategy(), 1, 1, directory);
        Fixture.Expected expected;
        try (nodes;
                ConsoleApi api = nodes.api();
                Waystation client = nodes.connect()) {
            nodes.start();
            api.createUsers();
            nodes.run("broker-group", "create", "g2", "--members=n1", "--strategy=raft");
            nodes.run("broker-group", "delete", "g2", "--force");
            Deployment.eventually().until(() -> api.get("/topology").path("groups").size() == 1);
            api.post("/tokens", Map.of("name", "monitoring"));
            nodes.run("config", "set", "group.g1.minZones=1");
            nodes.run("jms", "put", "ORDERS.IN", "messagesMax=77", "rocketmqTopic=Bridged");
            sendToJms(nodes, api, "stored-text");
            SampleData data = SampleData.write(client, "", Duration.ofSeconds(45));
            nodes.run("backup", "create", "--to=" + nodes.folder().resolve(Fixture.BACKUP));

            Map<String, JsonNode> responses = new TreeMap<>();
            for (String path :
                    List.of(
                            JMS_MESSAGES,
                            "/tokens",
                            "/client-users",
                            "/configuration/history",
                            "/audit",
                            "/audit/verify",
                            "/backups")) {
                responses.put(path, api.get(path));
            }
            responses.put(
                    "/cluster",
                    ThreeNodes.JSON.valueToTree(
                            Map.of(
                                    "featureLevel",
                                    2,
                                    "clusterId",
                                    api.get("/cluster").path("clusterId"))));
            expected = new Fixture.Expected(data, responses);
        }
        assertTrue(
                System.currentTimeMillis() < expected.data().dueMs(),
                "the timer has already fired");
        Files.createDirectories(FIXTURE.directory());
        FIXTURE.pack(nodes.folder(), expected);
    }

    /** The queue has kept its message, its limit, and its position in the linked topic. */
    private static void assertJmsQueueContinues(Deployment nodes, ConsoleApi api) {
        sendToJms(nodes, api, "appended-text");
        JsonNode messages = api.get(JMS_MESSAGES).path("messages");
        assertEquals(2, messages.size(), messages::toString);
        assertTrue(messages.get(0).toString().contains("stored-text"), messages::toString);
        assertEquals(77, api.get("/jms/queues/ORDERS.IN").findPath("messagesMax").asInt());
    }

    private static void sendToJms(Deployment nodes, ConsoleApi api, String text) {
        try (Waystation client = nodes.connect();
                Producer producer =
                        client.producer(ProducerOptions.group("Writer").timeoutMs(60_000))) {
            producer.send(Message.of("Bridged", text).withProperty("JMSBodyType", "text"));
        }
        Deployment.eventually().until(() -> api.get(JMS_MESSAGES).toString().contains(text));
    }

    private static Deployment deploy() {
        return new Deployment(
                Release.CURRENT, FIXTURE.strategy(), 1, 1, ServerKind.WAYSTATION.emptyFolder());
    }
}
