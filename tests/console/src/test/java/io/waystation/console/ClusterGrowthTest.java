package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.apiclient.LocalTrust;
import io.waystation.client.ClientOptions;
import io.waystation.system.drill.AcknowledgedMessages;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.wire.Credentials;
import io.waystation.wire.net.TlsOptions;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tests the growth of a cluster in a browser, under load and without editing any file. Three nodes
 * with default settings become a cluster with three zones and three broker groups. A fourth node
 * then replaces the first, and all nodes are restarted. TLS and access control are enabled, as the
 * setup wizard proposes. The test takes the screenshots of {@code docs/start/first-cluster.md}.
 */
@Tag("full")
@Tag("console-cluster")
final class ClusterGrowthTest {
    private static final List<String> GROUPS = List.of("broker-a", "g2", "g3");
    private static final List<String> REMAINING = List.of("n2", "n3", "n4");

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    @CarriesOut(
            view = "Add node",
            value = {"INVITE_NODE", "REPAIR_CLUSTER"})
    void growsAndReplacesItsFirstNodeWithoutLoss() throws Exception {
        NamedHosts.runInOwnNetwork(ClusterGrowthTest.class);
    }

    /**
     * Runs the scenario. This JVM has its own network namespace, which routes between the nodes'
     * namespaces.
     */
    public static void main(String[] arguments) throws IOException {
        try (NamedHosts hosts = new NamedHosts(List.of("n1", "n2", "n3", "n4"));
                Browser browser =
                        Browser.open(hosts.consoleUrl("n1"), "en-US", "--no-proxy-server")) {
            new Scenario(hosts, browser).run();
            AuditRecords.check(ClusterGrowthTest.class, List.of(hosts.home("n1")));
        }
    }

    private record Scenario(NamedHosts hosts, Browser browser) {
        void run() throws IOException {
            hosts.start(List.of("n1"));
            Optional<Credentials> keys = Optional.of(createCluster());
            hosts.start(List.of("n2"));
            String earlyToken = wizard().copyJoinToken();
            joinAfterMistakes();
            joinAfterReusingAName(earlyToken);
            hosts.await("n1", "topic create orders --queues 2", _ -> true);
            TlsOptions tls = LocalTrust.of(hosts.home("n1").resolve("data")).clientTls();
            try (AcknowledgedMessages messages =
                    new AcknowledgedMessages(
                            NamedHosts.nameServer("n1") + ";" + NamedHosts.nameServer("n2"),
                            "orders",
                            servers ->
                                    ClientOptions.of(servers).tls(tls).credentials(() -> keys))) {
                grow();
                GROUPS.forEach(messages::awaitMoreIn);
                replaceFirstNode();
                GROUPS.forEach(messages::awaitMoreIn);
                hosts.stop(REMAINING);
                hosts.start(REMAINING);
                awaitInSync();
                GROUPS.forEach(messages::awaitMoreIn);
                for (String node : REMAINING) {
                    Awaitility.await()
                            .atMost(TestCluster.LIMIT)
                            .ignoreExceptions()
                            .untilAsserted(() ->
                                    assertEquals(
                                            Set.of(),
                                            messages.missing(NamedHosts.nameServer(node))));
                    hosts.await(
                            node,
                            "node list",
                            nodes ->
                                    nodes.findValuesAsText("id").equals(REMAINING)
                                            && nodes.findValuesAsText("zone")
                                                    .equals(List.of("zone-b", "zone-c", "zone-a"))
                                            && !nodes.findValuesAsText("voter").contains("false"));
                }
            }
        }

        private SetupWizard wizard() {
            return new SetupWizard(hosts, browser);
        }

        /** Leaves the wizard of the first start, and makes the node a cluster from Add node. */
        private Credentials createCluster() throws IOException {
            // The node is ready, but its console, which writes the code, is still starting.
            Outcome code = CommandLine.runOnNode(hosts.home("n1"), "setup-code");
            assertEquals(0, code.code(), code::toString);
            assertEquals(ConsoleNode.setupCode(hosts.home("n1")), code.out().strip());
            browser.go("/");
            browser.see("#join-cluster");
            browser.picture("first-cluster-setup", ".door");
            ConsoleNode.setUp(browser, hosts.home("n1"));
            assertEquals(1, CommandLine.runOnNode(hosts.home("n1"), "setup-code").code());
            browser.go("/nodes");
            browser.click("#add-node");
            browser.seeText("#next-step", "This node is standalone");
            browser.picture("add-node-standalone");
            browser.click("#create-cluster");
            assertRefused("#node-name", "my node 1", "#next", "A node name must have");

            browser.type("#node-name", "n1");
            browser.type("#node-zone", "zone-a");
            browser.click("#next");
            browser.type("#node-address", NamedHosts.hostName("n1"));
            browser.picture("wizard-address");
            browser.click("#next");
            browser.seeText("#step", "Step 3 of 4");
            browser.click("#next");
            browser.seeText("#changes", "broker.strategy = sync");

            return wizard().saveCluster("n1", "/add-node");
        }

        private void joinAfterMistakes() {
            String token = wizard().copyJoinToken();
            browser.seeText("#milestones", "Nodes joined and reachable: 1 of 3");
            browser.picture("first-cluster-token", "#growth");
            wizard().enterSecrets("n2", token);
            assertRefused("#code", "not-the-code", "#next", "The setup code is incorrect");
            browser.type("#code", ConsoleNode.setupCode(hosts.home("n2")));
            browser.typeArea("#join-token", token.substring(0, 40));
            browser.click("#next");
            browser.seeText("#join-token[invalid]", "The join token is invalid or incomplete");
            browser.picture("join-secrets");
            browser.paste("#join-token");
            browser.click("#next");
            wizard().enterNode("n2", "zone-b", NamedHosts.hostName("n2"));
            browser.picture("first-cluster-join", ".door");
            assertRefused("#node-name", "n1", "#join", "Node n1 already exists");
            assertRefused("#node-address", "127.0.0.1", "#join", "Other machines cannot reach");
            assertRefused("#node-address", "typo.mq.test", "#join", "does not resolve");
            assertRefused("#node-address", "n1.mq.test", "#join", "not an address of this machine");
            browser.see("#address-forwarded");
            browser.picture("join-mistakes");
            wizard().enterNode("n2", "zone-b", NamedHosts.hostName("n2"));
            wizard().awaitJoin("n2", "n1");
        }

        /** The early token does not know n2, so only the restart can detect the name's reuse. */
        private void joinAfterReusingAName(String earlyToken) throws IOException {
            hosts.start(List.of("n3"));
            browser.moveTo(hosts.consoleUrl("n3"));
            browser.go("/");
            browser.click("#join-cluster");
            browser.typeArea("#join-token", earlyToken);
            browser.type("#code", ConsoleNode.setupCode(hosts.home("n3")));
            browser.click("#next");
            wizard().enterNode("n2", "zone-c", NamedHosts.hostName("n3"));
            browser.click("#join");
            browser.seeText("#problem", "has restored its previous settings");
            browser.type("#code", ConsoleNode.setupCode(hosts.home("n3")));
            browser.click("#next");
            browser.seeText("#problem", "Another node is running with the name n2");

            browser.moveTo(hosts.consoleUrl("n1"));
            wizard().enterSecrets("n3", wizard().copyJoinToken());
            browser.click("#next");
            wizard().enterNode("n3", "zone-c", NamedHosts.hostName("n3"));

            wizard().awaitJoin("n3", "n1");
        }

        private void assertRefused(String field, String input, String button, String error) {
            browser.type(field, input);
            browser.click(button);
            browser.seeText(field + "[invalid]", error);
        }

        private void join(String node, String zone) throws IOException {
            hosts.start(List.of(node));
            wizard().join(node, zone, "n1");
        }

        private void grow() {
            browser.seeText("#progress-n3", "no vote");

            browser.click("#make-resilient");
            browser.seeText("#preview", "n3");

            browser.click("#submit");
            browser.seeText("#next-step", "The cluster survives the loss of any node");
            browser.seeText("#milestones", "Controller voters: 3 of 3");
            browser.seeText("#milestones", "Replicas in sync: 3 of 3");
            browser.seeText("#name-servers", NamedHosts.nameServer("n3"));
            browser.picture("first-cluster-resilient", "#growth");
            hosts.await("n3", "voter list", voters -> voters.size() == 3);
            hosts.await(
                    "n1",
                    "broker-group list",
                    groups -> groups.path(0).path("minInSync").asInt() == 2);

            TopologyPage page = new TopologyPage(browser);
            page.createGroup("g2", "sync");
            page.createGroup("g3", "raft");
            browser.seeText("#broker-groups", "10931");
            awaitInSync();
        }

        private void replaceFirstNode() throws IOException {
            join("n4", "zone-a");
            TopologyPage page = new TopologyPage(browser);
            page.onNode("n1", "decommission");
            browser.seeText("#preview", "Node n4 replaces node n1");
            browser.picture("decommission");
            page.submit("Copy g3 to node n4", "Decommissioning started");
            hosts.await("n2", "node list", nodes -> nodes.findValuesAsText("id").equals(REMAINING));
            browser.seeTextGone("#nodes", "n1");
            hosts.stop(List.of("n1"));
        }

        private void awaitInSync() {
            hosts.await(
                    "n2",
                    "broker-group list",
                    groups ->
                            groups.size() == GROUPS.size()
                                    && groups.valueStream()
                                            .allMatch(group -> group.path("inSync").size() == 3));
        }
    }
}
