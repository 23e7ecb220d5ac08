package io.waystation.simulation.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** The rules of retention as an operator meets them, on two whole nodes. */
@Tag("full")
@Tag("simulation")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RetentionCommandsTest {
    private EmbeddedCluster cluster;
    private NodeApi admin;
    private Waystation client;
    private Producer producer;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.JOINED, 2, Map.of());
        cluster.detectFailuresSlowly();
        admin = cluster.admin();
        client = Waystation.connect(ClientOptions.of(cluster.nameServer()));
        producer = client.producer(ProducerOptions.group("P"));
        awaitRoute("g1");
        awaitRoute("fresh");
    }

    @AfterAll
    void stop() throws IOException {
        client.close();
        cluster.close();
    }

    @Test
    void anOfflineReaderHasAnOffsetInABrokerGroupThatIsAddedOnAnotherNode() throws Exception {
        cluster.handOverTo(cluster.ids().getFirst());
        cluster.send("first");
        Puller offline = client.puller("offline");
        offline.commit(new MessageQueue("orders", "g1", 0), 1);

        admin.post("/broker-groups/g2/create", Map.of("members", List.of(cluster.ids().getLast())));
        awaitRoute("g2");
        admin.post("/broker-groups/g2/spread-topics", Map.of());

        MessageQueue added = new MessageQueue("orders", "g2", 0);
        cluster.await(
                "the offset",
                () ->
                        admin.get("/groups/offline/lag")
                                .findValuesAsText("brokerGroup")
                                .contains("g2"));
        assertEquals(OptionalLong.of(0), offline.committed(added));
    }

    @Test
    void aSizeLimitKeepsTheAgeAndThePreviewShowsBoth() throws Exception {
        create("payments");
        run("retention set pay* --age 30d");

        JsonNode preview =
                admin.post(
                        "/topic-policies",
                        Map.of(
                                "pattern",
                                "payments",
                                "limits",
                                Map.of("size", "100GB"),
                                "preview",
                                true));

        assertEquals(List.of("age=30d size=unlimited"), preview.findValuesAsText("before"));
        assertEquals(List.of("age=30d size=100GiB"), preview.findValuesAsText("after"));
        assertTrue(
                assertThrows(NodeApi.Refused.class, () -> run("retention set payments --age 6M"))
                        .getMessage()
                        .contains("minutes or months"));
    }

    @Test
    void theLimitsOfATopicNameTheirPolicies() throws Exception {
        create("jobs-eu");
        run("retention set jobs* --until-consumed 3d");
        run("retention set jobs-eu --quota 1GB");

        String limits = run("retention limits jobs-eu").replaceAll(" +", " ");

        assertTrue(limits.contains("untilConsumed 3d jobs* fresh+g1"), limits);
        assertTrue(limits.contains("quota 1GiB jobs-eu fresh+g1"), limits);
        assertThrows(NodeApi.Refused.class, () -> run("retention limits absent"));
    }

    @Test
    void reportsNameABrokerGroupThatIsDown(@TempDir Path directory) throws Exception {
        try (EmbeddedCluster own =
                new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of())) {
            own.detectFailuresSlowly();
            own.handOverTo(own.ids().getFirst());
            own.send("first");
            own.admin()
                    .post(
                            "/broker-groups/lonely/create",
                            Map.of("members", List.of(own.ids().getLast())));
            own.await(
                    "the new group",
                    () ->
                            own.admin()
                                    .get("/broker-groups")
                                    .findValuesAsText("name")
                                    .contains("lonely"));
            own.nodes.getLast().kill();

            for (String report : List.of("limits", "removals")) {
                String command = "retention " + report + " orders";
                String text = run(own, command);
                JsonNode json = new ObjectMapper().readTree(run(own, command + " --json"));

                assertTrue(text.lines().toList().getLast().contains("lonely"), text);
                assertTrue(json.at("/0/problems/0").asText().contains("lonely"), json::toString);
                assertTrue(json.at("/0/" + report).isArray(), json::toString);
            }
        }
    }

    @Test
    void thePoliciesOfAFileAreJudgedTogether() throws Exception {
        create("bulk-payments");
        for (int i = 0; i < 20; i++) {
            producer.send(Message.of("bulk-payments", "x".repeat(10_000)));
        }
        String small = "- {pattern: 'bulk*', size: 1KB}\n";
        String large = "- {pattern: 'bulk-pay*', size: 1GB}\n";

        assertThrows(NodeApi.Refused.class, () -> apply("topicPolicies:\n" + small));
        assertEquals(2, apply("topicPolicies:\n" + small + large).size());

        assertEquals(20, client.admin().topicCount("bulk-payments").messages());
    }

    @Test
    void scheduledMessagesAndPurgesLeaveARecord() throws Exception {
        create("reminders");
        long dueMs = System.currentTimeMillis() + Duration.ofDays(300).toMillis();
        for (int i = 0; i < 25; i++) {
            producer.send(Message.of("reminders", "later").withDeliveryTime(dueMs));
            producer.send(Message.of("reminders", "now"));
        }
        cluster.await(
                "the count",
                () -> admin.get("/topics/reminders/scheduled").path("messages").asInt() == 25);
        assertTrue(run("retention scheduled reminders").contains("BROKERGROUP"));

        run("retention discard-scheduled reminders --yes");
        run("retention purge reminders --yes");

        assertEquals(0, admin.get("/topics/reminders/scheduled").path("messages").asInt());
        JsonNode report = admin.get("/topics/reminders/removals");
        for (String cause : List.of("DISCARDED", "OPERATOR")) {
            assertEquals(
                    25,
                    report.path("removals")
                            .valueStream()
                            .filter(each ->
                                    each.path("cause").asText().equals(cause)
                                            && each.path("origin").asText().equals("admin"))
                            .mapToInt(each -> each.path("unread").asInt())
                            .sum(),
                    report::toString);
        }
        assertTrue(run("retention removals reminders").contains("DISCARDED"));

        String token =
                admin.post("/tokens", Map.of("name", "test", "role", "viewer"))
                        .path("token")
                        .asText();
        assertEquals(
                Set.of(""),
                Set.copyOf(
                        admin.withToken(token)
                                .get("/topics/reminders/removals")
                                .findValuesAsText("origin")));
    }

    private void create(String topic) throws Exception {
        run("topic create " + topic);
        cluster.await(
                "the route", () -> admin.get("/topics").findValuesAsText("name").contains(topic));
    }

    private void awaitRoute(String group) throws Exception {
        cluster.await(
                "the route of " + group,
                () ->
                        client.admin().cluster().brokers().values().stream()
                                .anyMatch(each ->
                                        each.brokerName().equals(group)
                                                && each.addresses().containsKey(0L)));
    }

    private JsonNode apply(String file) {
        return admin.upload("/definitions", file.getBytes(StandardCharsets.UTF_8));
    }

    private String run(String command) throws IOException {
        return run(cluster, command);
    }

    private static String run(EmbeddedCluster cluster, String command) throws IOException {
        try (ApiPort port = new ApiPort(cluster.nodes.getFirst())) {
            port.signInAsAdministrator();
            return cluster.nodes.getFirst().execute(command.split(" "));
        }
    }
}
