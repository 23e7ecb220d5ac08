package io.waystation.simulation.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.management.monitoring.prometheus.Monitoring;
import io.waystation.management.service.Management;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.Topic;

/** Operates JMS on whole nodes, through the API and a real client. */
@Tag("full")
@Tag("jms")
final class JmsOperationTest {

    private static final String ORDERS = "{destination=\"ORDERS\",type=\"queue\"}";

    @TempDir Path directory;

    @Test
    void reportsTheSameFiguresAndAlarmAfterTheMasterIsKilled() throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of());
                Waystation client = Waystation.connect(ClientOptions.of(cluster.nameServer()))) {
            cluster.await("a broker group that offers JMS", () -> isJmsOffered(client));
            assertFalse(client.admin().isJmsInUse());
            cluster.admin().post("/settings", Map.of("JMS_BACKLOG_MESSAGES", "5"));
            try (JMSContext jms = connect(cluster)) {
                for (int i = 0; i < 10; i++) {
                    jms.createProducer().send(jms.createQueue("ORDERS"), "order " + i);
                }
                JMSConsumer consumer = jms.createConsumer(jms.createQueue("ORDERS"));
                for (int i = 0; i < 3; i++) {
                    consumer.receive().acknowledge();
                }
                String master = cluster.admin().get("/broker-groups/g1").path("master").asText();
                Map<Boolean, List<EmbeddedNode>> byIsMaster =
                        cluster.nodes.stream()
                                .collect(
                                        Collectors.partitioningBy(
                                                node -> node.id().value().equals(master)));
                EmbeddedNode survivor = byIsMaster.get(false).getFirst();
                awaitFigures(cluster, survivor, 10, 3);
                cluster.await("the alarm", () -> backlogAlarm(survivor).path("value").asInt() == 7);
                long sinceMs = backlogAlarm(survivor).path("sinceMs").asLong();

                byIsMaster.get(true).getFirst().kill();
                jms.createProducer().send(jms.createQueue("ORDERS"), "after the failover");
                awaitFigures(cluster, survivor, 11, 3);
                cluster.await(
                        "the alarm's new value",
                        () -> backlogAlarm(survivor).path("value").asInt() == 8);
                assertEquals(sinceMs, backlogAlarm(survivor).path("sinceMs").asLong());
                assertEquals(
                        1,
                        survivor.api().get("/jms/queues/ORDERS/consumers").path("total").asInt());
            }
        }
    }

    @Test
    void showsTheTotalsAndRoundedRatesOfATopic() throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(
                                directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of());
                JMSContext jms = connect(cluster);
                ApiPort _ = new ApiPort(cluster.nodes.getFirst())) {
            NodeApi api = cluster.admin();
            Topic topic = jms.createTopic("PRICES");
            cluster.await(
                    "a rate",
                    () -> {
                        jms.createProducer().send(topic, "price");
                        return api.get("/jms/topics/PRICES").path("enqueuedPerSecond").asDouble()
                                > 0;
                    });
            long sent = api.get("/jms/topics/PRICES").path("enqueued").asLong();

            String shown =
                    cluster.nodes
                            .getFirst()
                            .execute("jms", "show", "PRICES", "--topic")
                            .strip()
                            .replaceAll("\\s+", " ");
            String rates = " \\d+\\.\\d \\d+\\.\\d ";
            assertTrue(
                    shown.matches(
                            ".* ENQUEUED DEQUEUED DROPPED EVICTED REPEATS PRICES 0 0"
                                    + rates
                                    + "0 0 0 "
                                    + sent
                                    + " "
                                    + sent
                                    + " 0 0 0"),
                    shown);
        }
    }

    @Test
    void managesPoliciesAndRetriesFromTheirDeadLetterQueue() throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(
                                directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of());
                JMSContext jms = connect(cluster)) {
            NodeApi api = cluster.admin();
            api.put("/jms/queues/ORDERS.IN", Map.of("messagesMax", 9));
            api.put("/jms/queues/OTHER", Map.of());
            assertEquals(
                    List.of("ORDERS.IN"),
                    api.get("/jms/policies/ORDERS.*/destinations").findValuesAsText("name"));
            assertRefused(
                    "> must be its last segment",
                    () -> api.put("/jms/policies/>.A", Map.of("messagesMax", 1)));
            assertRefused(
                    "deliveriesMax must be",
                    () -> api.put("/jms/policies/A", Map.of("deliveriesMax", "x")));
            assertEquals(0, api.get("/jms/policies").size());
            api.put("/jms/policies/>", Map.of("messagesMax", 50, "backoffMultiplier", 1.5));
            api.put(
                    "/jms/policies/ORDERS.*",
                    Map.of("deliveriesMax", 1, "deadLetterQueue", "DEAD.{name}"));
            assertEquals(
                    List.of("9 destination ", "1 policy ORDERS.*", "1.5 policy >", "0 default "),
                    settings(
                            api,
                            "messagesMax",
                            "deliveriesMax",
                            "backoffMultiplier",
                            "blockTimeoutMs"));
            api.put("/jms/queues/ORDERS.IN", Map.of("reset", List.of("messagesMax")));
            assertEquals(List.of("50 policy >"), settings(api, "messagesMax"));

            api.post("/jms/queues/FIRST.USE/messages", Map.of("body", "x"));
            assertEquals(1, api.get("/jms/queues/FIRST.USE").path("depth").asInt());
            for (String property : List.of("a:int", "a:date", "JMSType", "a b")) {
                assertRefused(
                        "Property '",
                        () ->
                                api.post(
                                        "/jms/queues/ORDERS.IN/messages",
                                        Map.of("body", "x", "properties", Map.of(property, "x"))));
            }
            String id =
                    api.post(
                                    "/jms/queues/ORDERS.IN/messages",
                                    Map.of(
                                            "body",
                                            "poison",
                                            "replyTo",
                                            "OTHER",
                                            "properties",
                                            Map.of("amount:int", 5, "zip", "007")))
                            .path("id")
                            .asText();
            JMSConsumer consumer =
                    jms.createConsumer(jms.createQueue("ORDERS.IN"), "amount > 4 AND zip = '007'");
            assertEquals(id, consumer.receive().getJMSMessageID());
            JsonNode listed = api.get("/jms/queues/ORDERS.IN/consumers").at("/consumers/0");
            assertEquals("amount > 4 AND zip = '007'", listed.path("selector").asText());
            assertEquals(1, listed.path("unacknowledged").asInt());
            assertTrue(listed.path("address").asText().startsWith("127.0.0.1:"));
            jms.recover();

            JsonNode dead = api.get("/jms/queues/DEAD.ORDERS.IN/messages").at("/messages/0");
            assertEquals("queue OTHER", dead.at("/headers/JMSReplyTo").asText());
            assertEquals("Integer", dead.at("/propertyTypes/amount").asText());
            assertEquals("ORDERS.IN", dead.at("/deadLetter/origin").asText());
            assertEquals(1, dead.at("/deadLetter/deliveries").asInt());
            assertTrue(api.get("/jms/queues/DEAD.ORDERS.IN").path("holdsDeadLetters").asBoolean());
            assertEquals(
                    1,
                    api.post("/jms/queues/DEAD.ORDERS.IN/retry", Map.of())
                            .path("messages")
                            .asInt());
            assertEquals("poison", consumer.receiveBody(String.class));

            cluster.await(
                    "the broker's audit record",
                    () -> api.get("/audit", Map.of("words", "BROKER_JMS_RETRY")).size() == 1);
            assertEquals(1, api.get("/audit", Map.of("words", "MOVE_JMS_MESSAGES admin")).size());
        }
    }

    /** The console and the API share this list, which the broker sends in many pages. */
    @Test
    void listsTenThousandDestinations() throws Exception {
        try (EmbeddedCluster cluster =
                        new EmbeddedCluster(
                                directory, EmbeddedCluster.Shape.STANDALONE, 1, Map.of());
                JMSContext jms = connect(cluster);
                JMSContext sender = jms.createContext(JMSContext.SESSION_TRANSACTED)) {
            List<String> names =
                    IntStream.range(0, 10_000).mapToObj(i -> "Q" + i).sorted().toList();
            names.forEach(name -> sender.createProducer().send(sender.createQueue(name), name));
            sender.commit();

            JsonNode listed = cluster.admin().get("/jms/queues");
            assertEquals(names, listed.findValuesAsText("name"));
            for (JsonNode queue : listed) {
                assertEquals(1, queue.path("depth").asInt());
                assertTrue(queue.path("oldestAgeMs").asLong(-1) >= 0, queue::toString);
            }
        }
    }

    private static JMSContext connect(EmbeddedCluster cluster) {
        return new WaystationConnectionFactory("waystation://" + cluster.nameServer())
                .createContext(JMSContext.CLIENT_ACKNOWLEDGE);
    }

    private static void assertRefused(String cause, Executable request) {
        String message = assertThrows(NodeApi.Refused.class, request).getMessage();
        assertTrue(message.contains(cause), message);
        assertFalse(
                message.matches("(?s).* \\[[A-Z_(]*\\d+\\)?].*"), "a response code: " + message);
    }

    private static List<String> settings(NodeApi api, String... names) {
        Map<String, String> all = new HashMap<>();
        for (JsonNode each : api.get("/jms/queues/ORDERS.IN/settings")) {
            all.put(
                    each.path("setting").asText(),
                    each.path("value").asText()
                            + " "
                            + each.path("source").asText()
                            + " "
                            + each.path("pattern").asText());
        }
        return Stream.of(names).map(all::get).toList();
    }

    private static JsonNode backlogAlarm(EmbeddedNode node) {
        return node.api()
                .get("/alarms")
                .valueStream()
                .filter(alarm -> alarm.path("kind").asText().equals("JMS_BACKLOG"))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private static void awaitFigures(
            EmbeddedCluster cluster, EmbeddedNode node, double sent, double acknowledged)
            throws Exception {
        Map<String, Double> expected =
                Map.of(
                        "measured",
                        1.0,
                        "enqueued_total" + ORDERS,
                        sent,
                        "dequeued_total" + ORDERS,
                        acknowledged,
                        "depth_messages" + ORDERS,
                        sent - acknowledged,
                        "consumers" + ORDERS,
                        1.0);
        Monitoring monitoring = node.service(Management.class).orElseThrow().monitoring();
        cluster.await(
                expected.toString(),
                () ->
                        JmsSeries.in(monitoring.scrape())
                                .entrySet()
                                .containsAll(expected.entrySet()));
    }

    /** The name server learns the route of JMS only after the first election. */
    private static boolean isJmsOffered(Waystation client) {
        try {
            boolean _ = client.admin().isJmsInUse();
            return true;
        } catch (WaystationException e) {
            if (e.responseCode() != ResponseCode.TOPIC_NOT_EXIST) {
                throw e;
            }
            return false;
        }
    }
}
