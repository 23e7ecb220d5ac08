package io.waystation.console;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the pages of topics and messages name a broker group whose only replica is down. */
@Tag("full")
@Tag("console-cluster")
final class BrokerGroupDownConsoleTest {
    @Test
    void pagesSayWhatTheyMayOmit() throws Exception {
        Browser.assumeInstalled();
        try (ConsoleCluster cluster = ConsoleCluster.start(PROCESS, 1);
                Browser browser = Browser.open(cluster.url(), "en-US")) {
            ConsoleNode.setUp(browser, cluster.home("n1"));
            Api api = new Api(cluster.url());
            assertEquals(200, api.signIn(ConsoleNode.ADMINISTRATOR, ConsoleNode.PASSWORD));
            cluster.moveMasterTo("n1");
            cluster.run("topic", "create", "receipts");
            assertEquals(
                    200,
                    api.call("POST", "/broker-groups/lonely/create", "{\"members\": [\"n3\"]}"));
            cluster.awaitStable();
            assertEquals(
                    200,
                    api.call(
                            "POST",
                            "/topics",
                            "{\"name\": \"invoices\", \"groups\": [\"lonely\"]}"));
            browser.go("/messages?topic=receipts");
            browser.see("#messages");
            assertFalse(browser.sees("#partial-figures", "lonely"));

            cluster.nodes().kill("n3");

            browser.seeText("#partial-figures", "may omit their queues: lonely");
            browser.picture("messages-without-master");
            browser.go("/topics/details?name=invoices");
            browser.seeText("#problem", "may be in a broker group that has no master: lonely");
            browser.picture("topic-without-master");

            browser.go("/topics/details?name=receipts");
            browser.seeText("#subscribers", "Unknown, because a part of the cluster");
            browser.seeText(".view", "≥ 0");
            browser.picture("topic-beside-a-group-without-master");

            cluster.nodes().kill("n2");
            browser.go("/broker-groups");
            browser.seeText("#problem", "The controller has no leader");
            // A page that was loaded before the leader was lost keeps its rows.
            browser.go("/broker-groups");
            browser.seeText(".view", "Unknown, because a part of the cluster");
            assertFalse(browser.sees(".view", "No entries"));
            browser.picture("broker-groups-without-a-quorum");
        }
    }
}
