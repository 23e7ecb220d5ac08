package io.waystation.simulation.access;

import static io.waystation.simulation.site.SiteNodes.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.EchoProtocol;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tests the API as the team {@code orders}. It and the team {@code wages} each have a topic, a
 * consumer group and a JMS queue of their name, and both groups have failed on both topics.
 */
@Tag("full")
@Tag("security")
final class LimitedRolesApiTest {
    private static final List<String> TEAMS = List.of("orders", "wages");
    private static final String REFUSAL = "requires the role";

    /** The routes that name nothing, and answer with the user's own part. */
    private static final Set<String> FILTERED =
            Set.of(
                    "get /alarms",
                    "get /alarms/summary",
                    "get /topics",
                    "get /groups",
                    "get /dead-letters",
                    "get /deleted/{kind}",
                    "get /deleted/{kind}/window",
                    "get /history",
                    "get /jms/{kinds}",
                    "get /jms/subscriptions",
                    "post /account/password");

    private static Gateways nodes;
    private static NodeApi admin;
    private static NodeApi reader;
    private static NodeApi blind;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        nodes = new Gateways(directory, 1, EchoProtocol.NAME, EchoProtocol::new, Map.of());
        admin = nodes.administrator();
        admin.post("/settings", Map.of("JMS_BACKLOG_MESSAGES", "1"));
        for (String team : TEAMS) {
            nodes.createTopic(team, 1);
            nodes.createGroup(team, 0, false);
            admin.post("/messages/" + team, Map.of("key", team, "body", "secret of " + team));
            admin.put("/jms/queues/" + team, Map.of());
            admin.post("/jms/queues/" + team + "/messages", Map.of("body", "secret of " + team));
            nodes.createTopic(team + "-old", 1);
            admin.delete("/topics/" + team + "-old");
        }
        failEveryMessage();
        fallBehind();
        nodes.await(
                "the charts",
                () -> admin.get("/history", Map.of("last", "hour")).toString().contains("wages"));
        nodes.await(
                "the alarms",
                () ->
                        admin.get("/alarms")
                                .findValuesAsText("of")
                                .containsAll(List.of("queue orders", "queue wages")));
        admin.post("/alarms/JMS_BACKLOG/acknowledge", Map.of());
        reader = operator("reader", true);
        blind = operator("blind", false);
    }

    private static void failEveryMessage() throws Exception {
        try (Waystation client = Waystation.connect(ClientOptions.of(nodes.nameServer()))) {
            for (String team : TEAMS) {
                client.consumer(
                        ConsumerOptions.group(team)
                                .subscribe("orders", "*")
                                .subscribe("wages", "*")
                                .startFrom(StartFrom.earliest())
                                .maxAttempts(1),
                        _ -> {
                            throw new IllegalStateException("the database is down");
                        });
            }
            nodes.await(
                    "the dead letters",
                    () ->
                            admin.get("/dead-letters")
                                    .findValuesAsText("total")
                                    .equals(List.of("2", "2")));
        }
    }

    /** Gives each team a second group, which has not read a topic of the other team. */
    private static void fallBehind() throws Exception {
        try (Waystation client = Waystation.connect(ClientOptions.of(nodes.nameServer()))) {
            for (var lag : Map.of("orders-late", "wages", "wages-late", "orders").entrySet()) {
                nodes.createGroup(lag.getKey(), 0, false);
                client.puller(lag.getKey())
                        .commit(new MessageQueue(lag.getValue(), Gateways.GROUP, 0), 0);
            }
        }
    }

    private static NodeApi operator(String role, boolean readsBodies) {
        admin.put(
                "/roles/" + role,
                Map.of(
                        "level",
                        "operator",
                        "topics",
                        "orders*",
                        "groups",
                        "orders*",
                        "readsBodies",
                        readsBodies));
        return admin.withToken(
                admin.post("/tokens", Map.of("name", role, "limitedRoles", role))
                        .path("token")
                        .asText());
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @Test
    void everyRouteRefusesOrOmitsTheOtherTeam() {
        Map<String, String> open =
                new RouteWalk(reader, "wages").call("get", "put", "post", "delete");
        assertTrue(open.size() > 200);
        open.values().removeIf(outcome -> outcome.contains(REFUSAL));
        // The name in these routes is that of an alarm, and none is called so.
        assertTrue(open.remove("post /alarms/{name}/acknowledge").contains("No alarm named"));
        assertTrue(open.remove("post /alarms/{name}/unacknowledge").contains("no alarm named"));
        assertEquals(new TreeSet<>(FILTERED), open.keySet(), open::toString);
        open.forEach((route, outcome) -> assertFalse(outcome.contains("wages"), route + outcome));
        for (String route : List.of("get /alarms", "get /history", "get /dead-letters")) {
            assertTrue(open.getOrDefault(route, "").contains("orders"), route);
        }
    }

    @Test
    void aTeamAcknowledgesOnlyItsOwnOccurrences() {
        reader.post("/alarms/DEAD_LETTERS/acknowledge", Map.of());
        assertEquals(
                List.of("ACKNOWLEDGED", "NEW"),
                List.of(deadLetterState(reader), deadLetterState(admin)));

        admin.post("/alarms/DEAD_LETTERS/acknowledge", Map.of());
        assertFalse(reader.get("/alarms/summary").toString().contains("wages"));
        reader.post("/alarms/DEAD_LETTERS/unacknowledge", Map.of());
        assertEquals(
                List.of("NEW", "NEW"), List.of(deadLetterState(reader), deadLetterState(admin)));
    }

    private static String deadLetterState(NodeApi user) {
        return user.get("/alarms/summary")
                .valueStream()
                .filter(alarm -> alarm.path("name").asText().equals("DEAD_LETTERS"))
                .findFirst()
                .orElseThrow()
                .path("state")
                .asText();
    }

    @Test
    void everyQueryThatChecksANameAcceptsAnOwnOne() {
        Map<String, String> own = new RouteWalk(reader, "orders").call("get");
        Map<String, String> byName = new RouteWalk(reader, "wages").call("get");
        byName.values().removeIf(outcome -> !outcome.contains("for the name wages"));
        own.keySet().retainAll(byName.keySet());
        assertTrue(own.size() > 20);
        own.values().forEach(outcome -> assertFalse(outcome.contains(REFUSAL), outcome));
    }

    @Test
    void noRouteRevealsABodyWithoutTheRight() {
        assertTrue(
                new RouteWalk(reader, "orders")
                        .call("get")
                        .toString()
                        .contains("secret of orders"));
        new RouteWalk(blind, "orders")
                .call("get")
                .forEach((route, outcome) -> assertFalse(outcome.contains("secret of"), route));
        assertEquals(Set.of(""), previews(blind.post("/messages/orders/search", Map.of())));
        JsonNode message =
                blind.get(
                        "/topics/orders/message",
                        Map.of("brokerGroup", "g1", "queue", "0", "offset", "0"));
        assertEquals("", message.path("body").asText());
        assertTrue(message.path("isBodyWithheld").asBoolean());
        assertRefused(
                "message bodies",
                () -> blind.post("/messages/orders/search", Map.of("text", "secret")));

        assertEquals(List.of(), auditedReads("token:blind"));
        assertTrue(auditedReads("token:reader").containsAll(List.of("orders", "queue orders")));
    }

    @Test
    void aCopyKeepsTheProtectionOfItsOrigin() {
        String deadLetters = "/messages/%DLQ%orders/search";
        assertEquals(Set.of("", "secret of orders"), previews(reader.post(deadLetters, Map.of())));
        assertEquals(
                Set.of(), previews(reader.post(deadLetters, Map.of("text", "secret of wages"))));
        assertRefused(
                "name wages", () -> reader.post("/groups/orders/dead-letters/resend", Map.of()));
        assertRefused(
                "name wages",
                () ->
                        reader.post(
                                "/messages/%DLQ%orders/" + first("wages", "id") + "/resend",
                                Map.of()));
        assertRefused("name wages", () -> reader.post("/messages/%DLQ%wages/search", Map.of()));

        reader.put("/jms/queues/orders.moved", Map.of());
        admin.post("/jms/queues/wages/move", Map.of("target", "orders.moved"));
        assertEquals(Set.of(""), previews(reader.get("/jms/queues/orders.moved/messages")));
    }

    @Test
    void anOwnNameLeadsToNoForeignOne() {
        for (String id : List.of(first("wages", "id"), first("wages", "brokerId"))) {
            assertEquals(0, reader.get("/messages/orders/" + id).size());
            assertEquals(0, reader.get("/traces/orders", Map.of("id", id)).path("messages").size());
        }
        Map.of(
                        "/traces/orders",
                        Map.of("key", "orders"),
                        "/topics/orders/groups",
                        Map.<String, String>of())
                .forEach((path, query) -> {
                    assertTrue(admin.get(path, query).toString().contains("wages"), path);
                    assertFalse(reader.get(path, query).toString().contains("wages"), path);
                });
        assertRefused(
                "name wages",
                () -> reader.get("/groups/orders/reset", Map.of("topic", "wages", "to", "start")));
        assertRefused(
                "name wages",
                () ->
                        reader.post(
                                "/groups/orders/skip",
                                Map.of(
                                        "topic",
                                        "wages",
                                        "brokerGroup",
                                        "g1",
                                        "queue",
                                        0,
                                        "offset",
                                        0)));
        assertRefused(
                "name wages",
                () -> reader.post("/jms/queues/orders/move", Map.of("target", "wages")));
        admin.post("/settings", Map.of("JMS_LINK_ROLE", "operator"));
        assertRefused(
                "link", () -> reader.put("/jms/queues/orders", Map.of("rocketmqTopic", "wages")));
    }

    @Test
    void movingMessagesNeedsTheRightToReadThem() {
        blind.put("/jms/queues/orders.empty", Map.of());
        String move = "/jms/queues/orders.empty/move";
        assertRefused("message bodies", () -> blind.post(move, Map.of("target", "orders")));
        assertEquals(0, reader.post(move, Map.of("target", "orders")).required("messages").asInt());
    }

    @Test
    void aTeamSeesWhereItsGroupStandsInAnotherTeamsTopic() {
        assertEquals(
                List.of("wages"),
                reader.get("/groups/orders-late/heads").findValuesAsText("topic"));
    }

    @Test
    void aPurgeCountsWhatOtherTeamsLoseWithoutNamingThem() {
        String purge = "/topics/orders/purge";
        assertTrue(admin.get(purge).path("unreadBy").toString().contains("wages-late"));
        JsonNode effect = reader.get(purge);
        assertEquals(admin.get(purge).required("unread"), effect.path("unread"));
        assertFalse(effect.toString().contains("wages"), effect::toString);
    }

    @Test
    void aTeamManagesItsOwnNames() {
        blind.post("/topics", Map.of("name", "orders-eu"));
        blind.post("/groups", Map.of("name", "orders-eu"));
        String message =
                "/messages/orders-eu/"
                        + blind.post("/messages/orders-eu", Map.of("body", "hello"))
                                .path("id")
                                .asText();
        String copy = blind.post(message + "/resend", Map.of()).path("id").asText();
        assertEquals(
                List.of("hello"),
                admin.get("/messages/orders-eu/" + copy).findValuesAsText("body"));
        blind.post(
                "/groups/orders-eu/reset",
                Map.of(
                        "moves",
                        blind.get(
                                "/groups/orders-eu/reset",
                                Map.of("topic", "orders-eu", "to", "end")),
                        "acceptLoss",
                        true));
        blind.post(
                "/topics/orders-eu/purge",
                Map.of("positions", blind.get("/topics/orders-eu/purge").path("positions")));
        blind.delete("/groups/orders-eu");
        blind.delete("/topics/orders-eu");
        blind.post("/deleted/topic/undelete", Map.of("name", "orders-eu"));
        assertEquals(List.of("orders", "orders-eu"), blind.get("/topics").findValuesAsText("name"));
    }

    @Test
    void theLimitsHoldOnAnotherNodeAndFollowTheRole(@TempDir Path directory) throws Exception {
        try (Gateways cluster =
                new Gateways(directory, 2, EchoProtocol.NAME, EchoProtocol::new, Map.of())) {
            cluster.awaitInSync();
            NodeApi root = cluster.administrator();
            for (String team : TEAMS) {
                cluster.createTopic(team, 1);
            }
            root.put("/roles/team", Map.of("topics", "orders"));
            root.post(
                    "/users",
                    Map.of("name", "ann", "password", "password-of-ann", "limitedRoles", "team"));
            NodeApi ann =
                    root.withToken(
                            root.post(
                                            "/session",
                                            Map.of("name", "ann", "password", "password-of-ann"))
                                    .path("token")
                                    .asText());
            Map<String, String> there = Map.of("onNode", cluster.node(1).id().value());
            assertEquals(List.of("orders"), ann.get("/topics", there).findValuesAsText("name"));
            assertRefused("whole cluster", () -> ann.get("/status", there));
            root.put("/roles/team", Map.of("topics", "wages"));
            assertEquals(List.of("wages"), ann.get("/topics", there).findValuesAsText("name"));
        }
    }

    private static String first(String team, String field) {
        return admin.get("/messages/" + team, Map.of("key", team)).path(0).path(field).asText();
    }

    private static Set<String> previews(JsonNode page) {
        return Set.copyOf(page.findValuesAsText("preview"));
    }

    private static List<String> auditedReads(String user) {
        return admin.get("/audit", Map.of("words", "READ_BODIES " + user))
                .findValuesAsText("target");
    }
}
