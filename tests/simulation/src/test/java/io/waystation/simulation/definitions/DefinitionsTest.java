package io.waystation.simulation.definitions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Exports and applies definitions on a node with two broker groups and access control. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@Tag("full")
@Tag("simulation")
final class DefinitionsTest {
    private static final String FILE =
"""
version: 1
topics:
  - &small
    name: orders
    readQueues: 4
    ordered: true
  - <<: *small
    name: 007
  - name: orders-in
topicPolicies:
  - {pattern: "order*", age: 720h, quota: 10GB}
groups:
  - name: billing
    retriesMax: 5
    retryDelays: 10s 60s
jmsPolicies:
  - pattern: ORDERS.>
    backoffMultiplier: 3
    expiryQueue: EXPIRED.{name}
    slowSubscriber: dropOldest
    subscriptionExpiryMs: 604800000
jmsQueues:
  - name: ORDERS.IN
    messagesMax: 10000
    rocketmqTopic: orders-in
jmsTopics:
  - name: "价格: #1"
jmsRoutes:
  - {name: large, from: queue://IN, to: [queue://LARGE, topic://NEWS], mode: forward, selector: n > 9}
  - {name: virtual, from: topic://NEWS.>, to: 'queue://Readers.*.{name}', mode: copy}
quotas:
  - {kind: send, name: shop, topic: "*", messagesPerSecond: 500}
permissions:
  - accessKey: shop
    topics: {orders: PUB|SUB, "*": DENY}
    groups: {billing: SUB}
""";

    private Path directory;
    private EmbeddedCluster cluster;
    private EmbeddedNode node;
    private NodeApi admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.JOINED, 1, Map.of());
        node = cluster.nodes.getFirst();
        admin = cluster.admin();
        try (Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            cluster.await(
                    "both routes",
                    () ->
                            client.admin().cluster().brokers().values().stream()
                                            .filter(group -> group.addresses().containsKey(0L))
                                            .count()
                                    == 2);

            String empty = config(node, "export");
            String preview = config(node, "apply", write(FILE), "--dry-run");
            assertEquals(empty, config(node, "export"));
            assertFalse(client.admin().isJmsInUse());
            assertEquals(preview, config(node, "apply", write(FILE)));
        }
        admin.post("/access-control", Map.of("on", true));
        admin.post("/jms/queues/ORDERS.IN/messages", Map.of("body", "unread"));
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void createsEachObjectThroughItsAuditedFeature() {
        assertEquals(4, admin.get("/topics/007").path("writeQueues").asInt());
        assertEquals(
                "orders-in", admin.get("/jms/queues/ORDERS.IN").path("rocketmqTopic").asText());
        List<String> actions =
                admin.get("/audit", Map.of("limit", "1000")).findValuesAsText("action");
        assertTrue(
                actions.containsAll(
                        List.of(
                                "APPLY_DEFINITIONS",
                                "CREATE_TOPIC",
                                "CREATE_GROUP",
                                "PUT_JMS_POLICY",
                                "PUT_JMS_ROUTE",
                                "PUT_JMS_DESTINATION",
                                "PUT_QUOTA",
                                "PUT_TOPIC_POLICY",
                                "ADD_CLIENT_USER")),
                actions::toString);
    }

    @Test
    void applyingAgainChangesNothing() throws IOException {
        assertEquals("No changes\n", config(node, "apply", write(FILE)));
        assertEquals("[]", apply(config(node, "export")).toString());
        byte[] windows =
                ("\uFEFF" + FILE.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE);
        assertEquals("[]", admin.upload("/definitions", windows).toString());
    }

    @Test
    void anExportHasNoSecretAndSetsUpAnotherCluster() throws Exception {
        String secret =
                admin.post("/client-users", Map.of("accessKey", "reports"))
                        .path("secretKey")
                        .asText();
        String exported = config(node, "export");
        assertFalse(exported.contains(secret));
        try (EmbeddedCluster other =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of())) {
            config(other.nodes.getFirst(), "apply", write(exported));
            assertEquals(exported, config(other.nodes.getFirst(), "export"));
        }
    }

    @Test
    void acceptsPermissionsInAnyOrderAndAnEmptyLastDocument() {
        String jms =
                "permissions: [{accessKey: jms, queues: {'A.>': PUB}, jmsTopics: {'B.*': SUB}}]";
        assertEquals(1, apply(jms).size());
        assertEquals("[]", apply(jms).toString());
        apply("permissions: [{accessKey: both, topics: {a: SUB|PUB}}]\n---\n");
        assertEquals(
                "[]", apply("permissions: [{accessKey: both, topics: {a: PUB|SUB}}]").toString());
    }

    @Test
    void aQueueThatItsFirstUseCreatedStaysOnceTheFileDeclaresIt() throws Exception {
        apply("jmsPolicies: [{pattern: IDLE.>, autoDeleteMs: 1}]");
        List<String> queues = List.of("IDLE.DECLARED", "IDLE.OTHER");
        queues.forEach(
                name -> admin.post("/jms/queues/" + name + "/messages", Map.of("body", "m")));
        String file = "jmsQueues: [{name: IDLE.DECLARED}]";

        JsonNode changes = apply(file);
        queues.forEach(
                name -> admin.post("/jms/queues/" + name + "/purge", Map.of("acceptLoss", true)));

        cluster.await(
                "the deletion", () -> !admin.get("/jms/queues").toString().contains("IDLE.OTHER"));
        assertEquals(0, admin.get("/jms/queues/IDLE.DECLARED").path("depth").asInt(-1));
        assertEquals("declared=true", changes.path(0).path("after").asText());
        assertEquals("[]", apply(file).toString());
    }

    @Test
    void whatTheFileOmitsStays() {
        apply(
"""
topics: [{name: audit, readQueues: 2, ordered: true}]
jmsPolicies: [{pattern: AUDIT, deliveriesMax: 3}]
permissions: [{accessKey: auditor, topics: {audit: SUB, old: SUB}}]
""");
        JsonNode changes =
                apply(
"""
topics: [{name: audit, readQueues: 3}]
jmsPolicies: [{pattern: AUDIT, messagesMax: 9}]
permissions: [{accessKey: auditor, topics: {audit: DENY}}]
""");
        assertEquals(
                List.of("readQueues=3", "messagesMax=9", "topics={audit=DENY, old=SUB}"),
                changes.findValuesAsText("after"));
        assertTrue(changes.path(2).path("note").asText().contains("[old]"));
        assertTrue(admin.get("/topics/audit").path("ordered").asBoolean());
        assertEquals(List.of("3"), admin.get("/jms/policies").findValuesAsText("deliveriesMax"));
        assertEquals(1, admin.get("/jms/queues/ORDERS.IN").path("depth").asInt());
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = "=>",
            quoteCharacter = '`',
            textBlock =
"""
- {name: wide, writeQueues: 9} => must not exceed
- {name: valid} => defined twice
- {name: a, name: b} => defined twice
- {name: a b} => 'a b'
- {name: TBW102} => reserved
- {name: a, queues: 4} => Unknown field
- {name: a, readQueues: 010} => plain digits
- {name: a, readQueues: } => needs one value
- {name: a, ordered: maybe} => true or false
- {name: !secret a} => tags
- &a {<<: *a} => alias
- [[[[[[[[[[a]]]]]]]]]] => nested
- name: a: b => Invalid YAML
topicPolicies: [{pattern: *, age: 1d}] => in quotes
topicPolicies: [{pattern: orders, age: 6M}] => minutes or months
- name:\u00A0a => no-break spaces
topics: [] => defined twice
version: 2 => only version 1
groups: [{name: g, retryDelays: 2d}] => 12 hours
jmsPolicies: [{pattern: A*, messagesMax: 1}] => whole segment
jmsPolicies: [{pattern: A, slowSubscriber: drop}] => must be one of
topicPolicies: [{pattern: orders, age: 30}] => a number with a unit
jmsPolicies: [{pattern: ORDERS.IN, expiryQueue: ''}] => discarded
jmsQueues: [{name: A, messagesMax: 1.000}] => plain digits
jmsQueues: [{name: ORDERS.IN, rocketmqTopic: ''}] => Ending a link
jmsTopics: [{name: A, rocketmqTopic: orders-in}] => another destination
jmsTopics: [{name: A, rocketmqTopic: orders}] => home group
jmsRoutes: [{name: r, from: topic://NEWS, to: queue://IN, mode: copy}] => cycle
jmsRoutes: [{name: r, from: queue://A, to: queue://B, mode: copy, selector: n >}] => selector
jmsRoutes: [{name: r, from: A, to: queue://B, mode: copy}] => queue:// or topic://
jmsRoutes: [{name: r, from: queue://A, to: queue://B}] => "mode" is required
quotas: [{kind: send, name: shop, topic: a}] => needs a rate
permissions: [{accessKey: shop, topics: {a: ALL}}] => must be one of
permissions: [{accessKey: shop, secretKey: abc}] => Unknown field
""")
    void aBadFileChangesNothing(String line, String cause) {
        assertRefused(admin, line, cause);
    }

    @Test
    void anOperatorGetsNoMoreRightsThroughAFile() throws IOException {
        assertRefused(node.api(), "permissions: [{accessKey: shop}]", "ADMINISTRATOR");
        assertRefused(node.api(), "jmsQueues: [{name: A, rocketmqTopic: a}]", "JMS_LINK_ROLE");
        assertRefused(
                node.api(),
                "jmsRoutes: [{name: r, from: queue://A, to: queue://B, mode: copy}]",
                "JMS_LINK_ROLE");
        try (ApiPort _ = new ApiPort(node)) {
            String exported = node.execute("config", "export");
            assertTrue(exported.contains("permissions are omitted"), exported);
            assertFalse(exported.contains("accessKey"), exported);
        }
    }

    @Test
    void aliasesCountTowardTheInputBudget() {
        String file =
                IntStream.range(0, 40)
                        .mapToObj(i -> "- &a%d [*a%d, *a%d]\n".formatted(i + 1, i, i))
                        .collect(Collectors.joining("", "- &a0 x\n", ""));
        String message = assertThrows(NodeApi.Refused.class, () -> apply(file)).getMessage();
        assertTrue(message.contains("of memory"), message);
    }

    private void assertRefused(NodeApi user, String line, String cause) {
        byte[] file = ("topics:\n- name: valid\n" + line).getBytes(StandardCharsets.UTF_8);
        String message =
                assertThrows(NodeApi.Refused.class, () -> user.upload("/definitions", file))
                        .getMessage();
        assertTrue(message.contains("Line 3: ") && message.contains(cause), message);
        assertFalse(admin.get("/topics").findValuesAsText("name").contains("valid"));
    }

    private JsonNode apply(String file) {
        return admin.upload("/definitions", file.getBytes(StandardCharsets.UTF_8));
    }

    private String write(String file) throws IOException {
        return Files.writeString(directory.resolve("definitions.yaml"), file).toString();
    }

    private static String config(EmbeddedNode on, String... arguments) throws IOException {
        try (ApiPort port = new ApiPort(on)) {
            port.signInAsAdministrator();
            return on.execute(
                    Stream.concat(Stream.of("config"), Stream.of(arguments))
                            .toArray(String[]::new));
        }
    }
}
