package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.RocketClient;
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
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tests cluster operations in the console of a three-node cluster. The tests run in order and share
 * the cluster's state.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
@Tag("console")
final class ClusterConsoleTest {
    private static final String TOPIC = "handed-over";
    private static final int HAND_OVERS_MAX = 5;

    /** The node whose replica is removed and later added again. */
    private static final String SPARE = "n3";

    @AutoClose private Browser browser;
    @AutoClose private ConsoleCluster cluster;
    private String group;

    /** The node that is killed to test the alarms. */
    private String victim = "";

    @BeforeAll
    void start() throws IOException {
        Browser.assumeInstalled();
        cluster = ConsoleCluster.start(1);
        group = cluster.group();
        browser = Browser.open(cluster.url(), "en-US");
        ConsoleNode.setUp(browser, cluster.homes().getFirst());
    }

    @AfterEach
    void checkAuditRecords(TestInfo test) {
        AuditRecords.check(test, cluster.homes());
    }

    @Test
    @Order(1)
    @CarriesOut(view = "Overview", value = "SEE_CLUSTER")
    @CarriesOut(
            view = "Broker groups",
            value = {"SEE_BROKER_GROUPS", "HAND_OVER"})
    void handsOverUnderLoadAndUpdatesTheOverview() throws Exception {
        String chip = "#chip-" + group + "-";
        browser.go("/");
        String before = seeMaster(chip);
        browser.picture("cluster");
        AtomicBoolean stopped = new AtomicBoolean();
        ConcurrentLinkedQueue<String> sent = new ConcurrentLinkedQueue<>();
        Thread load = Thread.ofPlatform().start(() -> send(sent, stopped));
        try {
            browser.until("messages", () -> !sent.isEmpty());
            String after = before;
            for (int i = 0; i < HAND_OVERS_MAX && after.equals(before); i++) {
                browser.openTab();
                handOver();
                browser.firstTab();
                // An unplanned election may return the mastership to the previous node.
                after = seeMaster(chip);
            }
            assertNotEquals(before, after);
            browser.go("/broker-groups");
            browser.seeText("#history", "Planned handover");
            browser.picture("history");
            browser.go("/");
            browser.seeText(chip + before, "slave");
            browser.picture("cluster-handed-over");
            int seen = sent.size();
            browser.until("acknowledgements from the new master", () -> sent.size() > seen + 10);
        } finally {
            stopped.set(true);
            load.join();
        }
    }

    /** Hands over the group in the console, and retries until that succeeds. */
    private void handOver() {
        browser.until(
                "a hand-over",
                () -> {
                    browser.go("/broker-groups");
                    browser.seeText("#broker-groups", "3/3");
                    browser.clickCell("#broker-groups", group);
                    String unused = seeMaster("#state-");
                    browser.picture("broker-groups");
                    browser.click("#hand-over");
                    if (!isPreviewed("No acknowledged message is lost")) {
                        return false;
                    }
                    browser.picture("hand-over");
                    browser.click("#submit");
                    browser.until("an outcome", () -> !browser.notifications().isEmpty());
                    return browser.notifications().contains("is master of " + group + ".");
                });
        String unused = seeMaster("#state-");
    }

    /** Waits for the preview or an error, and returns whether the preview contains the text. */
    private boolean isPreviewed(String text) {
        browser.until(
                "a preview, or a problem",
                () -> browser.sees("#preview", " ") || !browser.notifications().isEmpty());
        return browser.sees("#preview", text);
    }

    /**
     * Waits until the page shows the current master, and no other node, as master. Returns that
     * node.
     */
    private String seeMaster(String badge) {
        String[] master = {""};
        browser.until(
                "the master at " + badge,
                () -> {
                    master[0] = cluster.master();
                    return ConsoleCluster.NODES.stream()
                            .allMatch(
                                    node ->
                                            browser.sees(badge + node, "master")
                                                    == node.equals(master[0]));
                });
        return master[0];
    }

    /** Sends until stopped, and continues after a failed send as an application would. */
    private void send(ConcurrentLinkedQueue<String> sent, AtomicBoolean stopped) {
        try (RocketClient client = ClientVersion.V5_5_0.connect(cluster.nodes().nameServers());
                Producer producer = client.producer("console-test")) {
            while (!stopped.get()) {
                try {
                    sent.add(producer.send(Outgoing.of(TOPIC, "x")).msgId());
                } catch (ClientFailure e) {
                    // A send can fail during the hand-over; the loop sends the next message.
                }
            }
        }
    }

    @Test
    @Order(2)
    @CarriesOut(
            view = "Nodes",
            value = {"DRAIN_NODE", "UNDRAIN_NODE"})
    void drainsAndUndrainsANode() {
        String node = cluster.master();
        String state = "#state-" + node;
        awaitDrained(node, true, "drain", "cannot be a master until");
        browser.seeText(state, "drained");
        browser.until("another master", () -> !cluster.master().equals(node));
        awaitDrained(node, false, "undrain", "eligible as a master again");
        browser.seeTextGone(state, "drained");
    }

    /** Drains or undrains the node, and retries until that succeeds. */
    private void awaitDrained(String node, boolean isWanted, String action, String preview) {
        browser.until(
                action + " " + node,
                () -> {
                    browser.go("/nodes");
                    browser.click("#state-" + node);
                    confirm(action, preview);
                    return cluster.row("id", node, "node", "list").path("drained").asBoolean()
                            == isWanted;
                });
    }

    /** Opens the action's dialog and confirms it if the preview contains the text. */
    private void confirm(String action, String preview) {
        browser.click("#" + action);
        if (isPreviewed(preview)) {
            browser.picture(action);
            browser.click("#submit");
            browser.until("an outcome", () -> !browser.notifications().isEmpty());
        }
    }

    @Test
    @Order(3)
    @CarriesOut(view = "Nodes", value = "RESTART_NODE")
    void restartsANode() {
        String node = "n2";
        long before = startedMs(node);
        browser.until(
                "a restart",
                () -> {
                    browser.go("/nodes");
                    browser.click("#state-" + node);
                    confirm("restart", node + " hands over its masters");
                    return browser.notifications().contains(node + " is restarting.");
                });
        browser.until("the restart of " + node, () -> startedMs(node) > before);
        cluster.nodes().awaitInSync(ConsoleCluster.TIMEOUT);
        browser.seeText("#state-" + node, "up");
    }

    private long startedMs(String node) {
        return cluster.row("id", node, "node", "list").path("startedMs").asLong();
    }

    @Test
    @Order(4)
    @CarriesOut(
            view = "Zones",
            value = {"SEE_NODES", "SEE_TOPICS", "CHANGE_LOCAL_FIRST"})
    void makesATopicLocalFirstAfterAPreview() {
        browser.until(
                "a topic that is local first",
                () -> {
                    browser.go("/zones");
                    browser.seeText("#zones", "10.2.0.0/16");
                    browser.clickCell("#topics", TOPIC);
                    if (browser.sees("#topics", "yes")) {
                        return true;
                    }
                    browser.click("#local-first");
                    if (!isPreviewed("Producers in west write to")) {
                        return false;
                    }
                    browser.picture("local-first");
                    browser.click("#submit");
                    return browser.isAnswered("#topics", "yes");
                });
        browser.picture("zones");
        try (Waystation client =
                Waystation.connect(ClientOptions.of(cluster.nodes().nameServers()))) {
            TopicConfig topic = Objects.requireNonNull(client.admin().topicSettings().get(TOPIC));
            assertEquals("true", topic.attributes().get(TopicConfig.LOCAL_FIRST));
        }
        new ZoneClients(browser, cluster, TOPIC)
                .seeTrafficStayIn(cluster.master().equals("n1") ? "west" : "east");
    }

    /**
     * The test's clients connect from the loopback network, which it assigns to the zone "office".
     */
    @Test
    @Order(5)
    @CarriesOut(view = "Zones", value = "CHANGE_NETWORKS")
    void changesWhichClientsAreInAZoneAfterAPreview() {
        browser.until(
                "a refusal",
                () -> {
                    openNetworks("10.3.0.0/33");
                    return isPreviewed("'office@10.3.0.0/33' has a prefix that is too long");
                });
        browser.until(
                "other networks",
                () -> {
                    openNetworks("10.2.0.0/16, 127.0.0.0/8");
                    if (!isPreviewed("Clients from 10.2.0.0/16, 127.0.0.0/8 write and read in")) {
                        return false;
                    }
                    browser.seeText("#preview", "No client belongs to west by its address");
                    browser.picture("change-networks");
                    browser.click("#submit");
                    return browser.isAnswered("#zones", "127.0.0.0/8");
                });
        browser.seeTextGone("#zones", "10.3.0.0/16");
        new ZoneClients(browser, cluster, TOPIC).seeUndeclaredClientIn("office");
    }

    private void openNetworks(String networks) {
        browser.go("/zones");
        browser.clickCell("#zones", "office");
        browser.click("#change-networks");
        browser.type("#networks-of-zone", networks);
    }

    @Test
    @Order(6)
    @CarriesOut(view = "Broker groups", value = "REMOVE_REPLICA")
    void removesAReplica() {
        awaitMember(false, "remove-replica", SPARE + " hands over if it is the master");
        browser.seeText("#broker-groups", "2/2");
        Path aside = cluster.home(SPARE).resolve("data/groups/" + group + ".removed-1");
        browser.until("the removed replica's data in quarantine", () -> Files.isDirectory(aside));
    }

    /** Adds or removes the spare node's replica, and retries until that succeeds. */
    private void awaitMember(boolean isWanted, String action, String preview) {
        browser.until(
                action + " " + SPARE,
                () -> {
                    browser.go("/broker-groups");
                    confirm(action, preview);
                    JsonNode now = cluster.row("name", group, "broker-group", "list");
                    return now.path("members").toString().contains(SPARE) == isWanted;
                });
    }

    /**
     * The only in-sync replica is on the killed first node, so the election is ordered in the spare
     * node's console.
     */
    @Test
    @Order(7)
    @CarriesOut(view = "Broker groups", value = "ELECT_UNCLEAN")
    void electsAnOutOfSyncReplicaUncleanly() throws Exception {
        new UnreplicatedMessages(cluster).produce();
        browser.moveTo(cluster.url(SPARE));
        ConsoleNode.signIn(browser);
        browser.until(
                "a master that lacks messages",
                () -> {
                    browser.go("/broker-groups");
                    confirm("elect-unclean", UnreplicatedMessages.FIRST + " cannot be reached");
                    return cluster.queryAt(SPARE, "broker-group", "list")
                            .path(0)
                            .path("master")
                            .asText()
                            .equals(UnreplicatedMessages.SECOND);
                });
        try (RocketClient client = ClientVersion.V5_5_0.connect(cluster.nodes().nameServers());
                Producer producer = client.producer("console-test")) {
            browser.until(
                    "an acknowledgement from the new master",
                    () -> ZoneClients.isSent(producer, TOPIC));
        }
    }

    /** When the first node returns, it quarantines the messages that the unclean election lost. */
    @Test
    @Order(8)
    @CarriesOut(
            view = "Quarantine",
            value = {
                "SEE_QUARANTINE",
                "EXPORT_QUARANTINE",
                "REPUBLISH_QUARANTINE",
                "REMOVE_QUARANTINE"
            })
    void republishesQuarantinedMessages() throws Exception {
        cluster.nodes().start(List.of(UnreplicatedMessages.FIRST), ConsoleCluster.TIMEOUT);
        UnreplicatedMessages unreplicated = new UnreplicatedMessages(cluster);
        cluster.await("the messages are quarantined", unreplicated::areQuarantined);
        browser.moveTo(cluster.url());
        ConsoleNode.signIn(browser);
        browser.go("/quarantine");
        browser.clickCell("#tails", UnreplicatedMessages.TOPIC);
        browser.click("#show-messages");
        browser.clickCell("#messages", "0");
        String message = browser.text("#detail").lines().findFirst().orElseThrow();
        browser.picture("quarantine");
        String exported = browser.download("#export-messages");
        assertTrue(exported.contains("\"topic\":\"" + UnreplicatedMessages.TOPIC + "\""), exported);
        assertFalse(unreplicated.stored().contains(message), "the message was not replicated");

        browser.until(message + " stored again", () -> isPublishedAgain(unreplicated, message));
        browser.clickCell("#tails", UnreplicatedMessages.TOPIC);
        browser.click("#remove-tail");
        browser.click("#confirm");
        browser.seeTextGone("#tails", UnreplicatedMessages.TOPIC);
        assertFalse(unreplicated.areQuarantined());
    }

    /** Republishes the quarantined tail, and returns whether the message is stored. */
    private boolean isPublishedAgain(UnreplicatedMessages unreplicated, String message) {
        browser.go("/quarantine");
        browser.clickCell("#tails", UnreplicatedMessages.TOPIC);
        browser.click("#republish");
        if (browser.isAnswered("#republished", "to be stored")) {
            browser.picture("republish");
            browser.click("#submit");
            browser.until(
                    "an outcome",
                    () ->
                            !browser.sees("#republished", "to be stored")
                                    || !browser.notifications().isEmpty());
        }
        browser.click("#close");
        return unreplicated.stored().contains(message);
    }

    @Test
    @Order(9)
    @CarriesOut(view = "Broker groups", value = "ADD_REPLICA")
    void addsAReplica() {
        awaitMember(true, "add-replica", SPARE + " starts with an empty replica");
        browser.seeText("#broker-groups", "3/3");
        browser.seeText("#state-" + SPARE, "slave");
        browser.picture("replica-added");
    }

    @Test
    @Order(10)
    @CarriesOut(view = "Nodes", value = "SEE_NODES")
    void showsAKilledNodeAsUnreachable() {
        victim = cluster.master().equals("n2") ? "n3" : "n2";
        browser.go("/nodes");
        browser.seeText("#state-" + victim, "up");
        browser.seeText("#nodes", "leader");
        browser.picture("nodes");
        cluster.nodes().kill(victim);
        browser.seeText("#state-" + victim, "unreachable");
    }

    /** The node that the previous test killed is still down. */
    @Test
    @Order(11)
    @CarriesOut(view = "Overview", value = "SEE_CLUSTER")
    @CarriesOut(view = "Charts", value = "SEE_CLUSTER")
    @CarriesOut(
            view = "Settings",
            value = {"SEE_SETTINGS", "CHANGE_SETTINGS", "TEST_NOTIFICATION"})
    void reportsAnUnreachableNodeByAlarmAndWebHook() throws IOException {
        browser.go("/");
        browser.seeText("#alarms", "unreachable");
        browser.picture("alarms");
        Queue<String> requests = new ConcurrentLinkedQueue<>();
        HttpServer hook =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        hook.createContext(
                "/",
                exchange -> {
                    requests.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        hook.start();
        try {
            browser.go("/settings");
            browser.type("#WEB_HOOK", "http://127.0.0.1:" + hook.getAddress().getPort() + "/");
            browser.click("#save");
            browser.seeNotification("Saved for all nodes.");
            browser.click("#test-notification");
            browser.seeNotification("Test notification sent.");
            browser.picture("settings");
            browser.until(
                    "the alarm",
                    () -> requests.stream().anyMatch(text -> text.contains("\"NODE_SILENT\"")));
        } finally {
            hook.stop(0);
        }
        browser.go("/charts");
        browser.see("#chart-LAG");
        browser.picture("cluster-charts");
    }

    /** After this test's kill, two of three nodes are down and the controller has no leader. */
    @Test
    @Order(12)
    void theLastNodeKeepsAccountsAndAuditRecordsWithoutAQuorum() throws Exception {
        Api api = new Api(cluster.url(victim.equals("n2") ? "n3" : "n2"));
        assertEquals(200, api.signIn(ConsoleNode.ADMINISTRATOR, ConsoleNode.PASSWORD));
        browser.until("the first node's audit log", () -> audit(api).contains("TEST_NOTIFICATION"));
        cluster.nodes().kill("n1");
        assertEquals(200, api.signIn(ConsoleNode.ADMINISTRATOR, ConsoleNode.PASSWORD));
        assertTrue(audit(api).contains("TEST_NOTIFICATION"));
        assertEquals(401, api.signIn(ConsoleNode.ADMINISTRATOR, "wrong password"));
    }

    private static String audit(Api api) {
        try {
            return api.get("/audit");
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
