package io.waystation.simulation.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.http.HttpProtocol;
import io.waystation.internal.route.TopicRoute;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/**
 * Tests that whatever HTTP accepts is delivered or counted, on a cluster with two broker groups.
 */
@Tag("full")
@Tag("grpc")
final class HttpLossTest {
    private static Gateways node;
    private static HttpCaller http;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node =
                new Gateways(
                        directory, 3, "http", HttpProtocol::new, Map.of("broker.groups", "g1,g2"));
        node.awaitInSync();
        http = new HttpCaller(node.port(0));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aKeyGoesToOneBrokerGroupFromTheGatewayAndTheClient(boolean hasWindow) throws Exception {
        String topic = "spread-" + hasWindow;
        if (hasWindow) {
            createWithWindow(topic);
        } else {
            create(topic);
        }
        try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()))) {
            Producer producer = client.producer(ProducerOptions.group("p").timeoutMs(60_000));
            Set<String> groups = new TreeSet<>();
            for (int i = 0; i < 100; i++) {
                for (int attempt = 0; attempt < 2; attempt++) {
                    http.post("/topics/" + topic + "/messages?deduplicationKey=k" + i, "m");
                }
                groups.add(
                        producer.send(Message.of(topic, "m").withDeduplicationKey("k" + i))
                                .queue()
                                .brokerName());
            }
            assertEquals(100, client.admin().topicCount(topic).messages());
            assertEquals(Set.of("g1", "g2"), groups);
        }
    }

    @Test
    void repeatsAreCountedAndAnotherBodyRaisesAnAlarm() throws Exception {
        createWithWindow("keyed");
        List<JsonNode> responses = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            responses.add(
                    http.post("/topics/keyed/messages?deduplicationKey=order-1", "body " + i));
        }

        assertEquals(
                49, responses.stream().filter(each -> each.path("repeat").asBoolean()).count());
        assertEquals(1, responses.stream().map(each -> each.path("id")).distinct().count());
        assertEquals(49, node.administrator().get("/topics/keyed/summary").path("repeats").asInt());
        awaitAlarm("topic keyed dropped a message from .*127.0.0.1.* the key 'order-1'");
    }

    @Test
    void withoutAWindowOnlyTrueRepeatsShareAnId() throws Exception {
        create("plain");
        List<JsonNode> ids = new ArrayList<>();
        for (String body : List.of("a", "a", "b")) {
            ids.add(http.post("/topics/plain/messages?deduplicationKey=k", body).path("id"));
        }
        assertEquals(ids.get(0), ids.get(1));
        assertNotEquals(ids.get(0), ids.get(2));
    }

    @Test
    void aGroupThatAnOperatorCreatedStartsAtItsCreation() throws Exception {
        createInOneGroup("aged");
        send("aged", "purged", 20);
        JsonNode purge = node.administrator().get("/topics/aged/purge");
        send("aged", "before", 3);
        long beforeMs = System.currentTimeMillis();
        node.await("the next millisecond", () -> System.currentTimeMillis() > beforeMs);
        // A queue that a purge has emptied would count as new, and be read from its start.
        node.administrator()
                .post("/topics/aged/purge", Map.of("positions", purge.path("positions")));
        Instant creation = Instant.now();
        node.createGroup("created", 16, false);
        send("aged", "after", 10);
        node.administrator().post("/groups/created", Map.of("retriesMax", 5));

        assertEquals(10, drain("aged", "created", "").size());
        assertEquals(0, drain("aged", "automatic", "").size());
        assertEquals(13, drain("aged", "first", "&from=earliest").size());
        assertEquals(10, drain("aged", "timed", "&from=" + creation).size());
        assertEquals(0, drain("aged", "created", "&from=earliest").size(), "it has started");
    }

    @Test
    void aCancellationEndsTheCopyThatARetryLeftInAnotherBrokerGroup() throws Exception {
        create("retried");
        String properties =
                "UNIQ_KEY\1id\2TIMER_DELIVER_MS\1" + (System.currentTimeMillis() + 3_600_000);
        String handle = "";
        try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()))) {
            for (String master : client.admin().cluster().masters()) {
                try (RawClient raw = new RawClient(master, 60_000)) {
                    handle =
                            raw.sendAsOwnClient("retried", "m", properties)
                                    .requiredText("recallHandle");
                }
            }
        }
        assertEquals(
                2, node.administrator().get("/topics/retried/scheduled").path("messages").asInt());

        http.post("/topics/retried/cancel?handle=" + handle);

        assertEquals(
                0, node.administrator().get("/topics/retried/scheduled").path("messages").asInt());
    }

    @Test
    void aGroupCanStartAtTheEndOfAYoungTopic() throws Exception {
        createInOneGroup("young");
        send("young", "before", 4);
        assertEquals(List.of(), drain("young", "last", "&from=latest"));
        send("young", "after", 1);
        assertEquals(List.of("after"), drain("young", "last", ""));
        assertEquals(5, drain("young", "usual", "").size());
    }

    @Test
    void aChangedFilterIsCountedAndNamesTheTimeToResetTo() throws Exception {
        create("tagged");
        assertEquals(List.of(), drain("tagged", "typist", "&tags=paid"));
        Instant first = Instant.now();
        for (int i = 0; i < 20; i++) {
            http.post("/topics/tagged/messages?tag=paid", "m");
        }
        Instant last = Instant.now();

        JsonNode response =
                http.post("/topics/tagged/groups/typist/receive?tags=piad&changeFilter=true");
        assertEquals("{\"messages\":[],\"skipped\":20}", response.toString());
        assertEquals(
                20, node.administrator().get("/groups/typist/summary").path("skipped").asInt());
        Instant resetTo =
                Instant.parse(
                        awaitAlarm("from 'paid' to 'piad'.*? reset the group to (\\S+Z)").group(1));
        assertTrue(
                resetTo.isAfter(first.minusSeconds(1)) && !resetTo.isAfter(last),
                resetTo::toString);
    }

    /** A receive ends at the first broker group that has a message. */
    @Test
    void aFilterHoldsInBrokerGroupsThatNoReceiveHasReached() throws Exception {
        create("kept");
        for (int i = 0; i < 20; i++) {
            http.post("/topics/kept/messages?tag=paid", "m");
        }
        String receive = "/topics/kept/groups/keeper/receive?invisibleSeconds=3600&tags=";

        assertEquals(1, http.post(receive + "paid").path("messages").size());
        for (int i = 0; i < 20; i++) {
            assertEquals("409 FILTER_CONFLICT", http.call("POST", receive + "piad", "").error());
        }
        assertEquals(1, http.post(receive + "*&changeFilter=true").path("messages").size());
        assertEquals(18, drain("kept", "keeper", "").size());
    }

    @Test
    void anAddedBrokerGroupTakesTheFilterThatTheOthersHave() throws Exception {
        createInOneGroup("grown");
        drain("grown", "grower", "&tags=paid");
        try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()))) {
            client.admin().putTopic(new TopicConfig("grown", 1, 1, 6, false), Set.of("g2"));
        }
        node.await("the routes", () -> node.routes().queues("grown").size() == 2);
        for (int i = 0; i < 20; i++) {
            http.post("/topics/grown/messages?tag=paid", "m");
        }

        for (int i = 0; i < 20; i++) {
            assertEquals(
                    409,
                    http.call("POST", "/topics/grown/groups/grower/receive?tags=piad", "")
                            .status());
        }
        assertEquals(20, drain("grown", "grower", "&tags=paid").size());
    }

    @Test
    void aCompressedBodyStaysAsItWasSentAndIsMarked() throws Exception {
        create("zipped");
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(zipped)) {
            out.write(new byte[] {'{', '}'});
        }
        http.call(
                        "POST",
                        "/topics/zipped/messages",
                        zipped.toByteArray(),
                        "Content-Encoding",
                        "gzip",
                        "Content-Type",
                        "application/json")
                .ok();

        JsonNode message =
                http.post("/topics/zipped/groups/g/receive?waitSeconds=60").at("/messages/0");
        assertEquals(
                List.of(
                        Base64.getEncoder().encodeToString(zipped.toByteArray()),
                        "gzip",
                        "application/json",
                        "gzip"),
                List.of(
                        message.path("bodyBase64").asText(),
                        message.path("contentEncoding").asText(),
                        message.path("contentType").asText(),
                        message.at("/properties/CONTENT_ENCODING").asText()));
    }

    private static void create(String topic) throws Exception {
        node.createTopic(topic, 1);
        node.await("the routes", () -> node.routes().queues(topic).size() == 2);
    }

    /**
     * A second broker group may start a new reader earlier, if it hears of it before its first
     * receive.
     */
    private static void createInOneGroup(String topic) throws Exception {
        node.administrator()
                .post("/topics", Map.of("name", topic, "queues", 2, "groups", List.of("g1")));
        node.await("the route", () -> node.routes().queues(topic).size() == 1);
    }

    private static void createWithWindow(String topic) throws Exception {
        create(topic);
        node.administrator().post("/topics/" + topic, Map.of("duplicateWindowSeconds", 600));
        node.await(
                "the window in the routes",
                () ->
                        node.routes().queues(topic).values().stream()
                                .allMatch(TopicRoute::hasDuplicateWindow));
    }

    private static void send(String topic, String body, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            http.post("/topics/" + topic + "/messages", body);
        }
    }

    private static List<String> drain(String topic, String group, String query) throws Exception {
        List<String> bodies = new ArrayList<>();
        String path =
                "/topics/%s/groups/%s/receive?max=32&invisibleSeconds=3600%s"
                        .formatted(topic, group, query);
        while (bodies.addAll(http.post(path).findValuesAsText("body"))) {
            assertTrue(bodies.size() < 100);
        }
        return bodies;
    }

    private static Matcher awaitAlarm(String regex) throws Exception {
        Matcher matcher = Pattern.compile(regex).matcher("");
        node.await(
                regex, () -> matcher.reset(node.administrator().get("/alarms").toString()).find());
        return matcher;
    }
}
