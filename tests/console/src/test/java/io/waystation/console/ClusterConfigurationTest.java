package io.waystation.console;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.Consumer;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Puller;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tests cluster-wide changes with two broker groups: configuration, voters, and the placement of
 * masters and topics. The tests run in order and share the cluster's state.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
@Tag("console-cluster")
final class ClusterConfigurationTest {

    private static final String MIN_IN_SYNC = "group.g1.minInSync";
    private static final String TOPIC = "Spread";
    private static final Set<String> BOTH = Set.of("g1", "g2");
    private static final int COUNT = 40;
    private static final int SEND_TIMEOUT_MS = 60_000;

    @AutoClose private Browser browser;
    @AutoClose private ConsoleCluster cluster;

    @BeforeAll
    void start() throws IOException {
        Browser.assumeInstalled();
        cluster = ConsoleCluster.start(PROCESS, 2);
        browser = Browser.open(cluster.url(), "en-US");
        ConsoleNode.setUp(browser, cluster.homes().getFirst());
    }

    @AfterEach
    void checkAuditRecords(TestInfo test) {
        AuditRecords.check(test, cluster.homes());
    }

    @Test
    @Order(1)
    @CarriesOut(
            view = "Configuration history",
            value = {"SEE_CONFIGURATION", "CHANGE_CONFIGURATION"})
    void rollsTheConfigurationBackAfterAPreview() throws Exception {
        configure(MIN_IN_SYNC + "=3", 1);
        configure(MIN_IN_SYNC + "=2", 2);
        browser.go("/configuration/history");
        browser.seeAfter("#refresh", "#history", MIN_IN_SYNC + " 3 -> 2");
        browser.clickCell("#history", "2");
        browser.seeText("#difference", MIN_IN_SYNC);
        browser.picture("configuration");
        browser.rowAction("#history", "1", "roll-back");
        browser.seeText("#preview", MIN_IN_SYNC);
        browser.picture("configuration-roll-back");
        browser.click("#submit");
        browser.seeText("#history", MIN_IN_SYNC + " 2 -> 3");
        browser.until("every replica has applied revision 3", this::isRevision3Applied);
    }

    private boolean isRevision3Applied() {
        JsonNode now = cluster.query("config", "show");
        return now.path("revision").asLong() == 3
                && now.path("entries")
                        .path(0)
                        .path("actual")
                        .toString()
                        .equals("{\"n1\":\"3\",\"n2\":\"3\",\"n3\":\"3\"}");
    }

    @Test
    @Order(2)
    @CarriesOut(
            view = "Group settings",
            value = {"SEE_CONFIGURATION", "CHANGE_CONFIGURATION"})
    void changesTheConfigurationAfterAPreview() {
        browser.go("/configuration/groups?group=g1");
        browser.rowAction("#settings", "minInSync", "change");
        browser.type("#setting-minInSync", "");
        browser.click("#submit");
        browser.seeText("#preview", "Minimum in-sync replicas");
        browser.picture("configuration-change");
        browser.click("#submit");
        browser.seeGone("#submit");
        browser.openPage("configuration/history");
        browser.seeText("#history", MIN_IN_SYNC + " 3 -> (unset)");
        JsonNode now = cluster.query("config", "show");
        assertEquals(4, now.path("revision").asLong());
        JsonNode entry = now.path("entries").path(0);
        assertEquals(MIN_IN_SYNC, entry.path("key").asText());
        assertEquals("", entry.path("desired").asText());
    }

    private void configure(String change, long revision) {
        run("config", "set", change);
        assertEquals(revision, cluster.query("config", "show").path("revision").asLong());
    }

    private void run(String... command) {
        Outcome outcome = cluster.execute(command);
        assertEquals(0, outcome.code(), outcome::toString);
    }

    @Test
    @Order(3)
    @CarriesOut(
            view = "Nodes",
            value = {"REMOVE_VOTER", "ADD_VOTER"})
    void removesAndAddsAVoter() {
        changeVoter(false, "remove-voter", "The voters will be n1, n2.");
        changeVoter(true, "add-voter", "The voters will be n1, n2, n3.");
    }

    private void changeVoter(boolean isVoter, String action, String preview) {
        browser.go("/nodes");
        browser.click("#" + action);
        browser.click("#voters vaadin-checkbox:last-of-type");
        browser.seeText("#preview", preview);
        browser.picture(action);
        browser.click("#submit");
        browser.until("an outcome", () -> !browser.notifications().isEmpty());
        browser.until(
                action + ", after: " + browser.notifications(),
                () -> cluster.row("id", "n3", "node", "list").path("voter").asBoolean() == isVoter);
    }

    @Test
    @Order(4)
    @CarriesOut(view = "Nodes", value = "HAND_OVER")
    void balancesMastersOnRequest() throws Exception {
        assertBalances(() -> run("node", "balance"));
        assertBalances(this::balanceInTheConsole);
    }

    @Test
    @Order(5)
    void balancesMastersAutomaticallyAfterAQuietPeriod() throws Exception {
        assertBalances(() -> setBalanceDelay("1"));
        setBalanceDelay("300");
    }

    private void setBalanceDelay(String seconds) {
        browser.go("/settings");
        browser.type("#SPREAD_SECONDS", seconds);
        browser.click("#save");
        browser.seeNotification("Saved for all nodes.");
    }

    /**
     * Moves the masters of both groups to one node, runs the action, and asserts that it rebalances
     * them with exactly one hand-over.
     */
    private void assertBalances(Runnable action) throws Exception {
        awaitElectable();
        String master = cluster.master();
        if (masters().size() > 1) {
            run("broker-group", "hand-over", "g2", master);
            awaitElectable();
        }
        assertEquals(1, preview().size());
        List<String> before = elections();

        action.run();

        cluster.await(
                "the hand-over is recorded",
                () -> electionsAfter(before).stream().anyMatch(it -> !it.endsWith("HANDED_OVER")));
        List<String> added = electionsAfter(before);
        assertEquals(1, added.size(), added::toString);
        assertTrue(added.getFirst().endsWith("BALANCED"), added::toString);
        awaitElectable();
        assertEquals(2, masters().size());
        assertEquals(0, preview().size());
    }

    /**
     * Waits until all replicas are in sync and can be elected. After a hand-over, they need a
     * moment to start replicating from the new master.
     */
    private void awaitElectable() throws Exception {
        cluster.nodes().awaitInSync(ConsoleCluster.TIMEOUT);
        cluster.await(
                "all six replicas are electable",
                () ->
                        cluster.query("broker-group", "list").findParents("electable").stream()
                                        .filter(it -> it.path("electable").asBoolean())
                                        .filter(it -> !it.path("state").asText().equals("SILENT"))
                                        .count()
                                == 6);
    }

    /** Returns the broker group, term and cause of each master election so far. */
    private List<String> elections() {
        List<String> all = new ArrayList<>();
        for (String group : BOTH) {
            for (JsonNode election : cluster.query("broker-group", "history", group)) {
                all.add(
                        group
                                + " "
                                + election.required("term")
                                + " "
                                + election.required("cause").asText());
            }
        }
        return all;
    }

    private List<String> electionsAfter(List<String> before) {
        return elections().stream().filter(it -> !before.contains(it)).toList();
    }

    private void balanceInTheConsole() {
        browser.go("/nodes");
        browser.click("#balance");
        browser.seeText("#preview", "hands over");
        browser.picture("balance");
        browser.click("#submit");
        browser.until("an outcome", () -> !browser.notifications().isEmpty());
    }

    private JsonNode preview() {
        return cluster.query("node", "balance", "--dry-run");
    }

    private Set<String> masters() {
        Set<String> masters =
                new HashSet<>(cluster.query("broker-group", "list").findValuesAsText("master"));
        masters.remove("");
        return masters;
    }

    @Test
    @Order(6)
    void removesAConsumedTopicFromAGroupAndAddsItAgain() throws Exception {
        Set<String> received = ConcurrentHashMap.newKeySet();
        try (Waystation client =
                        Waystation.connect(ClientOptions.of(cluster.nodes().nameServers()));
                Producer producer =
                        client.producer(ProducerOptions.group("P").timeoutMs(SEND_TIMEOUT_MS))) {
            producer.send(Message.of(TOPIC, "first"));
            cluster.await(
                    "the first send's topic is in both groups",
                    () -> groupsWithTopic().equals(BOTH));
            cluster.await("both are written to", () -> send(producer, "before ").equals(BOTH));
            Outcome early = cluster.execute("topic", "spread", TOPIC, "--groups", "g1");
            assertEquals(1, early.code(), early::toString);
            assertTrue(early.out().contains("no consumer group has asked for"), early::toString);
            assertEquals(Set.of("g1"), send(producer, "between "));
            ConsumerOptions options =
                    ConsumerOptions.group("C").subscribe(TOPIC).startFrom(StartFrom.earliest());
            try (Consumer consumer =
                    client.consumer(options, message -> received.add(message.text()))) {
                cluster.await(
                        "the topic is consumed in g2",
                        () ->
                                cluster.execute(
                                                        "topic",
                                                        "spread",
                                                        TOPIC,
                                                        "--groups",
                                                        "g1",
                                                        "--dry-run")
                                                .code()
                                        == 0);
                run("topic", "spread", TOPIC, "--groups", "g1");
                assertEquals(Set.of("g1"), groupsWithTopic());
                assertEquals(Set.of("g1"), send(producer, "behind "));
                Outcome tooSoon = cluster.execute("topic", "spread", "--all");
                assertTrue(tooSoon.err().contains("has just been deleted"), tooSoon::toString);
                cluster.await(
                        "its consumers have forgotten g2",
                        () ->
                                cluster.execute(
                                                        "topic",
                                                        "spread",
                                                        TOPIC,
                                                        "--groups",
                                                        "g1,g2",
                                                        "--dry-run")
                                                .code()
                                        == 0);
                Outcome back = cluster.execute("topic", "spread", "--all");
                assertEquals(0, back.code(), back::toString);
                cluster.await(
                        "it is written everywhere again",
                        () -> send(producer, "again ").equals(BOTH));
                int least = 1 + 4 * COUNT;
                cluster.await("all is received", () -> received.size() >= least);
            }
        }
    }

    @Test
    @Order(7)
    void spreadingATopicCopiesItsConsumerGroupSettings() throws Exception {
        try (Waystation client =
                Waystation.connect(ClientOptions.of(cluster.nodes().nameServers()))) {
            Admin admin = client.admin();
            admin.topicsOf("g1").put(new TopicConfig("Brought", 1, 1, 6, false));
            admin.topicsOf("g1").put(new SubscriptionGroupConfig("Patient", 3));
            Puller puller = client.puller("Patient");
            puller.commit(new MessageQueue("Brought", "g1", 0), 0);
            run("topic", "spread", "Brought");
            assertEquals(
                    3, admin.topicsOf("g2").consumerGroup("Patient").orElseThrow().retryMaxTimes());
            browser.go("/topics/details?name=Brought");
            browser.click("#choose-groups");
            browser.see("#topic-groups vaadin-checkbox[checked]");
        }
    }

    @Test
    @Order(8)
    void changesTheFailureDetectionTimeForAllGroups() {
        String key = "cluster.failureDetectionMs";
        browser.go("/configuration/groups?group=g1");
        browser.rowAction("#settings", key, "change");
        browser.type("#setting-cluster-failureDetectionMs", "3s");
        browser.picture("failure-detection");
        browser.click("#submit");
        browser.seeText("#preview", "3 s");
        browser.picture("failure-detection-preview");
        browser.click("#submit");
        browser.until(
                "the value in force on all nodes",
                () ->
                        cluster.query("config", "effective").findParents("key").stream()
                                .filter(row -> row.path("key").asText().equals(key))
                                .map(row -> row.path("value").asText())
                                .toList()
                                .equals(List.of("3000")));
    }

    /** Sends a series of messages and returns the broker groups that stored them. */
    private static Set<String> send(Producer producer, String text) {
        Set<String> groups = new HashSet<>();
        for (int i = 0; i < COUNT; i++) {
            groups.add(producer.send(Message.of(TOPIC, text + i)).queue().brokerName());
        }
        return groups;
    }

    /** Returns the broker groups that have the topic. */
    private Set<String> groupsWithTopic() {
        Set<String> groups = new HashSet<>();
        for (JsonNode queue : cluster.query("topic", "show", TOPIC)) {
            groups.add(queue.path("queue").asText().split("/", -1)[0]);
        }
        return groups;
    }
}
