package io.waystation.simulation.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.EchoProtocol;
import io.waystation.simulation.gateway.Gateways;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests who may create a JMS link or a route, and what each is said to grant. */
@Tag("full")
@Tag("simulation")
@Execution(ExecutionMode.CONCURRENT)
final class JmsLinkAccessTest {
    private static final String QUEUE = "/jms/queues/ORDERS";

    private Gateways nodes;
    private EmbeddedNode node;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        nodes = new Gateways(directory, 1, EchoProtocol.NAME, EchoProtocol::new, Map.of());
        node = nodes.node(0);
        awaitJms();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void thePreviewFollowsTheJmsRulesOfTheDestinationsKind() throws Exception {
        NodeApi api = nodes.administrator();
        api.post("/applications", Map.of("name", "shop", "client", "JMS", "destination", "ORDERS"));
        Map<String, String> query = Map.of("rocketmqTopic", "payroll");
        assertEquals("[\"shop\"]", api.get(QUEUE + "/link", query).path("readTopic").toString());
        assertEquals("[]", api.get("/jms/topics/ORDERS/link", query).path("readTopic").toString());
    }

    @Test
    void inANewInstallationOnlyAdministratorsLink() throws Exception {
        NodeApi operator = node.api();
        NodeApi administrator = nodes.administrator();
        assertRestricted(() -> operator.put(QUEUE, link("payroll")));
        assertRestricted(() -> operator.put("/jms/topics/PRICES", link("payroll")));
        try (ApiPort _ = new ApiPort(node)) {
            assertRestricted(() -> node.execute("jms", "put", "ORDERS", "rocketmqTopic=payroll"));
        }
        assertFalse(operator.get("/jms/queues").toString().contains("ORDERS"));
        assertTrue(lastAudit(administrator).path("result").asText().startsWith("NOT_ALLOWED"));

        administrator.put(QUEUE, link("payroll"));
        assertRestricted(() -> operator.put(QUEUE, link("other")));
        JsonNode repeated =
                operator.put(QUEUE, Map.of("rocketmqTopic", "payroll", "messagesMax", 5));
        assertEquals(5, repeated.path("messagesMax").asInt());
        assertEquals("payroll", topicOf(repeated));
        assertEquals("", topicOf(operator.put(QUEUE, link(""))));
        assertRestricted(() -> operator.put(QUEUE, link("payroll")));

        administrator.post("/settings", Map.of("JMS_LINK_ROLE", "operator"));
        assertEquals("other", topicOf(operator.put(QUEUE, link("other"))));
    }

    @Test
    void thePreviewAndTheAuditNameWhoGainsAccessInBothDirections() throws Exception {
        NodeApi administrator = nodes.administrator();
        Map.of(
                        "shop", Map.of("ORD*", "PUB|SUB"),
                        "clerk", Map.of("ORDERS", "PUB|SUB", "payroll", "PUB"),
                        "hr", Map.of("payroll", "PUB"),
                        "tax", Map.of("*", "SUB", "ORDERS", "DENY"),
                        "both", Map.of("*", "PUB|SUB"),
                        "neither", Map.of("other", "PUB|SUB"))
                .forEach((user, topics) ->
                        administrator.post(
                                "/client-users", Map.of("accessKey", user, "topics", topics)));
        administrator.post(
                "/client-users",
                Map.of(
                        "accessKey",
                        "root",
                        "administrator",
                        true,
                        "topics",
                        Map.of("ORDERS", "PUB")));
        administrator.post("/access-control", Map.of("on", true));

        try (ApiPort _ = new ApiPort(node)) {
            assertEquals(
                    """
                    [{"accessControl":true,"permitted":false,"sendToTopic":["shop"],"readTopic":["clerk","shop"],\
                    "sendToDestination":["hr"],"readDestination":["tax"]}]\
                    """,
                    node.execute("jms", "preview-link", "ORDERS", "payroll", "--json").strip());
        }
        assertFalse(administrator.get("/jms/queues").toString().contains("ORDERS"));

        administrator.put(QUEUE, link("payroll"));
        assertEquals(
                "{rocketmqTopic=payroll} access gained: send to the RocketMQ topic: shop; read it:"
                        + " clerk, shop; send to the JMS destination: hr; read it: tax",
                lastAudit(administrator).path("after").asText());

        for (int i = 10; i < 23; i++) {
            administrator.post(
                    "/client-users",
                    Map.of("accessKey", "app" + i, "topics", Map.of("ORDERS", "PUB")));
        }
        administrator.put(QUEUE, link("other"));
        String audited = lastAudit(administrator).path("after").asText();
        assertTrue(audited.contains("app21 and 3 more; read it: clerk, shop;"), audited);
    }

    @Test
    void aRouteNeedsTheRoleOfALinkAndNamesWhoGainsAccess() throws Exception {
        NodeApi operator = node.api();
        NodeApi administrator = nodes.administrator();
        Map.of(
                        "shop", Map.of("ORDERS.EU", "PUB"),
                        "legacy", Map.of("ALIAS", "PUB"),
                        "auditor", Map.of("ARCHIVE", "SUB", "ORDERS.EU", "SUB"),
                        "both", Map.of("*", "PUB|SUB"),
                        "neither", Map.of("other", "PUB|SUB"))
                .forEach((user, topics) ->
                        administrator.post(
                                "/client-users", Map.of("accessKey", user, "topics", topics)));
        administrator.post("/access-control", Map.of("on", true));
        administrator.put("/jms/routes/before", route("ALIAS", "ORDERS.US"));
        administrator.put("/jms/routes/after", route("AUDIT", "ARCHIVE"));
        String put = "jms put-route audit copy queue://ORDERS.* queue://AUDIT";
        try (ApiPort _ = new ApiPort(node)) {
            assertEquals(
                    """
                    [{"accessControl":true,"permitted":false,"sendToTargets":["legacy","shop"],"readSource":["auditor"]}]\
                    """,
                    node.execute((put + " --dry-run --json").split(" ")).strip());
            assertRestricted(() -> node.execute(put.split(" ")));

            administrator.put("/jms/routes/audit", route("ORDERS.*", "AUDIT"));
            assertEquals(
                    "access gained: send to the targets: legacy, shop; read the source: auditor;"
                            + " copy queue://ORDERS.* to [queue://AUDIT]",
                    lastAudit(administrator, "PUT_JMS_ROUTE").path("after").asText());
            node.execute(put.split(" "));
            assertRestricted(() -> operator.put("/jms/routes/audit", route("ORDERS.*", "MINE")));
            operator.post("/jms/queues/ALIAS/messages", Map.of("body", "m"));
            assertEquals(1, operator.get("/jms/queues/ARCHIVE").path("depth").asInt());

            node.execute("jms", "delete-route", "audit", "--yes");
            assertEquals(
                    List.of("after", "before", "VirtualTopics"),
                    node.execute("jms", "routes")
                            .lines()
                            .skip(1)
                            .map(line -> line.split(" ", 2)[0])
                            .toList());
        }
    }

    @Test
    void anInvalidRouteIsAudited() throws Exception {
        NodeApi administrator = nodes.administrator();
        for (String target : List.of("IN", "OUT.*")) {
            assertThrows(
                    NodeApi.Refused.class,
                    () -> administrator.put("/jms/routes/r", route("IN", target)));
            JsonNode record = lastAudit(administrator, "PUT_JMS_ROUTE");
            assertTrue(record.path("result").asText().startsWith("INVALID"), record::toString);
            assertTrue(record.path("after").asText().endsWith(target + "]"), record::toString);
        }
    }

    private static Map<String, Object> route(String from, String to) {
        return Map.of("mode", "copy", "from", "queue://" + from, "to", List.of("queue://" + to));
    }

    @Test
    void inAnUpgradedInstallationOperatorsStillLink() throws Exception {
        node.stop();
        // The data of the second release is at level 2.
        Path features = node.data().resolve("cluster.properties");
        Files.writeString(
                features,
                Files.readString(features).replaceAll("featureLevel=\\d+", "featureLevel=2"));
        nodes.start(0);
        awaitJms();
        assertEquals(
                "payroll", topicOf(node.api().put(QUEUE, link("payroll"))), "without accounts");

        NodeApi administrator = nodes.administrator();
        nodes.await(
                "the setting",
                () ->
                        administrator
                                .get("/settings")
                                .path("JMS_LINK_ROLE")
                                .asText()
                                .equals("operator"));
        byte[] file =
                "jmsPolicies: [{pattern: A, bytesMax: 9}, {pattern: 'queue://B', bytesMax: 9}]"
                        .getBytes(StandardCharsets.UTF_8);
        String refusal =
                assertThrows(
                                NodeApi.Refused.class,
                                () -> administrator.upload("/definitions", file))
                        .getMessage();
        assertTrue(refusal.contains("requires feature level 7"), refusal);
        assertEquals(0, administrator.get("/jms/policies").size());
        administrator.post(
                "/cluster/finalize-upgrade",
                Map.of("choices", Map.of("GRPC_NAMESPACES", "separate")));
        node.stop();
        nodes.start(0);
        awaitJms();
        assertEquals("other", topicOf(node.api().put(QUEUE, link("other"))));

        node.api().asAdministrator().post("/settings", Map.of("JMS_LINK_ROLE", "administrator"));
        assertRestricted(() -> node.api().put(QUEUE, link("payroll")));
    }

    private void awaitJms() throws Exception {
        NodeApi api = node.api();
        nodes.await(
                "the JMS home",
                () -> {
                    try {
                        return api.get("/jms/queues").isArray();
                    } catch (NodeApi.Refused noRouteYet) {
                        return false;
                    }
                });
    }

    private static Map<String, String> link(String topic) {
        return Map.of("rocketmqTopic", topic);
    }

    private static String topicOf(JsonNode destination) {
        return destination.path("rocketmqTopic").asText();
    }

    private static JsonNode lastAudit(NodeApi administrator) {
        return lastAudit(administrator, "PUT_JMS_DESTINATION");
    }

    private static JsonNode lastAudit(NodeApi administrator, String action) {
        List<JsonNode> newestFirst = administrator.get("/audit").findParents("action");
        return newestFirst.stream()
                .filter(entry -> entry.path("action").asText().equals(action))
                .findFirst()
                .orElseThrow();
    }

    private static void assertRestricted(Executable request) {
        String refusal = String.valueOf(assertThrows(NodeApi.Refused.class, request).getMessage());
        assertTrue(refusal.contains("JMS_LINK_ROLE"), refusal);
    }
}
