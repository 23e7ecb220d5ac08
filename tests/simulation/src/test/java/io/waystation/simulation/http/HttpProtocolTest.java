package io.waystation.simulation.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.PopOptions;
import io.waystation.client.ProducerOptions;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.Waystation;
import io.waystation.http.HttpProtocol;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.wire.Credentials;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The HTTP protocol on a node with access control. */
@Execution(ExecutionMode.CONCURRENT)
final class HttpProtocolTest {
    private static final String SECRET = "secret:of-the-shop";
    private static final String KEYS = basic("shop:" + SECRET);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();

    private static Gateways node;
    private static Waystation client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node =
                new Gateways(
                        directory,
                        1,
                        "http",
                        HttpProtocol::new,
                        Map.of("broker.message.bytesMax", "65536"));
        for (String topic : List.of("out", "in", "extended", "delayed", "refused", "denied")) {
            node.createTopic(topic, 2);
        }
        node.addUser("shop", SECRET, Map.of("*", "PUB|SUB", "denied", "DENY"), Map.of("*", "SUB"));
        node.enforceAccessControl();
        client =
                Waystation.connect(
                        ClientOptions.of(node.nameServer())
                                .credentials(new Credentials("shop", SECRET)));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void anyBytesReachAnotherProtocolWithTheirAttributes() throws Exception {
        byte[] body = {0, -1, 2};
        String query = "?tag=new&key=a&key=b&orderingKey=o&property.city=%E5%8C%97%E4%BA%AC;x";
        HttpResponse<String> sent =
                post(
                        request("/topics/out/messages" + query).header("traceparent", "00-1-2-01"),
                        body);

        ReceivedMessage got =
                client.popConsumer(PopOptions.group("java").subscribe("out", "new"))
                        .pop(1, 60_000)
                        .getFirst()
                        .message();
        assertArrayEquals(body, got.body());
        assertEquals(
                List.of(
                        JSON.readTree(sent.body()).path("id").asText(),
                        List.of("a", "b"),
                        "北京;x",
                        "00-1-2-01"),
                List.of(got.id(), got.keys(), got.property("city"), got.property("traceparent")));
        JsonNode again = ok("/topics/out/groups/curl/receive?waitSeconds=60").at("/messages/0");
        assertEquals(
                List.of("AP8C", "o"),
                List.of(again.path("bodyBase64").asText(), again.path("orderingKey").asText()));
    }

    @Test
    void aLongPollGetsAMessageOnceIfItIsAcknowledged() throws Exception {
        assertEquals("{\"messages\":[]}", ok("/topics/in/groups/g/receive").toString());
        CompletableFuture<HttpResponse<String>> poll =
                HTTP.sendAsync(
                        request("/topics/in/groups/g/receive?waitSeconds=60")
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        client.producer(ProducerOptions.group("p").timeoutMs(60_000))
                .send(Message.of("in", "你好").withProperty("n", "1"));

        JsonNode message = JSON.readTree(poll.join().body()).at("/messages/0");
        assertEquals(
                "你好 {\"n\":\"1\"}",
                message.path("body").asText() + " " + message.path("properties"));
        String acknowledge =
                "/topics/in/groups/g/acknowledge?receipt=" + message.path("receipt").asText();
        assertEquals("{}", ok(acknowledge).toString());
        assertError(410, "RECEIPT_INVALID", post(request(acknowledge), new byte[0]));
    }

    @Test
    void onlyTheHealthAndTheDescriptionNeedNoKeys() throws Exception {
        HttpCaller anonymous = new HttpCaller(node.port(0));
        assertEquals("UP", anonymous.get("/health").path("status").asText());
        assertTrue(anonymous.get("/openapi.json").has("paths"));
        assertEquals(
                "401 UNAUTHENTICATED",
                anonymous.call("GET", "/topics/refused/groups/g/backlog", "").error());

        byte[] none = {};
        assertEquals(
                0,
                anonymous
                        .call(
                                "GET",
                                "/topics/refused/groups/g/backlog",
                                none,
                                "Authorization",
                                KEYS)
                        .ok()
                        .path("messages")
                        .asInt());
        assertEquals(
                "403 FORBIDDEN",
                anonymous
                        .call("GET", "/topics/denied/groups/g/backlog", none, "Authorization", KEYS)
                        .error());
    }

    @Test
    void extendingByZeroDeliversAgain() throws Exception {
        assertEquals(
                200, post(request("/topics/extended/messages"), new byte[] {'a'}).statusCode());
        String group = "/topics/extended/groups/g/";
        String receipt =
                ok(group + "receive?waitSeconds=60&invisibleSeconds=600")
                        .at("/messages/0/receipt")
                        .asText();
        receipt =
                ok(group + "extend?invisibleSeconds=900&receipt=" + receipt)
                        .path("receipt")
                        .asText();
        JsonNode _ = ok(group + "extend?invisibleSeconds=0&receipt=" + receipt);

        assertEquals(2, ok(group + "receive?waitSeconds=60").at("/messages/0/attempt").asInt());
    }

    @Test
    void aDelayedMessageWaits() throws Exception {
        assertEquals(
                200,
                post(request("/topics/delayed/messages?delaySeconds=3600"), new byte[1])
                        .statusCode());
        assertEquals(
                1, node.administrator().get("/topics/delayed/scheduled").path("messages").asInt());
    }

    @Test
    void aRepeatGetsTheIdOfItsOriginal() throws Exception {
        node.administrator().post("/topics", Map.of("name", "once", "queues", 1));
        node.administrator().post("/topics/once", Map.of("duplicateWindowSeconds", 600));
        List<String> ids = new ArrayList<>();
        for (String key : List.of("a", "a", "b")) {
            ids.add(ok("/topics/once/messages?deduplicationKey=" + key).path("id").asText());
        }

        assertEquals(ids.get(0), ids.get(1));
        assertEquals(
                List.of(ids.get(0), ids.get(2)),
                ok("/topics/once/groups/once/receive?max=32&waitSeconds=20")
                        .findValuesAsText("id"));
    }

    @Test
    void badInputGetsAnErrorAndStoresNothing() throws Exception {
        String send = "/topics/refused/messages";
        byte[] body = {1};
        for (String query :
                List.of(
                        "delay=5",
                        "delaySeconds=-1",
                        "delaySeconds=1.5",
                        "tag=a&tag=b",
                        "key=a+b",
                        "property.TAGS=a",
                        "tag=%01",
                        "tag=%FF")) {
            assertError(400, "INVALID", post(request(send + "?" + query), body));
        }
        assertError(413, "TOO_LARGE", post(request(send), new byte[65_537]));
        assertError(
                401,
                "UNAUTHENTICATED",
                post(request(send).setHeader("Authorization", basic("shop:wrong")), body));
        assertError(
                401,
                "UNAUTHENTICATED",
                post(request(send).setHeader("Authorization", "Bearer x"), body));
        assertError(
                403,
                "FORBIDDEN",
                post(request(send).header("Origin", "http://example.test"), body));
        assertError(403, "FORBIDDEN", post(request("/topics/denied/messages"), body));
        assertError(404, "ROUTE_UNKNOWN", post(request("/messages/refused"), body));
        assertError(400, "INVALID", post(request("/topics/refused/groups/g/receive"), body));
        assertError(
                400,
                "FILTER_INVALID",
                post(request("/topics/refused/groups/g/receive?sql=%3D"), new byte[0]));

        String head = "POST " + send + " HTTP/1.1\r\nAuthorization: " + KEYS + "\r\n";
        assertTrue(raw("nonsense\r\n\r\n").startsWith("HTTP/1.1 400"));
        assertTrue(
                raw(head + "Content-Length: 999999999\r\nExpect: 100-continue\r\n\r\n")
                        .startsWith("HTTP/1.1 413"));
        assertTrue(
                raw(head + "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\nzz\r\n")
                        .startsWith("HTTP/1.1 400"));
        assertEquals(0, ok("/topics/refused/groups/g/receive").path("messages").size());
    }

    @Test
    @Tag("full")
    @Tag("grpc")
    void aReceiverDrainsAllBrokerGroupsThroughAFailover(@TempDir Path directory) throws Exception {
        try (Gateways nodes =
                new Gateways(
                        directory,
                        3,
                        "http",
                        HttpProtocol::new,
                        Map.of("broker.groups", "g1,g2"))) {
            nodes.awaitInSync();
            nodes.createTopic("t", 2);
            int master = nodes.master();
            String topic = "http://127.0.0.1:" + nodes.port((master + 1) % 3) + "/topics/t/";
            Set<String> missing = new HashSet<>();
            for (int i = 0; i < 40; i++) {
                if (i == 20) {
                    nodes.kill(master);
                }
                missing.add("m" + i);
                HttpResponse<String> sent =
                        post(
                                HttpRequest.newBuilder(URI.create(topic + "messages")),
                                ("m" + i).getBytes(StandardCharsets.UTF_8));
                assertEquals(200, sent.statusCode(), sent.body());
            }
            HttpRequest.Builder receive =
                    HttpRequest.newBuilder(
                            URI.create(topic + "groups/g/receive?max=32&waitSeconds=1"));
            nodes.await(
                    "all messages",
                    () -> {
                        JSON.readTree(post(receive, new byte[0]).body())
                                .findValuesAsText("body")
                                .forEach(missing::remove);
                        return missing.isEmpty();
                    });
        }
    }

    private static String raw(String request) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port(0))) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void assertError(int status, String code, HttpResponse<String> response)
            throws Exception {
        assertEquals(
                status + " " + code,
                response.statusCode() + " " + JSON.readTree(response.body()).path("code").asText(),
                response.uri() + " " + response.body());
    }

    private static JsonNode ok(String path) throws Exception {
        HttpResponse<String> response = post(request(path), new byte[0]);
        assertEquals(200, response.statusCode(), response.body());
        return JSON.readTree(response.body());
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port(0) + path))
                .header("Authorization", KEYS);
    }

    private static HttpResponse<String> post(HttpRequest.Builder request, byte[] body)
            throws Exception {
        return HTTP.send(
                request.POST(HttpRequest.BodyPublishers.ofByteArray(body)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String basic(String keys) {
        return "Basic " + Base64.getEncoder().encodeToString(keys.getBytes(StandardCharsets.UTF_8));
    }
}
