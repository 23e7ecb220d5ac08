package io.waystation.console;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.RocketClient;
import io.waystation.system.drill.MasterRoutes;
import io.waystation.system.wire.RawConnection;
import io.waystation.wire.RequestCode;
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
import java.util.Map;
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
@Tag("console-cluster")
final class ClusterConsoleTest {
    private static final String TOPIC = "handed-over";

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
        cluster = ConsoleCluster.start(PROCESS, 1);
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
            browser.openTab();
            handOver();
            browser.firstTab();
            assertNotEquals(before, seeMaster(chip));
            browser.go("/broker-groups");
            browser.seeText("#history", "Handover by an operator");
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

    private void handOver() {
        cluster.awaitInSync();
        browser.go("/broker-groups");
        browser.seeText("#broker-groups", "3/3");

        String before = seeMaster("#state-");
        browser.picture("broker-groups");
        browser.rowAction("#broker-groups", group, "hand-over");
        confirm("hand-over", "No acknowledged message is lost", "is master of " + group + ".");
        assertNotEquals(before, seeMaster("#state-"));
    }

    /**
     * Waits until the page shows the "master" badge on the current master and on no other node, and
     * returns that node's name.
     */
    private String seeMaster(String badge) {
        String[] master = {""};
        browser.until(
                "the master at " + badge,
                () -> {
                    master[0] = cluster.master();
                    return ConsoleCluster.NODES.stream()
                            .allMatch(node ->
                                    browser.sees(badge + node, "master") == node.equals(master[0]));
                });
        return master[0];
    }

    /**
     * Sends messages until {@code stopped} is set, and collects their ids. It continues after a
     * failed send, as an application would.
     */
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
        changeNode(node, "drain", "cannot be a master until", node + " is drained.");
        assertTrue(isDrained(node));
        browser.seeText(state, "drained");
        assertNotEquals(node, cluster.master());
        changeNode(node, "undrain", "eligible as a master again", node + " is eligible");
        assertFalse(isDrained(node));
        browser.seeTextGone(state, "drained");
    }

    private boolean isDrained(String node) {
        return cluster.row("id", node, "node", "list").path("drained").asBoolean();
    }

    private void changeNode(String node, String action, String preview, String result) {
        cluster.awaitInSync();
        browser.go("/nodes");
        browser.rowAction("#nodes", node, action);
        confirm(action, preview, result);
    }

    private void changeGroup(String action, String preview, String result) {
        browser.go("/broker-groups");
        browser.rowAction("#broker-groups", group, action);
        confirm(action, preview, result);
    }

    /** Checks the preview in an action's dialog, submits it once and checks the notification. */
    private void confirm(String action, String preview, String result) {

        browser.seeText("#preview", preview);
        assertEquals(
                action.matches("elect-unclean|remove-replica|restart"),
                String.valueOf(browser.see("#submit").getDomAttribute("theme")).contains("error"),
                action);
        browser.picture(action);
        browser.click("#submit");
        browser.until("the result of " + action, () -> !browser.notifications().isEmpty());
        String notifications = browser.notifications();
        assertTrue(ShownText.contains(notifications, result), notifications);
    }

    /**
     * Submits a dialog and waits until an element shows the text. The dialog shows no success
     * notification, so any notification ends the wait early.
     */
    private void submitAndSee(String css, String text) {
        browser.click("#submit");
        browser.until(
                text + " in " + css,
                () -> browser.sees(css, text) || !browser.notifications().isEmpty());
        assertTrue(browser.sees(css, text), browser::notifications);
    }

    @Test
    @Order(3)
    @CarriesOut(view = "Nodes", value = "RESTART_NODE")
    void restartsANode() {
        String node = "n2";
        long before = startedMs(node);
        changeNode(node, "restart", node + " hands over its masters", node + " is restarting.");
        browser.until("the restart of " + node, () -> startedMs(node) > before);
        cluster.nodes().awaitInSync(ConsoleCluster.TIMEOUT);
        browser.seeText("#state-" + node, "up");
    }

    @Test
    @Order(3)
    void showsAndEndsTheWaitForClients() {
        String node = "n2";
        cluster.awaitInSync();
        if (!cluster.nodes().status().master(group).orElseThrow().node().equals(node)) {
            cluster.nodes().handOver(group, node, ConsoleCluster.TIMEOUT);
        }
        MasterRoutes.await(cluster.nodes().nameServers(), 1);
        long before = startedMs(node);
        try (RawConnection client =
                RawConnection.open(cluster.nodes().status().master(group).orElseThrow().broker())) {
            client.call(RequestCode.GET_BROKER_CONFIG, Map.of(), "");
            changeNode(node, "restart", "for up to 35 s", node + " is restarting.");
            browser.seeText("#state-" + node, "stops in");
            browser.rowAction("#nodes", node, "restart");
            browser.click("#now");
            browser.picture("restart-wait");
            browser.click("#submit");
            browser.until("the restart of " + node, () -> startedMs(node) > before);
        }
        cluster.nodes().awaitInSync(ConsoleCluster.TIMEOUT);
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
        cluster.awaitInSync();
        browser.go("/zones");
        browser.seeText("#zones", "10.2.0.0/16");
        browser.rowAction("#topics", TOPIC, "local-first");
        browser.seeText("#preview", "Producers in west write to");
        browser.picture("local-first");
        submitAndSee("#topics", "yes");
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
     * Assigns the loopback network to the zone "office". The test's clients connect from that
     * network, so they must then count as clients in that zone.
     */
    @Test
    @Order(5)
    @CarriesOut(view = "Zones", value = "CHANGE_NETWORKS")
    void changesWhichClientsAreInAZoneAfterAPreview() {
        cluster.awaitInSync();
        openNetworks("10.3.0.0/33");
        browser.seeText("#preview", "'office@10.3.0.0/33' has a prefix that is too long");
        openNetworks("10.2.0.0/16, 127.0.0.0/8");
        browser.seeText("#preview", "Clients from 10.2.0.0/16, 127.0.0.0/8 write and read in");
        browser.seeText("#preview", "No client belongs to west by its address");
        browser.picture("change-networks");
        submitAndSee("#zones", "127.0.0.0/8");
        browser.seeTextGone("#zones", "10.3.0.0/16");
        new ZoneClients(browser, cluster, TOPIC).seeUndeclaredClientIn("office");
    }

    private void openNetworks(String networks) {
        browser.go("/zones");
        browser.rowAction("#zones", "office", "change-networks");
        browser.type("#networks-of-zone", networks);
    }

    @Test
    @Order(6)
    @CarriesOut(view = "Broker groups", value = "REMOVE_REPLICA")
    void removesAReplica() {
        cluster.awaitInSync();
        changeGroup(
                "remove-replica", SPARE + " hands over if it is the master", "Removed the replica");
        assertFalse(isSpareAMember());
        browser.seeText("#broker-groups", "2/2");
        Path aside = cluster.home(SPARE).resolve("data/groups/" + group + ".removed-1");
        browser.until("the removed replica's data in quarantine", () -> Files.isDirectory(aside));
    }

    private boolean isSpareAMember() {
        return cluster.row("name", group, "broker-group", "list")
                .path("members")
                .toString()
                .contains(SPARE);
    }

    /**
     * Forces an unclean election after the first node, which has the only in-sync replica, is
     * killed. The test uses the console of {@link #SPARE}, because the first node's console is
     * down.
     */
    @Test
    @Order(7)
    @CarriesOut(view = "Broker groups", value = "ELECT_UNCLEAN")
    void electsAnOutOfSyncReplicaUncleanly() throws Exception {
        new UnreplicatedMessages(cluster).produce();
        cluster.await(
                "the preview offers an unclean election",
                () ->
                        cluster.queryAt(SPARE, "broker-group", "elect-unclean", group, "--dry-run")
                                .at("/0/to")
                                .asText()
                                .equals(UnreplicatedMessages.SECOND));
        browser.moveTo(cluster.url(SPARE));
        ConsoleNode.signIn(browser);
        changeGroup(
                "elect-unclean",
                UnreplicatedMessages.FIRST + " cannot be reached",
                UnreplicatedMessages.SECOND + " is master of " + group + ".");
        assertEquals(
                UnreplicatedMessages.SECOND,
                cluster.queryAt(SPARE, "broker-group", "list").at("/0/master").asText());
        try (RocketClient client = ClientVersion.V5_5_0.connect(cluster.nodes().nameServers());
                Producer producer = client.producer("console-test")) {
            browser.until("an acknowledgement from the new master", () -> isSent(producer));
        }
    }

    /**
     * Tries to send one message and returns whether that succeeded. Sends fail until the client has
     * a route to the new master.
     */
    private static boolean isSent(Producer producer) {
        try {
            return !producer.send(Outgoing.of(TOPIC, "x")).msgId().isEmpty();
        } catch (ClientFailure e) {
            return false;
        }
    }

    /**
     * Restarts the first node and waits until it has quarantined the messages that were lost in the
     * unclean election. The test then republishes them through the console.
     */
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
        cluster.awaitStable();
        browser.moveTo(cluster.url());
        ConsoleNode.signIn(browser);
        browser.go("/quarantine");
        browser.rowAction("#tails", UnreplicatedMessages.TOPIC, "show-messages");
        browser.clickCell("#messages", "0");
        String message = browser.text("#detail").lines().findFirst().orElseThrow();
        browser.picture("quarantine");
        String exported = browser.download("#export-messages");
        assertTrue(exported.contains("\"topic\":\"" + UnreplicatedMessages.TOPIC + "\""), exported);
        assertFalse(unreplicated.stored().contains(message), "the message was not replicated");

        republish();
        cluster.await(message + " is stored again", () -> unreplicated.stored().contains(message));
        browser.rowAction("#tails", UnreplicatedMessages.TOPIC, "remove-tail");
        browser.click("#confirm");
        browser.seeTextGone("#tails", UnreplicatedMessages.TOPIC);
        assertFalse(unreplicated.areQuarantined());
    }

    private void republish() {
        browser.go("/quarantine");
        browser.rowAction("#tails", UnreplicatedMessages.TOPIC, "republish");
        browser.seeText("#republished", "to be stored");
        browser.picture("republish");
        browser.click("#submit");
        browser.until(
                "the result of republishing",
                () ->
                        !browser.sees("#republished", "to be stored")
                                || !browser.notifications().isEmpty());
        assertEquals("", browser.notifications());
        browser.click("#close");
    }

    @Test
    @Order(9)
    @CarriesOut(view = "Broker groups", value = "ADD_REPLICA")
    void addsAReplica() {
        cluster.awaitStable();
        changeGroup("add-replica", SPARE + " starts with an empty replica", "Added a replica");
        assertTrue(isSpareAMember());
        browser.seeText("#broker-groups", "3/3");
        browser.seeText("#state-" + SPARE, "slave");
        browser.picture("replica-added");
        assertEquals(
                false,
                browser.script(
                        "return !!document.querySelector('[data-action=add-replica],"
                                + " [data-action=elect-unclean]')"));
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

    /**
     * Checks the alarm and the webhook notification for an unreachable node. Relies on the previous
     * test, which killed a node and left it down.
     */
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
        IncidentPages.visit(
                cluster.url("n1"),
                "node-lost",
                "Node " + victim + " is unreachable",
                "节点 " + victim);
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

    /**
     * Kills a second node, so that the controller loses its quorum. The remaining node must still
     * accept sign-ins and serve the audit log.
     */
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
        IncidentPages.visit(
                cluster.url(victim.equals("n2") ? "n3" : "n2"),
                "quorum-lost",
                "The controller has no leader",
                "控制器没有 Leader");
    }

    private static String audit(Api api) {
        try {
            return api.get("/audit");
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
