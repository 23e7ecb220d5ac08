package io.waystation.console;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.system.drill.AcknowledgedMessages;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;

/** Tests every change of the topology on three nodes under load. */
@Tag("full")
@Tag("console-cluster")
final class TopologyConsoleTest {
    @Test
    @CarriesOut(
            view = "Broker groups",
            value = {
                "CREATE_BROKER_GROUP",
                "SPREAD_TOPICS",
                "MOVE_GROUP_PORT",
                "DELETE_BROKER_GROUP",
                "RESUME_BROKER_GROUP"
            })
    @CarriesOut(
            view = "Nodes",
            value = {"CHANGE_NODE", "DECOMMISSION_NODE", "CANCEL_DECOMMISSION"})
    void changesGroupsAndNodes(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        try (TestCluster nodes = new TestCluster(PROCESS, 1, "sync", Map.of())) {
            startWithOneConsole(nodes);
            nodes.run("n1", "topic", "create", "orders");
            String nameServers = nodes.cluster().nameServers();
            try (Browser browser = Browser.open(consoleUrl(nodes.home("n1")), "en-US");
                    AcknowledgedMessages messages =
                            new AcknowledgedMessages(nameServers, "orders")) {
                ConsoleNode.setUp(browser, nodes.home("n1"));
                TopologyPage page = new TopologyPage(browser);
                changeGroups(page, messages);
                changeNodes(page, nodes);
                messages.awaitMoreIn("g1");
                messages.awaitMoreIn("g2");
                assertEquals(Set.of(), messages.missing(nameServers));

                page.onGroup("g2", "delete-broker-group");
                browser.click("#force label");
                page.submit("Topic orders loses", "Broker group deleted");
                browser.seeTextGone("#broker-groups", "g2");
                AuditRecords.check(test, List.of(nodes.home("n1")));
            }
        }
    }

    @Test
    @CarriesOut(view = "Nodes", value = "REPLACE_NODE")
    void confirmsWeakerSettingsAndReplacesANode(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        try (TestCluster nodes = new TestCluster(PROCESS, 1, "sync", Map.of())) {
            startWithOneConsole(nodes);
            try (Browser browser = Browser.open(consoleUrl(nodes.home("n1")), "en-US")) {
                ConsoleNode.setUp(browser, nodes.home("n1"));
                TopologyPage page = new TopologyPage(browser);
                nodes.cluster().kill("n3");
                addSettings(nodes, "n3", "console.insecure = true\n");
                nodes.cluster().restart("n3", TestCluster.LIMIT);
                page.onNode("n3", "confirm-settings");
                page.submit("replaces console.insecure=false", "Confirmed");
                replace(page, nodes);
                AuditRecords.check(test, List.of(nodes.home("n1")));
            }
        }
    }

    private static void replace(TopologyPage page, TestCluster nodes) throws Exception {
        Browser browser = page.browser();
        nodes.cluster().kill("n3");
        try (ConsoleNode fresh = ConsoleNode.startReachable()) {
            awaitInSync(nodes, 2);
            page.onNode("n3", "replace-node");
            browser.seeText("#preview", "It copies g1 from the master");
            browser.picture("replace-node");
            browser.click("#submit");
            browser.click("#copy-join-token");
            browser.seeText("#copy-join-token", "Copied");
            browser.picture("replace-node-token");

            browser.moveTo(fresh.url());
            browser.go("/");
            browser.click("#join-cluster");
            browser.paste("#join-token");
            browser.type("#code", fresh.setupCode());
            browser.click("#next");
            browser.seeText("#node-name", "replaces the lost node");
            browser.click("#join");
            browser.seeText("#outcome", "This node has joined the cluster");

            awaitInSync(nodes, 3);
            nodes.await(
                    "the new name server",
                    () ->
                            nodes.query("n1", "cluster", "topology")
                                    .path("nameServers")
                                    .toString()
                                    .contains(fresh.nameServer()));
        }
    }

    private static void startWithOneConsole(TestCluster nodes) throws IOException {
        for (String node : List.of("n2", "n3")) {
            addSettings(nodes, node, "node.roles = nameserver,broker\napi.port = 0\n");
        }
        nodes.start();
    }

    private static void addSettings(TestCluster nodes, String node, String lines)
            throws IOException {
        Files.writeString(
                nodes.home(node).resolve("etc/waystation.properties"),
                lines,
                StandardOpenOption.APPEND);
    }

    private static void changeGroups(TopologyPage page, AcknowledgedMessages messages) {
        page.createGroup("g2", "raft");
        messages.awaitMoreIn("g2");
        page.onGroup("g2", "delete-broker-group");
        page.submit("must be consumed first", "is draining");
        page.browser().click("#cancel");
        page.browser().seeText("#broker-groups", "Draining");
        page.browser().picture("topology");
        page.onGroup("g2", "resume-broker-group");
        page.browser().seeTextGone("#broker-groups", "Draining");
        page.onGroup("g1", "move-port");
        page.submit("reopen one after another", "moving to the new port");
    }

    private static void changeNodes(TopologyPage page, TestCluster nodes) throws Exception {
        Browser browser = page.browser();
        page.onNode("n2", "change-node");
        browser.type("#zone", "east");
        page.submit("Set node.zone to east", "is restarting");
        browser.seeText("#nodes", "east");
        awaitInSync(nodes, 3);

        // While n3 is down, the decommissioning of n2 cannot complete, because it would leave only
        // one in-sync replica. The test can therefore cancel it.
        nodes.cluster().kill("n3");
        awaitInSync(nodes, 2);
        page.onNode("n2", "decommission");
        page.submit("Remove node n2", "Decommissioning started");
        browser.seeText("#nodes", "leaving");
        page.onNode("n2", "cancel-decommission");
        browser.seeTextGone("#nodes", "leaving");
        assertFalse(
                nodes.query("n1", "voter", "list").findValuesAsText("wanted").contains("false"));

        page.onNode("n3", "decommission");
        page.submit("Remove node n3", "Decommissioning started");
        browser.seeTextGone("#nodes", "n3");
        nodes.await("n3 is forgotten", () -> nodes.query("n2", "node", "list").size() == 2);
    }

    static void awaitInSync(TestCluster nodes, int replicas) throws Exception {
        nodes.await(
                replicas + " in sync",
                () ->
                        nodes.query("n1", "broker-group", "list")
                                .valueStream()
                                .allMatch(group ->
                                        group.path("inSync").size() == replicas
                                                && !group.path("master").asText().isEmpty()));
    }

    static String consoleUrl(Path home) throws IOException {
        Properties settings = new Properties();
        settings.load(
                new StringReader(Files.readString(home.resolve("etc/waystation.properties"))));
        return "http://127.0.0.1:" + settings.getProperty("console.port");
    }
}
