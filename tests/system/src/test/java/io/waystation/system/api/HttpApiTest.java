package io.waystation.system.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.api.ApiClient;
import io.waystation.drill.api.ApiException;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Locations;
import io.waystation.system.server.Ports;
import io.waystation.system.server.ServerKind;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Two nodes without the console role and with the same API port. One gets the port; the other
 * starts without it and is managed through the first.
 */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class HttpApiTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String PASSWORD = "correct horse 7";
    private static final Path DIRECTORY = ServerKind.WAYSTATION.emptyFolder();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static LocalCluster cluster;
    private static Path home;
    private static String other;
    private static String url;
    private static ApiClient admin;
    private static String adminToken;
    private static String viewerToken;

    @BeforeAll
    static void start() throws Exception {
        Map<String, String> settings =
                Map.of("node.roles", "nameserver,broker", "api.port", "" + Ports.freeRow(1));
        cluster =
                LocalCluster.create(
                        DIRECTORY,
                        new ClusterPlan(2, 1, "sync", settings),
                        Locations.installation().resolve("bin/waystation"),
                        _ -> {});
        cluster.start(TIMEOUT);
        cluster.awaitInSync(TIMEOUT);
        boolean isFirst = Files.exists(DIRECTORY.resolve("n1/data/api-url"));
        home = DIRECTORY.resolve(isFirst ? "n1" : "n2");
        other = isFirst ? "n2" : "n1";
        url = Files.readString(home.resolve("data/api-url"));
        assertFalse(Files.exists(home.resolve("data/local-key")), "starts at the first request");
        try (ApiClient local = ApiClient.local(url, home.resolve("data"), TIMEOUT)) {
            String code = Files.readString(home.resolve("data/setup-code")).strip();
            adminToken =
                    local.post("/set-up", Map.of("code", code, "name", "ada", "password", PASSWORD))
                            .path("token")
                            .asText();
        }
        admin = ApiClient.withToken(url, adminToken, TIMEOUT);
        viewerToken = admin.post("/tokens", Map.of("name", "viewer")).path("token").asText();
    }

    @AfterAll
    static void stop() {
        cluster.killAll();
        cluster.close();
        HTTP.close();
    }

    @Test
    void servesMonitoringAndTheCommandLineButNoConsole() throws Exception {
        assertEquals(200, send("GET", "/health/live", "").statusCode());
        assertTrue(send("GET", "/metrics", "").body().contains("jvm_memory_used_bytes"));
        assertEquals(404, send("GET", "/", "").statusCode());
        assertTrue(CommandLine.tell(home, "node", "list").out().contains(other));
    }

    @Test
    void actsOnAnotherNodeWithTheCallersRole() throws Exception {
        String path = "/api/v1/log/files/waystation.log?onNode=";
        assertTrue(send("GET", path + other, adminToken).body().contains("api.port"));
        assertEquals(403, send("GET", path + other, viewerToken).statusCode());
        assertEquals(404, send("GET", path + "n9", adminToken).statusCode());
        JsonNode records = admin.get("/audit?words=EXPORT_LOG&onNode=" + other);
        assertEquals(List.of("token:viewer", "ada"), records.findValuesAsText("who"));
    }

    @Test
    void everyRouteNeedsAToken() throws Exception {
        for (var path : admin.get("/openapi.json").path("paths").properties()) {
            for (var operation : path.getValue().properties()) {
                if (operation.getValue().has("x-role")) {
                    String uri = "/api/v1" + path.getKey().replaceAll("[{}]", "");
                    assertEquals(
                            401,
                            send(operation.getKey().toUpperCase(Locale.ROOT), uri, "").statusCode(),
                            uri);
                }
            }
        }
    }

    @Test
    void noQueryFailsInternally() throws Exception {
        for (var path : admin.get("/openapi.json").path("paths").properties()) {
            if (path.getValue().has("get")) {
                String uri =
                        "/api/v1"
                                + path.getKey()
                                        .replace("{kinds}", "queues")
                                        .replaceAll("\\{\\w+}", "g1");
                assertNotEquals(500, send("GET", uri, adminToken).statusCode(), uri);
            }
        }
    }

    @Test
    void managesTopicsGroupsAndMessages() {
        admin.post("/topics", Map.of("name", "Orders", "queues", 1, "comment", "ignored"));
        admin.post("/groups", Map.of("name", "Billing"));
        String id =
                admin.post("/messages/Orders", Map.of("key", "k", "body", "text"))
                        .path("id")
                        .asText();
        admin.post("/messages/Orders/" + id + "/resend", Map.of());
        assertEquals(
                List.of("text", "text"),
                admin.get("/messages/Orders?key=k").findValuesAsText("body"));
        assertEquals(1, admin.get("/messages/Orders?key=k&limit=1").size());
        admin.post(
                "/groups/Billing/reset",
                Map.of("moves", admin.get("/groups/Billing/reset?topic=Orders&to=end")));
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(
                        () ->
                                admin.get("/groups/Billing")
                                        .findValuesAsText("committed")
                                        .contains("2"));
        admin.post("/topics/Orders", Map.of("readQueues", 2));
        assertEquals(2, admin.get("/topics/Orders").path("readQueues").asInt());
        admin.delete("/groups/Billing");
        assertFalse(admin.get("/groups").findValuesAsText("name").contains("Billing"));
        assertEquals(
                5,
                admin.put("/jms/queues/-?name=a%2Fb", Map.of("messagesMax", 5))
                        .path("messagesMax")
                        .asInt());
    }

    @Test
    void managesUsersAndSessions() {
        admin.post("/users", Map.of("name", "bob", "role", "viewer", "password", PASSWORD));
        admin.post("/users/bob", Map.of("role", "operator"));
        try (ApiClient bob = ApiClient.of(url, "bob", PASSWORD, TIMEOUT)) {
            assertFalse(bob.get("/log/files").isEmpty());
            admin.delete("/sessions/" + admin.get("/sessions").findValuesAsText("id").getLast());
            assertThrows(ApiException.class, () -> bob.get("/status"));
        }
        admin.delete("/users/bob");
        assertEquals(List.of("ada"), admin.get("/users").findValuesAsText("name"));
        assertTrue(admin.get("/audit/verify").path("intact").asBoolean());
    }

    private static HttpResponse<String> send(String method, String path, String token)
            throws Exception {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create(url + path))
                        .timeout(TIMEOUT)
                        .header("Authorization", "Bearer " + token)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
