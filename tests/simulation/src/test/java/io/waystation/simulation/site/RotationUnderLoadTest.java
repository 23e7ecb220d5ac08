package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Rotates both secrets at a primary site with one node down, while a producer never retries. */
@Tag("full")
@Tag("sites")
final class RotationUnderLoadTest {
    private static final String SECRET = "/secrets/rotate-cluster-secret";
    private static final String KEY = "/secrets/rotate-key";

    private final AtomicBoolean isSending = new AtomicBoolean(true);

    @Test
    void noSendFailsAndTheLinkContinues(@TempDir Path directory) throws Exception {
        try (SiteNodes nodes = new SiteNodes(directory);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            setUp(nodes);
            String master = nodes.brokerAddress("a1");
            Future<List<String>> sent = threads.submit(() -> send(master));
            try {
                rotateWithANodeDown(nodes);
                awaitDone(nodes, "b1", nodes.api("b1").post(SECRET, Map.of()));
                for (String other : List.of("b1", "w")) {
                    awaitDone(nodes, other, nodes.api(other).post(KEY, Map.of()));
                }
            } finally {
                isSending.set(false);
            }
            List<String> acknowledged = sent.get();
            assertTrue(acknowledged.size() > 100, acknowledged.size() + " sends");
            nodes.administrator("a1").post("/client-users", Map.of("accessKey", "later"));
            nodes.await(
                    "both users at the mirror",
                    () ->
                            nodes.api("b1")
                                    .asAdministrator()
                                    .get("/client-users")
                                    .findValuesAsText("accessKey")
                                    .containsAll(List.of("shop", "later")));
            nodes.awaitComplete();
            nodes.administrator("a1").post("/dr/switchover", Map.of("to", "b"));
            nodes.await("the new primary", () -> nodes.accepts("b1"));
            try (RawClient client = new RawClient(nodes.brokerAddress("b1"), 20_000)) {
                assertEquals(acknowledged, List.copyOf(client.read("load", 0).values()));
            }
        }
    }

    private static void setUp(SiteNodes nodes) throws Exception {
        for (String name : List.of("a1", "a2", "a3", "b1")) {
            nodes.startInCluster(name, "g1");
        }
        nodes.startStandalone("w");
        NodeApi admin = nodes.administrator("a1");
        for (String name : List.of("a2", "a3")) {
            String voter = "/voters/" + nodes.id(name) + "/add";
            nodes.await("the voters", () -> admin.get(voter).path("obstacles").isEmpty());
            admin.post(voter, Map.of());
            admin.post("/broker-groups/g1/add-replica", Map.of("node", nodes.id(name)));
            awaitInSync(nodes, name);
        }
        admin.post("/client-users", Map.of("accessKey", "shop"));
        nodes.pair(Map.of(), "w");
        nodes.await("a send", () -> nodes.accepts("a1"));
    }

    private static void rotateWithANodeDown(SiteNodes nodes) throws Exception {
        NodeApi api = nodes.api("a1");
        List<Object> before = List.of(secrets(nodes, "a1"), api.get("/secrets").path("keyId"));
        for (String route : List.of(SECRET, KEY)) {
            stopThirdNode(nodes);
            JsonNode waiting = api.post(route, Map.of());
            nodes.await(
                    "the wait",
                    () ->
                            current(api, waiting)
                                    .path("step")
                                    .asText()
                                    .contains("unreachable nodes: " + nodes.id("a3")));
            nodes.start("a3");
            awaitDone(nodes, "a1", waiting);
        }
        assertNotEquals(before.getFirst(), secrets(nodes, "a3"));
        assertNotEquals(before.getLast(), nodes.api("a3").get("/secrets").path("keyId"));

        stopThirdNode(nodes);
        for (String route : List.of(SECRET, KEY)) {
            List<String> previous = secrets(nodes, "a2");
            awaitDone(nodes, "a1", api.post(route, Map.of("exclude", List.of(nodes.id("a3")))));
            assertTrue(Collections.disjoint(previous, secrets(nodes, "a2")));
        }
        nodes.start("a3");
        assertNotEquals(secrets(nodes, "a1"), secrets(nodes, "a3"));
        nodes.api("a3")
                .post(
                        "/join-tokens/redeem",
                        Map.of("joinToken", api.post("/join-tokens", Map.of()).path("joinToken")));
        awaitInSync(nodes, "a3");
        nodes.await(
                "the key",
                () ->
                        api.get("/secrets").findValuesAsText("state").stream()
                                .allMatch("HAS_KEY"::equals));
    }

    private static void stopThirdNode(SiteNodes nodes) throws Exception {
        NodeApi api = nodes.api("a1");
        nodes.node("a3").stop();
        nodes.await(
                "the loss",
                () -> api.get("/secrets").findValuesAsText("state").contains("UNKNOWN"));
        nodes.await(
                "a leader among the others",
                () ->
                        api.get("/nodes")
                                .valueStream()
                                .anyMatch(node ->
                                        node.path("leader").asBoolean()
                                                && !node.path("id")
                                                        .asText()
                                                        .equals(nodes.id("a3"))));
    }

    private List<String> send(String master) throws Exception {
        List<String> acknowledged = new ArrayList<>();
        try (RawClient client = new RawClient(master, 20_000)) {
            while (isSending.get()) {
                String body = "m" + acknowledged.size();
                RemotingCommand response = client.send("load", body);
                assertEquals(
                        ResponseCode.SUCCESS, response.code(), body + ": " + response.remark());
                acknowledged.add(body);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
        }
        return acknowledged;
    }

    private static List<String> secrets(SiteNodes nodes, String name) {
        return nodes.node(name).service(NodeTransport.class).orElseThrow().acceptedSecrets();
    }

    private static void awaitInSync(SiteNodes nodes, String name) throws Exception {
        nodes.await(
                "the replica on " + name,
                () ->
                        nodes.api("a1")
                                .get("/broker-groups/g1/hand-over", Map.of("to", nodes.id(name)))
                                .path("possible")
                                .asBoolean());
    }

    private static JsonNode current(NodeApi api, JsonNode operation) {
        return api.get("/operations/" + operation.path("id").asText());
    }

    private static void awaitDone(SiteNodes nodes, String name, JsonNode operation)
            throws Exception {
        nodes.await(
                "the rotation",
                () -> current(nodes.api(name), operation).path("state").asText().equals("DONE"));
    }
}
