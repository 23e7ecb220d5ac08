package io.waystation.system.monitoring;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sends the HTTP requests of KEDA and Telegraf to the nodes of a cluster. */
@Tag("full")
@Tag("node")
class JolokiaClusterTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String SIZE =
            "/api/jolokia/read/org.apache.activemq:type=Broker,brokerName=old,"
                    + "destinationType=Queue,destinationName=%s/QueueSize";
    private static final String BULK =
            """
            [{"type": "read", "attribute": ["Name", "ProducerCount"], "mbean":
              "org.apache.activemq:brokerName=*,destinationName=*,destinationType=Queue,type=Broker"},
             {"type": "read", "attribute": "TotalMessageCount", "mbean":
              "org.apache.activemq:brokerName=*,type=Broker"}]
            """;

    private static TestCluster nodes;
    private static String everything;
    private static String ordersOnly;

    @BeforeAll
    static void start() throws Exception {
        nodes = new TestCluster(WARM, 1, "sync", Map.of()).start();
        nodes.setUpAdministrator();
        try (ApiClient api = nodes.administrator()) {
            api.put("/roles/orders", Map.of("level", "viewer", "topics", "orders*"));
            everything = api.post("/tokens", Map.of("name", "all")).path("token").asText();
            ordersOnly =
                    api.post("/tokens", Map.of("name", "team", "limitedRoles", "orders"))
                            .path("token")
                            .asText();
        }
        for (String queue : List.of("orders", "orders", "orders;eu+é", "wages")) {
            nodes.command("n1", "jms", "send", queue, "x");
        }
        for (String node : TestCluster.NAMES) {
            nodes.await(
                    "a sample of " + node,
                    () -> sizeOf("wages", node, basic(everything)).path("value").asInt() == 1);
        }
    }

    @AfterAll
    static void stop() {
        nodes.close();
        HTTP.close();
    }

    @Test
    void everyNodeAnswersKedaWithEitherScheme() throws Exception {
        for (String node : TestCluster.NAMES) {
            for (String authorization : List.of(basic(everything), "Bearer " + everything)) {
                assertEquals(2, sizeOf("orders", node, authorization).path("value").asInt());
            }
        }
        JsonNode unusual = sizeOf("orders;eu+%C3%A9", "n2", basic(everything));
        assertEquals(1, unusual.path("value").asInt(), unusual::toString);
        String artemis =
                "/console/jolokia/read/org.apache.activemq.artemis:broker='b',component=addresses,"
                        + "address='orders',subcomponent=queues,routing-type='anycast',"
                        + "queue='orders'/MessageCount";
        HttpRequest.Builder request = request("n3", artemis.replace("'", "%22"), basic(everything));
        assertEquals(2, json(request).path("value").asInt());
    }

    @Test
    void aLimitedTokenSeesOnlyItsQueues() throws Exception {
        JsonNode bulk =
                json(
                        request("n2", "/api/jolokia/read", basic(ordersOnly))
                                .POST(BodyPublishers.ofString(BULK)));

        assertEquals(List.of("orders", "orders;eu+é"), bulk.findValuesAsText("Name"));
        assertEquals(List.of("3"), bulk.findValuesAsText("TotalMessageCount"));
        assertEquals(2, sizeOf("orders", "n2", basic(ordersOnly)).path("value").asInt());
        assertEquals(404, sizeOf("wages", "n2", basic(ordersOnly)).path("status").asInt());
    }

    @Test
    void onlyATokenAdmitsAndOnlyJolokiaTakesItAsAPassword() throws Exception {
        for (String wrong : List.of("None", "Basic !", basic(""), basic("wrong"), "Bearer x")) {
            HttpResponse<String> response = send(request("n1", SIZE.formatted("orders"), wrong));
            assertEquals(401, response.statusCode(), wrong);
            assertTrue(response.headers().firstValue("WWW-Authenticate").isPresent());
        }
        assertEquals(
                401, send(request("n1", "/api/v1/jms/queues", basic(everything))).statusCode());
    }

    @Test
    void aLargeBodyIsRefused() throws Exception {
        HttpResponse<String> response =
                send(
                        request("n1", "/api/jolokia", basic(everything))
                                .POST(BodyPublishers.ofString(" ".repeat((256 << 10) + 1))));

        assertEquals(400, response.statusCode());
        assertTrue(response.body().contains("256 KiB"), response::body);
    }

    private static JsonNode sizeOf(String queue, String node, String authorization)
            throws Exception {
        return json(request(node, SIZE.formatted(queue), authorization));
    }

    private static HttpRequest.Builder request(String node, String path, String authorization) {
        return HttpRequest.newBuilder(
                        URI.create(nodes.cluster().consoleUrl(node).orElseThrow()).resolve(path))
                .header("Authorization", authorization)
                .header("Origin", "http://old-broker:8161");
    }

    private static JsonNode json(HttpRequest.Builder request) throws Exception {
        return TestCluster.JSON.readTree(send(request).body());
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response =
                HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(
                Optional.empty(), response.headers().firstValue("Access-Control-Allow-Origin"));
        return response;
    }

    private static String basic(String token) {
        return "Basic "
                + Base64.getEncoder()
                        .encodeToString(("keda:" + token).getBytes(StandardCharsets.UTF_8));
    }
}
