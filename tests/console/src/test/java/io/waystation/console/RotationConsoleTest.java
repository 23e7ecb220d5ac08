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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests rotations, an exclusion and join tokens on three nodes under load. */
@Tag("full")
@Tag("console-cluster")
final class RotationConsoleTest {

    @Test
    @CarriesOut(
            view = "Secrets",
            value = {"ROTATE_CLUSTER_SECRET", "ROTATE_SECRETS_KEY", "REDEEM_JOIN_TOKEN"})
    @CarriesOut(
            view = "Add node",
            value = {"SEE_JOIN_TOKENS", "REVOKE_JOIN_TOKEN"})
    void anExcludedNodeReturnsWithANewToken(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        try (TestCluster nodes = new TestCluster(PROCESS, 1, "sync", Map.of())) {
            nodes.start();
            assertEquals(0, nodes.execute("n1", "topic", "create", "orders").code());
            String nameServers = nodes.cluster().nameServers();
            try (Browser browser =
                            Browser.open(
                                    TopologyConsoleTest.consoleUrl(nodes.home("n1")), "en-US");
                    AcknowledgedMessages messages =
                            new AcknowledgedMessages(nameServers, "orders")) {
                ConsoleNode.setUp(browser, nodes.home("n1"));
                rotate(browser, nodes);
                messages.awaitMoreIn("g1");
                readmit(browser, nodes);
                nodes.run("n3", "secrets", "rotate-cluster-secret");
                messages.awaitMoreIn("g1");
                assertEquals(Set.of(), messages.missing(nameServers));
            }
            for (String node : TestCluster.NAMES) {
                assertNoSecretInLog(nodes.home(node));
            }
            AuditRecords.check(test, List.of(nodes.home("n1"), nodes.home("n3")));
        }
    }

    private static void assertNoSecretInLog(Path home) throws IOException {
        String log = Files.readString(home.resolve("log/waystation.log"));
        for (String file : List.of("etc/cluster.secrets", "etc/secrets.keys")) {
            for (String line : Files.readAllLines(home.resolve(file))) {
                if (line.startsWith("accepted ") || line.startsWith("key ")) {
                    assertFalse(log.contains(line.substring(line.lastIndexOf(' ') + 1)), file);
                }
            }
        }
    }

    private static void rotate(Browser browser, TestCluster nodes) throws Exception {
        browser.go("/secrets");
        browser.click("#rotate-secrets-key");
        browser.click("#submit");
        browser.seeText("#rotations", "secrets key: Done");

        nodes.cluster().kill("n3");
        TopologyConsoleTest.awaitInSync(nodes, 2);
        browser.click("#rotate-cluster-secret");
        browser.click("#submit");
        browser.seeText("#rotations", "Waiting for unreachable nodes: n3");
        browser.click("#rotate-cluster-secret");
        browser.click("#exclude vaadin-checkbox label");
        browser.picture("rotation-exclude");
        browser.click("#submit");
        browser.seeText("#rotations", "need a new join token: n3");
        browser.picture("rotation");
    }

    private static void readmit(Browser browser, TestCluster nodes) throws Exception {
        browser.go("/add-node");
        browser.click("#create-join-token");
        String token = browser.areaText("#join-token");
        assertEquals(0, nodes.execute("n3", "node", "rejoin", token, "--dry-run").code());
        browser.seeText("#join-tokens", "n3");
        browser.tallPicture("join-tokens");

        nodes.cluster().restart("n3", TestCluster.LIMIT);
        browser.moveTo(TopologyConsoleTest.consoleUrl(nodes.home("n3")));
        ConsoleNode.signIn(browser);
        browser.go("/secrets");
        browser.click("#redeem-join-token");
        browser.typeArea("#join-token", token);
        browser.click("#submit");
        browser.seeNotification("has the current cluster secret");
        nodes.awaitStable("n1");
        nodes.awaitRoutes(1);

        browser.go("/add-node");
        browser.rowAction("#join-tokens", "n3", "revoke-join-token");
        browser.click("#confirm");
        nodes.await("the revocation", () -> nodes.query("n1", "join-token", "list").isEmpty());
    }
}
