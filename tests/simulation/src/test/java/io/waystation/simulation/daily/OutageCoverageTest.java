package io.waystation.simulation.daily;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.launcher.cli.messaging.GroupCommand;
import io.waystation.launcher.cli.messaging.MessageCommand;
import io.waystation.launcher.cli.messaging.TopicCommand;
import io.waystation.launcher.cli.messaging.storage.RetentionCommand;
import io.waystation.simulation.daily.OutageCalls.Call;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Makes all {@link OutageCalls}, and then checks what the broker group has when it returns. */
@Tag("full")
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OutageCoverageTest {
    private static final String CALLS = "io.waystation.simulation.daily.OutageCalls#";
    private static final int BEHIND = 100;

    private static EmbeddedCluster cluster;
    private static NodeApi api;
    private static ApiPort port;
    private static Waystation client;
    private static final Map<String, String> PLACEHOLDERS = new HashMap<>();

    @BeforeAll
    static void loseABrokerGroup(@TempDir Path directory) throws Exception {
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of());
        cluster.detectFailuresSlowly();
        cluster.handOverTo(cluster.ids().getFirst());
        api = cluster.admin();
        api.post(
                "/broker-groups/lonely/create",
                Map.of("members", List.of(cluster.ids().getLast())));
        client = Waystation.connect(ClientOptions.of(cluster.nameServer()));
        cluster.await("two masters", () -> client.admin().cluster().masters().size() == 2);
        port = new ApiPort(cluster.nodes.getFirst());
        port.signInAsAdministrator();
        createObjects();
        send();
        cluster.nodes.getLast().kill();
        cluster.await("one master", () -> client.admin().cluster().masters().size() == 1);
    }

    private static void createObjects() throws IOException {
        for (String topic : List.of("orders", "narrowed", "former")) {
            api.post("/topics", Map.of("name", topic, "queues", 2, "groups", "g1,lonely"));
        }
        api.post("/topics", Map.of("name", "invoices", "groups", "lonely"));
        api.post("/topics/narrowed", Map.of("writeQueues", 1));
        api.delete("/topics/former");
        api.post("/topic-policies", Map.of("pattern", "kept", "limits", Map.of("age", "9d")));
        api.post("/groups", Map.of("name", "billing"));
        api.post("/client-users", Map.of("accessKey", "revoked"));
        execute("group reset billing orders --to earliest");
    }

    private static void send() {
        try (Producer producer = client.producer(ProducerOptions.group("shop"))) {
            for (int i = 0; i < 2 * BEHIND; i++) {
                SendReceipt sent = producer.send(Message.of("orders", "a").withKey("k"));
                if (sent.queue().brokerName().equals("g1")) {
                    PLACEHOLDERS.put("ID", sent.id());
                    PLACEHOLDERS.put("BROKER_ID", sent.brokerMessageId());
                }
            }
            long tomorrowMs = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
            for (int i = 0; i < 4; i++) {
                SendReceipt sent =
                        producer.send(Message.of("orders", "b").withDeliveryTime(tomorrowMs));
                if (sent.queue().brokerName().equals("g1")) {
                    PLACEHOLDERS.put("RECALL_HANDLE", sent.recallHandle());
                }
            }
        }
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        port.close();
        cluster.close();
    }

    @Order(1)
    @ParameterizedTest
    @FieldSource(CALLS + "ROUTES")
    void route(Call call) {
        String[] parts = filled(call.text()).split("[ ?&]", -1);
        Map<String, String> query = new HashMap<>();
        Stream.of(parts)
                .skip(2)
                .map(pair -> pair.split("=", 2))
                .forEach(it -> query.put(it[0], it[1]));

        NodeApi.Response response = api.exchange(parts[0], parts[1], query, call.body());

        String omitted = response.headers().get("X-Unknown-Broker-Groups");
        String seen = call + ": " + response;
        switch (call.outcome()) {
            case REFUSED ->
                    assertTrue(response.status() >= 400 && isRefusal(response.body()), seen);
            case PARTIAL -> assertTrue(response.status() < 300 && "lonely".equals(omitted), seen);
            case UNAFFECTED -> assertTrue(response.status() < 300 && omitted == null, seen);
            case INAPPLICABLE -> assertEquals(409, response.status(), seen);
            case LOWER_BOUND -> throw new IllegalArgumentException(seen);
        }
    }

    @Order(2)
    @ParameterizedTest
    @FieldSource(CALLS + "COMMANDS")
    void command(Call call) throws IOException {
        String output;
        boolean hasFailed = false;
        try {
            output = execute(filled(call.text()));
        } catch (NodeApi.Refused e) {
            output = e.getMessage().substring(filled(call.text()).length());
            hasFailed = true;
        }

        boolean isOmission = output.contains("do not respond: lonely");
        assertTrue(
                switch (call.outcome()) {
                    case REFUSED -> hasFailed && isRefusal(output);
                    case PARTIAL -> !hasFailed && isOmission;
                    case LOWER_BOUND -> hasFailed && isOmission && output.contains("g1/0");
                    case UNAFFECTED -> !hasFailed && !isOmission;
                    case INAPPLICABLE -> hasFailed && output.contains("Nothing was");
                },
                call + ": " + output);
    }

    @Order(3)
    @Test
    void totalsAreMarkedAsLowerBounds() {
        JsonNode reader = api.get("/topics/orders/groups").get(0);
        assertEquals("billing", reader.get("group").asText());
        assertFalse(reader.path("isComplete").asBoolean(true));
        assertFalse(api.get("/topics/orders/load").path("isComplete").asBoolean(true));
        assertFalse(api.get("/topics/orders/scheduled").get("isCounted").asBoolean());
        assertEquals(
                List.of("g1", "lonely"), api.get("/status").get("groups").findValuesAsText("name"));
    }

    @Order(4)
    @Test
    void decommissioningTheNodeOfAnOnlyReplicaHasAnObstacle() {
        String path = "/nodes/" + cluster.ids().getLast() + "/decommission";

        String obstacles = api.get(path).get("obstacles").toString();

        assertTrue(obstacles.contains("lonely"), obstacles);
    }

    @Order(5)
    @Test
    void theReturningGroupHasWhatTheOtherHas() throws Exception {
        cluster.start(2);
        cluster.await("two masters", () -> client.admin().cluster().masters().size() == 2);

        assertEquals(
                List.of(2, 2),
                Stream.of("g1", "lonely")
                        .map(it ->
                                client.admin()
                                        .topicsOf(it)
                                        .find("orders")
                                        .orElseThrow()
                                        .writeQueueNums())
                        .toList());
        assertEquals(BEHIND, client.admin().topicsOf("lonely").backlog("billing", "orders"));
        assertEquals(
                16,
                client.admin()
                        .topicsOf("g1")
                        .consumerGroup("billing")
                        .orElseThrow()
                        .retryMaxTimes());
        assertNull(client.admin().topicsOf("g1").all().get("invoices"));
        assertTrue(api.get("/topics/orders/load").get("isComplete").asBoolean());
    }

    @Test
    void everyRouteIsCalledOrKnownToBeUnrelated() {
        List<String> unknown = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path :
                api.get("/openapi.json").get("paths").properties()) {
            String pattern = path.getKey().replaceAll("\\{\\w+}", "[^/?]+") + "(\\?.*)?";
            boolean isOther = OutageCalls.OTHER_ROUTES.contains(path.getKey().split("/", -1)[1]);
            for (Map.Entry<String, JsonNode> verb : path.getValue().properties()) {
                String route = "(?i:" + verb.getKey() + ") " + pattern;
                if (!isOther
                        && OutageCalls.ROUTES.stream().noneMatch(it -> it.text().matches(route))) {
                    unknown.add(verb.getKey() + " " + path.getKey());
                }
            }
        }
        assertEquals(List.of(), unknown);
    }

    @Test
    void everyCommandIsCalled() {
        List<String> unknown = new ArrayList<>();
        for (Class<?> parent :
                List.of(
                        TopicCommand.class,
                        GroupCommand.class,
                        MessageCommand.class,
                        RetentionCommand.class)) {
            Command declared = parent.getAnnotation(Command.class);
            for (Class<?> child : declared.subcommands()) {
                String name = declared.name() + " " + child.getAnnotation(Command.class).name();
                if (OutageCalls.COMMANDS.stream()
                        .noneMatch(it -> (it.text() + " ").startsWith(name + " "))) {
                    unknown.add(name);
                }
            }
        }
        assertEquals(List.of(), unknown);
    }

    private static boolean isRefusal(String message) {
        return message.contains("lonely") && message.contains("Start one of its replicas");
    }

    private static String filled(String text) {
        return Stream.of("BROKER_ID", "RECALL_HANDLE", "ID")
                .filter(text::contains)
                .findFirst()
                .map(name -> text.replace(name, PLACEHOLDERS.get(name)))
                .orElse(text);
    }

    private static String execute(String line) throws IOException {
        return cluster.nodes.getFirst().execute(line.split(" ", -1));
    }
}
