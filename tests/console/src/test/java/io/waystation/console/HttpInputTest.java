package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import java.io.IOException;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Sends oversized and incomplete requests to a node with the smallest heap. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.MethodName.class)
@Tag("full")
@Tag("console")
final class HttpInputTest {
    private static final String OBJECTS = "{\"users\":[" + "{},".repeat(1_390_000) + "{}]}";

    /** Less than the server's idle timeout, which would also free what slow senders hold. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @AutoClose private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    @AutoClose private ConsoleNode node;
    private String token;

    @BeforeAll
    void start() throws Exception {
        node = ConsoleNode.startReachable("-Xmx256m");
        Api api = new Api(node.url());
        assertEquals(401, api.call("GET", "/users", ""));
        String account =
                "{\"code\": \"%s\", \"name\": \"admin\", \"password\": \"%s\"}"
                        .formatted(node.setupCode(), ConsoleNode.PASSWORD);
        token = field("token", api.post("/set-up", account));
    }

    @Test
    void anonymousPagesDisplaceTheOldest() throws Exception {
        try (HttpClient first = browser();
                HttpClient others = HttpClient.newHttpClient()) {
            String heartbeat = "/?v-r=heartbeat&v-uiId=" + field("v-uiId", openPage(first));
            assertEquals(200, send(first, "POST", heartbeat).statusCode());
            for (int i = 0; i < 300; i++) {
                openPage(others);
            }
            assertEquals(403, send(first, "POST", heartbeat).statusCode());
        }
    }

    @Test
    void incompleteRequestsDelayNobodyElse() throws Exception {
        List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 600; i++) {
                slow.add(begin(i % 2 == 0 ? "/api/v1/session" : "/?v-r=uidl", "", 100));
            }
            assertEquals(204, post("/api/v1/groups", token, "{\"name\": \"billing\"}"));
            assertEquals(200, new Api(node.url()).signIn("admin", ConsoleNode.PASSWORD));
            assertEquals(-1, slow.getFirst().getInputStream().read(), "the oldest was closed");
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    @Test
    void largeRequestsAreRefused() throws Exception {
        assertEquals(Set.of(400), postConcurrently("/api/v1/session", ""));
        assertEquals(Set.of(400), postConcurrently("/?v-r=uidl&v-uiId=0", ""));
        assertEquals(Set.of(401), postConcurrently("/api/v1/topics", ""));
        Set<Integer> signedIn = postConcurrently("/api/v1/topics", token);
        assertTrue(Set.of(400, 503).containsAll(signedIn), signedIn::toString);

        assertEquals(200, post("/api/v1/topics", token, "{\"name\": \"orders\"}"));
        String message = "{\"body\": \"" + "{},".repeat(1_390_000) + "\"}";
        assertEquals(200, post("/api/v1/messages/orders", token, message));
    }

    @Test
    void otherOriginsCannotReadThePushChannel() throws Exception {
        try (HttpClient client = browser()) {
            String page = openPage(client);
            URI push =
                    URI.create(
                            "%s/VAADIN/push?v-r=push&v-uiId=%s&v-pushId=%s&X-Atmosphere-Transport=polling"
                                    .formatted(
                                            node.url(),
                                            field("v-uiId", page),
                                            field("Vaadin-Push-ID", page)));

            HttpResponse<Void> response =
                    client.send(
                            HttpRequest.newBuilder(push)
                                    .header("Origin", "http://other.example")
                                    .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                                    .build(),
                            HttpResponse.BodyHandlers.discarding());

            assertEquals(List.of(), response.headers().allValues("Access-Control-Allow-Origin"));
        }
    }

    @Test
    void pushMessagesAreNotCollected() throws Exception {
        try (HttpClient client = browser()) {
            String page = openPage(client);
            URI push =
                    URI.create(
                            "ws://%s/VAADIN/push?v-r=push&v-uiId=%s&v-pushId=%s&X-Atmosphere-Transport=websocket"
                                    .formatted(
                                            node.address(),
                                            field("v-uiId", page),
                                            field("Vaadin-Push-ID", page)));
            WebSocket socket =
                    client.newWebSocketBuilder()
                            .buildAsync(push, new WebSocket.Listener() {})
                            .get();
            try {
                socket.sendText(Integer.MAX_VALUE + "|\u4e00", true).get();
                // As one string of two bytes per character, these fragments exceed the heap.
                String fragment = "x".repeat(16_000);
                for (int i = 0; i < 9_000; i++) {
                    socket.sendText(fragment, true).get();
                }
            } finally {
                socket.abort();
            }
            assertEquals(200, send(client, "GET", "/health/live").statusCode());
        }
    }

    private Set<Integer> postConcurrently(String path, String bearer) throws Exception {
        Callable<Integer> request = () -> post(path, bearer, OBJECTS);
        Set<Integer> statuses = new HashSet<>();
        for (Future<Integer> status : threads.invokeAll(Collections.nCopies(6, request))) {
            statuses.add(status.get());
        }
        return statuses;
    }

    /** Returns the status, which may arrive while the body is still being sent. */
    private int post(String path, String bearer, String body) throws IOException {
        try (Socket socket = begin(path, bearer, body.length())) {
            Future<?> _ = threads.submit(() -> write(socket, body));
            String status =
                    new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8);
            assertTrue(status.startsWith("HTTP/1.1 "), node::output);
            return Integer.parseInt(status.substring(9));
        }
    }

    private Socket begin(String path, String bearer, int length) throws IOException {
        Socket socket = new Socket();
        socket.connect(
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), URI.create(node.url()).getPort()),
                (int) TIMEOUT.toMillis());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return write(
                socket,
                String.join(
                        "\r\n",
                        "POST " + path + " HTTP/1.1",
                        "Host: " + node.address(),
                        "Authorization: Bearer " + bearer,
                        "Content-Length: " + length,
                        "\r\n"));
    }

    private static Socket write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private static HttpClient browser() {
        return HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    }

    private String openPage(HttpClient client) throws Exception {
        return send(client, "GET", "/?v-r=init&location=login").body();
    }

    private HttpResponse<String> send(HttpClient client, String method, String path)
            throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create(node.url() + path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String field(String name, String json) throws IOException {
        return TestCluster.JSON.readTree(json).findPath(name).asText();
    }
}
