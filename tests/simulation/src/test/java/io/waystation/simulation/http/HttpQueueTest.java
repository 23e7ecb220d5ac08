package io.waystation.simulation.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.http.HttpProtocol;
import io.waystation.internal.access.ClientPort;
import io.waystation.internal.route.TopicRoute;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.spi.GroupName;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests batches, cancellations, backlogs and the routes that describe the service. */
@Execution(ExecutionMode.CONCURRENT)
final class HttpQueueTest {
    private static final String VALID = "{'body':'valid'}";

    private static Gateways node;
    private static HttpCaller http;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new Gateways(directory, 1, "http", HttpProtocol::new, Map.of());
        http = new HttpCaller(node.port(0));
        // The first call creates the account, which concurrent tests must not attempt together.
        node.administrator();
        for (String topic : List.of("ordered", "refused", "settled", "delayed", "described")) {
            node.createTopic(topic, 2);
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void aPriorityTopicDeliversTheHighestPriorityFirst() throws Exception {
        node.createTopic("urgent", 3);
        node.administrator().post("/topics/urgent", Map.of("priority", true));
        http.post("/topics/urgent/batch", batch("{'body':'none'},{'body':'low','priority':1}"));
        http.post("/topics/urgent/messages?priority=7", "high");

        JsonNode received = http.post("/topics/urgent/groups/g/receive?max=32");

        assertEquals(List.of("high", "low", "none"), received.findValuesAsText("body"));
        assertEquals(List.of("7", "1"), received.findValuesAsText("priority"));
    }

    @Test
    void aBatchKeepsTheOrderOfAnOrderingKeyAndAllAttributes() throws Exception {
        List<String> numbers = IntStream.range(0, 31).mapToObj(Integer::toString).toList();
        String entries =
                numbers.stream()
                        .map(each -> "{'orderingKey':'o','body':'" + each + "'},")
                        .collect(Collectors.joining());
        JsonNode sent =
                http.post(
                        "/topics/ordered/batch",
                        batch(
                                entries
                                        + "{'orderingKey':'o','bodyBase64':'/w==','tag':'t','keys':['a','b'],'contentType':'image/png','properties':{'城市':'北京'}}"));

        JsonNode received = http.post("/topics/ordered/groups/g/receive?max=32");
        assertEquals(sent.findValuesAsText("id"), received.findValuesAsText("id"));
        assertEquals(numbers, received.findValuesAsText("body"));
        JsonNode last = received.at("/messages/31");
        assertEquals(
                "\"/w==\" \"t\" [\"a\",\"b\"] \"image/png\" \"北京\"",
                List.of("/bodyBase64", "/tag", "/keys", "/contentType", "/properties/城市").stream()
                        .map(field -> last.at(field).toString())
                        .collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "7",
                "null",
                "{'body':7}",
                "{'body':'a','bodyBase64':'YQ=='}",
                "{'bodyBase64':'?'}",
                "{'body':'a','tags':'t'}",
                "{'body':'a','keys':'k'}",
                "{'body':'a','keys':['a b']}",
                "{'body':'a','delaySeconds':-1}",
                "{'body':'a','delaySeconds':1.5}",
                "{'body':'a','delaySeconds':2000000000}",
                "{'body':'a','priority':-1}",
                "{'body':'a','priority':'1'}",
                "{'body':'a','properties':[]}",
                "{'body':'a','properties':{'TAGS':'t'}}",
                "{'body':'a','properties':{'n':1}}",
                "{'body':'a','properties':{'__STARTDELIVERTIME':'x'}}",
                "{'body':'\\ud800'}",
                "{'body':'a','tag':'LONG'}"
            })
    void oneBadMessageRefusesItsBatch(String bad) throws Exception {
        HttpCaller.Result result =
                http.call(
                        "POST",
                        "/topics/refused/batch",
                        batch(VALID + "," + bad.replace("LONG", "x".repeat(32_700))));

        assertEquals("400 INVALID", result.error());
        assertTrue(
                result.json().path("message").asText().startsWith("message 2: "), result::toString);
        assertEquals(0, backlog("refused"));
    }

    @Test
    void aMalformedBatchIsRefused() throws Exception {
        for (String body :
                List.of(
                        "",
                        "[]",
                        "{",
                        batch(""),
                        batch(VALID) + "{}",
                        batch("{'body':'a','body':'b'}"),
                        batch((VALID + ",").repeat(32) + VALID),
                        "[".repeat(100_000))) {
            assertEquals("400 INVALID", http.call("POST", "/topics/refused/batch", body).error());
        }
        assertEquals(0, backlog("refused"));
    }

    @Test
    void aBatchThatNoBrokerAcceptsFailsWithTheCause() throws Exception {
        node.createTopic("closed", 1);
        node.administrator().post("/topics/closed", Map.of("writable", false));
        String ordered = "{'body':'a','orderingKey':'o'}";
        HttpCaller.Result result =
                http.call("POST", "/topics/closed/batch", batch(ordered + "," + ordered));

        assertEquals("403 FORBIDDEN", result.error());
        assertEquals(
                List.of("FORBIDDEN", "UNAVAILABLE"),
                result.json().path("messages").findValuesAsText("code"));
    }

    @Test
    void acknowledgingAllCanBeRepeatedAndEmptiesTheBacklog() throws Exception {
        http.post("/topics/settled/batch", batch(VALID + "," + VALID + "," + VALID));
        String group = "/topics/settled/groups/g/";
        List<String> receipts =
                new ArrayList<>(
                        http.post(group + "receive?max=3&invisibleSeconds=3600")
                                .findValuesAsText("receipt"));
        http.post(group + "extend?invisibleSeconds=0&receipt=" + receipts.removeLast());
        String all = group + "acknowledge-all?receipt=" + String.join("&receipt=", receipts);

        assertEquals("400 INVALID", http.call("POST", all + "&receipt=x", "").error());
        assertEquals("{\"acknowledged\":2,\"closed\":[]}", http.post(all).toString());
        assertEquals(
                HttpCaller.JSON.valueToTree(Map.of("acknowledged", 0, "closed", receipts)),
                http.post(all));

        String retry =
                http.post(group + "receive?waitSeconds=60&invisibleSeconds=3600")
                        .at("/messages/0/receipt")
                        .asText();
        assertEquals(1, backlog("settled"));
        http.post(group + "acknowledge-all?receipt=" + retry);
        assertEquals(0, backlog("settled"));
    }

    @Test
    void aDelayedMessageIsCancelledByItsHandle() throws Exception {
        JsonNode sent = http.post("/topics/delayed/messages?delaySeconds=3600", "cancelled");
        http.post("/topics/delayed/messages?delaySeconds=3600", "kept");
        String cancel = "/topics/delayed/cancel?handle=" + sent.path("handle").asText();

        assertEquals(sent.path("id"), http.post(cancel).path("id"));
        assertEquals(
                1, node.administrator().get("/topics/delayed/scheduled").path("messages").asInt());
        assertEquals("410 ALREADY_ENDED", http.call("POST", cancel, "").error());
        assertEquals(
                "400 INVALID", http.call("POST", "/topics/delayed/cancel?handle=x", "").error());
        assertEquals(
                "400 INVALID",
                http.call("POST", cancel.replace("delayed", "described"), "").error());
    }

    @Test
    void aCancellationEndsTheRepeatsOfADelayedSendButNoOtherDelay() throws Exception {
        node.createTopic("repeated", 1);
        String send = "/topics/repeated/messages?deduplicationKey=k&delaySeconds=";
        http.post(send + 3600, "m");
        long firstMs = System.currentTimeMillis();
        node.await("the next millisecond", () -> System.currentTimeMillis() > firstMs);
        JsonNode repeat = http.post(send + 3600, "m");
        String handle = repeat.path("handle").asText();
        assertTrue(repeat.path("repeat").asBoolean());
        assertFalse(http.post(send + 3660, "m").path("repeat").asBoolean());

        http.post("/topics/repeated/cancel?handle=" + handle);

        assertEquals(
                1, node.administrator().get("/topics/repeated/scheduled").path("messages").asInt());
        http.post(send + 3600, "m");
        assertEquals(
                "410 ALREADY_ENDED",
                http.call("POST", "/topics/repeated/cancel?handle=" + handle, "").error());
        assertEquals(
                2, node.administrator().get("/topics/repeated/scheduled").path("messages").asInt());
    }

    /** A handle consists of the id and the delivery time, which a batch's messages can share. */
    @Test
    void onlyIdenticalMessagesShareAnId() throws Exception {
        node.createTopic("reminders", 1);
        String entries =
                Stream.of(
                                "'tag':''",
                                "'tag':'sms'",
                                "'keys':['sms']",
                                "'orderingKey':'sms'",
                                "'properties':{'to':'a'}",
                                "'properties':{'to':'b'}",
                                "'properties':{'traceparent':'retry','to':'b'}")
                        .map(each ->
                                "{'body':'due','deduplicationKey':'k','delaySeconds':3600,"
                                        + each
                                        + "}")
                        .collect(Collectors.joining(","));

        List<String> ids =
                http.post("/topics/reminders/batch", batch(entries)).findValuesAsText("id");

        assertEquals(List.of(0, 1, 2, 3, 4, 5, 5), ids.stream().map(ids::indexOf).toList());
    }

    @Test
    void withoutAWindowAnEqualKeyWithEqualContentIsStoredOnce() throws Exception {
        node.createTopic("keyed", 1);
        String send = "/topics/keyed/messages?deduplicationKey=k";
        JsonNode first = http.post(send, "a");
        http.post(send, "b");
        http.post(send + "&tag=other", "a");
        http.post(send + "2", "a");

        JsonNode repeat = http.post(send + "&property.traceparent=retry", "a");
        JsonNode batched =
                http.post("/topics/keyed/batch", batch("{'body':'a','deduplicationKey':'k'}"));

        for (JsonNode each : List.of(repeat, batched.at("/messages/0"))) {
            assertEquals("{\"id\":" + first.path("id") + ",\"repeat\":true}", each.toString());
        }
        assertEquals(
                List.of("a", "b", "a", "a"),
                http.post("/topics/keyed/groups/g/receive?max=32").findValuesAsText("body"));
    }

    @Test
    void withoutAWindowACopiedKeyMakesNoRepeat() throws Exception {
        node.createTopic("forwarded", 1);
        String send = "/topics/forwarded/messages?";
        http.post(send + "deduplicationKey=k", "m");
        http.post(send + "property.DEDUPLICATION_KEY=k", "m");
        http.post(
                "/topics/forwarded/batch",
                batch("{'body':'m','properties':{'DEDUPLICATION_KEY':'k'}}"));

        JsonNode received = http.post("/topics/forwarded/groups/g/receive?max=32");
        assertEquals(3, Set.copyOf(received.findValuesAsText("id")).size());
    }

    @Test
    void theFirstMessageOfABatchWithAKeyIsTheOriginal() throws Exception {
        createWithWindow("first");
        String entries =
                IntStream.range(0, 4)
                        .mapToObj(i -> "{'deduplicationKey':'k','body':'" + i + "'}")
                        .collect(Collectors.joining(","));

        // The sends of a new connection wait together for its link to the master.
        try (HttpClient fresh =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            new HttpCaller(node.port(0), fresh).post("/topics/first/batch", batch(entries));
        }

        assertEquals(
                List.of("0"),
                http.post("/topics/first/groups/g/receive?max=4").findValuesAsText("body"));
    }

    @Test
    void aRepeatByTheKeyOfArtemisHasTheIdOfItsOriginal() throws Exception {
        createWithWindow("artemis");
        String send = "/topics/artemis/messages?property._AMQ_DUPL_ID=k";
        assertEquals(http.post(send, "m").path("id"), http.post(send, "m").path("id"));
    }

    @Test
    void aGroupKeepsItsFilterUntilARequestChangesIt() throws Exception {
        node.createTopic("tagged", 1);
        String receive = "/topics/tagged/groups/typist/receive?";
        http.post(receive + "tags=paid%7C%7Csent");
        for (String tag : List.of("paid", "new", "paid")) {
            http.post("/topics/tagged/messages?tag=" + tag, tag);
        }

        for (String other :
                List.of("tags=piad", "max=1", "sql=a%3D1", "tags=new&changeFilter=false")) {
            assertEquals("409 FILTER_CONFLICT", http.call("POST", receive + other, "").error());
        }
        assertEquals("400 INVALID", http.call("POST", receive + "changeFilter=1", "").error());
        assertEquals(
                List.of("paid"),
                http.post(receive + "tags=sent+%7C%7C+paid").findValuesAsText("body"));
        assertEquals(
                List.of("new"),
                http.post(receive + "tags=new&changeFilter=true").findValuesAsText("body"));
        assertEquals(1, http.post(receive + "tags=new").path("skipped").asInt());
    }

    /** Each route's error for an unknown parameter lists the parameters that it has. */
    @Test
    void theDescriptionHasTheParametersOfEachRoute() throws Exception {
        JsonNode paths = http.get("/openapi.json").path("paths");
        assertEquals(10, paths.size());
        for (Map.Entry<String, JsonNode> route : paths.properties()) {
            String path = route.getKey().replace("{topic}", "described").replace("{group}", "g");
            if (!path.startsWith("/topics")) {
                http.get(path);
                continue;
            }
            String method = route.getValue().has("get") ? "GET" : "POST";
            List<String> described = route.getValue().findValuesAsText("name");
            String required =
                    described.stream()
                            .filter(Set.of("receipt", "handle")::contains)
                            .map(name -> "&" + name + "=x")
                            .collect(Collectors.joining());
            String error =
                    http.call(method, path + "?unknown=1" + required, "")
                            .json()
                            .path("message")
                            .asText();
            Set<String> accepted =
                    new TreeSet<>(List.of(error.replaceAll(".* takes ", "").split(", | and ", -1)));
            accepted.removeAll(Set.of("none", "property.NAME"));
            assertEquals(new TreeSet<>(described), accepted, path);
        }
    }

    @Test
    @Tag("full")
    @Tag("grpc")
    void anOutageShowsInTheBacklogAndInTheHealth(@TempDir Path directory) throws Exception {
        try (Gateways nodes = new Gateways(directory, 3, "http", HttpProtocol::new, Map.of())) {
            nodes.awaitInSync();
            nodes.createTopic("t", 1);
            int master = nodes.master();
            HttpCaller survivor = new HttpCaller(nodes.port((master + 1) % 3));
            survivor.post("/topics/t/messages", "m");
            assertEquals("UP", survivor.get("/health").path("status").asText());

            // Two nodes must run, because one without a majority closes its port after 10 s.
            NodeApi api = nodes.node(master).api();
            api.post(
                    "/configuration",
                    Map.of(
                            "changes",
                            Map.of("group.g1.minInSync", "1"),
                            "seen",
                            api.get("/configuration").path("revision").asLong()));
            api.post(
                    "/broker-groups/g1/remove-replica",
                    Map.of("node", nodes.id("n" + (master + 2) % 3)));
            int slave = (master + 1) % 3;
            nodes.kill(slave);
            nodes.await(
                    "the master alone",
                    () -> api.get("/broker-groups/g1").path("inSync").size() == 1);
            nodes.kill(master);
            nodes.start(slave);
            nodes.awaitState(slave, ClientPort.State.LISTENING);
            nodes.await(
                    "the slave's route",
                    () ->
                            nodes.routes().replicas(new GroupName("g1")).stream()
                                    .map(route -> route.node().value())
                                    .toList()
                                    .equals(List.of(nodes.id("n" + slave))));

            HttpCaller restarted = new HttpCaller(nodes.port(slave));
            assertEquals(503, restarted.call("GET", "/health", "").status());
            assertEquals(
                    "[\"g1\"]",
                    restarted
                            .get("/topics/t/groups/g/backlog")
                            .path("unknownBrokerGroups")
                            .toString());
        }
    }

    private static void createWithWindow(String topic) throws Exception {
        node.createTopic(topic, 1);
        node.administrator().post("/topics/" + topic, Map.of("duplicateWindowSeconds", 600));
        node.await(
                "the window in the route",
                () ->
                        node.routes().queues(topic).values().stream()
                                .anyMatch(TopicRoute::hasDuplicateWindow));
    }

    private static int backlog(String topic) throws Exception {
        JsonNode backlog = http.get("/topics/" + topic + "/groups/g/backlog");
        assertEquals("[]", backlog.path("unknownBrokerGroups").toString());
        return backlog.path("messages").intValue();
    }

    private static String batch(String entries) {
        return ("{'messages':[" + entries + "]}").replace('\'', '"');
    }
}
