package io.waystation.system.api;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Locations;
import io.waystation.wire.Credentials;
import io.waystation.wire.body.SubscriptionGroupConfig;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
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
 * Tests the HTTP API on two nodes that do not have the console role. Both are configured with the
 * same API port, so only one can bind it. The other starts without an API and is managed through
 * the first.
 */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class HttpApiTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String PASSWORD = "correct horse 7";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static TestCluster cluster;
    private static Path home;
    private static String other;
    private static String url;
    private static ApiClient admin;
    private static String adminToken;
    private static String viewerToken;

    @BeforeAll
    static void start() throws Exception {
        Map<String, String> settings =
                Map.of("node.roles", "nameserver,broker", "api.port", "" + FreePorts.allocate(1));
        cluster = new TestCluster(WARM, new ClusterPlan(2, 1, "sync", settings));
        // TestCluster.start would already send a request.
        cluster.cluster().start(TIMEOUT);
        boolean isFirst = Files.exists(cluster.home("n1").resolve("data/api-url"));
        home = cluster.home(isFirst ? "n1" : "n2");
        other = isFirst ? "n2" : "n1";
        url = Files.readString(home.resolve("data/api-url"));
        assertFalse(Files.exists(home.resolve("data/local-key")), "starts at the first request");
        cluster.start();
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
        cluster.close();
        HTTP.close();
    }

    @Test
    void servesMonitoringAndTheCommandLineButNoConsole() throws Exception {
        assertEquals(200, send("GET", "/health/live", "").statusCode());
        assertTrue(send("GET", "/metrics", viewerToken).body().contains("jvm_memory_used_bytes"));
        assertEquals(404, send("GET", "/", "").statusCode());
        assertTrue(CommandLine.runOnNode(home, "node", "list").out().contains(other));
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
        admin.post("/topics", Map.of("name", "Orders", "queues", 1));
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
                Map.of(
                        "moves",
                        admin.get("/groups/Billing/reset?topic=Orders&to=end"),
                        "acceptLoss",
                        true));
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() ->
                        admin.get("/groups/Billing").findValuesAsText("committed").contains("2"));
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
    void aSendNeverTakesUnknownFieldsForAnEmptyMessage() {
        admin.post("/topics", Map.of("name", "Guessed", "queues", 1));
        ApiException refused =
                assertThrows(
                        ApiException.class,
                        () -> admin.post("/messages/Guessed", Map.of("item", "ticket")));
        assertTrue(refused.getMessage().contains("Unknown field \"item\""), refused.getMessage());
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

    @Test
    void auditsChangesOverTheClientProtocol() {
        for (String command :
                List.of(
                        "topic create Audited --queues 1",
                        "group reset Readers Audited --to latest",
                        "topic delete Audited")) {
            CommandLine.Outcome outcome =
                    CommandLine.runOnNode(home, (command + " --timeout 60").split(" ", -1));
            assertEquals(0, outcome.code(), outcome::err);
        }
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertEquals(
                                List.of(
                                        "BROKER_DELETE_TOPIC",
                                        "BROKER_RESET_OFFSETS",
                                        "BROKER_PUT_TOPIC"),
                                admin
                                        .get("/audit?words=Audited&onNode=" + other)
                                        .findValuesAsText("action")
                                        .stream()
                                        .distinct()
                                        .toList()));
    }

    @Test
    void aPluginOnAnotherNodeAddsAnActionAnAlarmAndAMetric() throws Exception {
        String there = "?onNode=" + other;
        HttpRequest upload =
                HttpRequest.newBuilder(URI.create(url + "/api/v1/plugins" + there))
                        .header("Authorization", "Bearer " + adminToken)
                        .POST(
                                HttpRequest.BodyPublishers.ofFile(
                                        Locations.root()
                                                .resolve(
                                                        "plugins/sample-strategy/target/sample-strategy-1.0.0.jar")))
                        .build();
        assertEquals(200, HTTP.send(upload, HttpResponse.BodyHandlers.discarding()).statusCode());
        JsonNode offers =
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .until(() -> admin.get("/plugin-actions" + there), list -> !list.isEmpty());
        String action = "/plugins/" + offers.findPath("plugin").asText() + "/actions/hold" + there;
        assertEquals(403, send("POST", "/api/v1" + action, viewerToken).statusCode());
        assertEquals(400, send("POST", "/api/v1" + action, adminToken).statusCode());
        admin.post(action, Map.of("arguments", Map.of("reason", "disk"), "preview", true));
        assertFalse(Files.exists(cluster.home(other).resolve("plugins/hold")));
        admin.post(action, Map.of("arguments", Map.of("reason", "disk")));
        assertEquals(
                "{reason=disk}",
                admin.get("/audit" + there + "&words=RUN_PLUGIN").findPath("after").asText());
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() ->
                        admin.get("/alarms")
                                .findValuesAsText("detail")
                                .contains("Writes are suspended for maintenance."));
        assertTrue(
                admin.get("/diagnostics" + there)
                        .path("metrics")
                        .asText()
                        .lines()
                        .anyMatch(line ->
                                line.matches("waystation_plugin_hold_active.plugin=.* 1.0")));
    }

    /** Runs last, because it leaves access control on. */
    @Test
    @Order(Integer.MAX_VALUE)
    void auditsADeniedClientByNameOnlyIfItsSignatureIsValid() {
        String secret =
                admin.post("/client-users", Map.of("accessKey", "shop")).path("secretKey").asText();
        admin.post("/access-control", Map.of("on", true));
        Map.of(secret, "client:shop", "mistyped-secret", "(client)")
                .forEach((key, user) -> {
                    String group = key.equals(secret) ? "Signed" : "Mistyped";
                    try (Waystation client =
                            Waystation.connect(
                                    ClientOptions.of(cluster.cluster().nameServers())
                                            .credentials(new Credentials("shop", key)))) {
                        Awaitility.await()
                                .atMost(TIMEOUT)
                                .pollInterval(Duration.ofSeconds(1))
                                .untilAsserted(() -> {
                                    assertThrows(
                                            RuntimeException.class,
                                            () ->
                                                    client.admin()
                                                            .putGroup(
                                                                    new SubscriptionGroupConfig(
                                                                            group, 1)));
                                    JsonNode record =
                                            admin.get("/audit?words=" + group + "&onNode=" + other)
                                                    .path(0);
                                    assertEquals(user, record.path("who").asText());
                                    assertTrue(
                                            record.path("result")
                                                    .asText()
                                                    .startsWith("NOT_ALLOWED"));
                                });
                    }
                });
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
