package io.waystation.console;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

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

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.ZipInputStream;

/** Changes settings and reads the diagnostics of three nodes, all in the first node's console. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
@Tag("console-cluster")
final class NodeSettingsConsoleTest {
    private static final String HOURS = "broker.retention.hours";
    private static final String LAG = "broker.inSyncLagMs";

    @AutoClose private Browser browser;
    @AutoClose private ConsoleCluster cluster;

    @BeforeAll
    void start() throws IOException {
        Browser.assumeInstalled();
        cluster = ConsoleCluster.start(PROCESS, 1);
        browser = Browser.open(cluster.url(), "en-US");
        ConsoleNode.setUp(browser, cluster.home("n1"));
    }

    @AfterEach
    void checkAuditRecords(TestInfo test) {
        AuditRecords.check(test, cluster.homes());
    }

    /** Returns the values of an option that the replicas of g1 report to the controller. */
    private List<String> reported(String option) {
        return cluster.query("config", "show")
                .path("entries")
                .valueStream()
                .filter(entry -> entry.path("key").asText().equals("group.g1." + option))
                .flatMap(entry -> entry.path("actual").valueStream())
                .map(JsonNode::asText)
                .toList();
    }

    @Test
    @Order(1)
    @CarriesOut(
            view = "Node log",
            value = {"SEE_LOG", "EXPORT_SUPPORT_BUNDLE"})
    void readsTheLogAndSupportBundleOfAnotherNode() throws IOException {
        browser.go("/nodes/details?name=n2");
        browser.click("#show-log");
        browser.type("#filter", "Starting Waystation");
        browser.seeText("#log", "node n2");
        browser.choose("#node", "n3");
        browser.seeText("#log", "node n3");
        browser.picture("log-of-another-node");
        assertTrue(browser.download("#export-log").contains(": node n3, home "));

        StringBuilder bundle = new StringBuilder();
        try (ZipInputStream zip =
                new ZipInputStream(
                        new ByteArrayInputStream(browser.downloadBytes("#export-support")))) {
            while (zip.getNextEntry() != null) {
                bundle.append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        for (String part :
                List.of(
                        "node.id = n3",
                        "cluster.secret = ***",
                        "node n3, home",
                        "Full thread dump")) {
            assertTrue(bundle.toString().contains(part), part);
        }
    }

    @Test
    @Order(2)
    @CarriesOut(
            view = "Node settings",
            value = {"SEE_NODE_SETTINGS", "CHANGE_NODE_SETTINGS", "APPLY_NODE_SETTINGS"})
    void changesASettingOfAllNodesWithARollingRestart() {
        cluster.awaitInSync();
        browser.go("/configuration");
        browser.seeText("#settings", "controller.recoveryWaitMs");
        browser.picture("node-settings");
        browser.type("#filter", "node.zone");
        browser.seeText("#settings", "n1: west");
        browser.type("#filter", "inSync");
        browser.rowAction("#settings", LAG, "change");
        browser.type("#setting-broker-inSyncLagMs", "soon");
        browser.click("#submit");
        browser.seeText("#setting-broker-inSyncLagMs", "This value is invalid");
        browser.picture("node-settings-form");
        browser.type("#setting-broker-inSyncLagMs", "2s");
        browser.click("#submit");
        browser.seeText("#preview", "2 s");
        browser.picture("node-settings-preview");
        browser.click("#submit");
        browser.seeText("#settings", "Saved, not in effect on n1, n2, n3: 2 s");
        browser.picture("manual-settings");
        assertEquals(List.of("1000", "1000", "1000"), reported("inSyncLagMs"));

        browser.click("#apply-settings");
        browser.seeText("#preview", "n2, n3, n1");
        browser.click("#submit");
        browser.seeText("#settings-status", "Restarting node n3 (2 of 3)");
        browser.picture("node-settings-restart");
        browser.until(
                "the new limit",
                () -> reported("inSyncLagMs").equals(List.of("2000", "2000", "2000")));
        // The page has reloaded by itself, still signed in, and the run ends after n1's restart.
        browser.seeEmpty("#filter");
        browser.type("#filter", LAG);
        browser.seeText("#settings", "2 s");
        browser.seeText("#settings-status", "All nodes have restarted");
        assertFalse(browser.sees("#settings", "not in effect"));
    }

    @Test
    @Order(3)
    @CarriesOut(view = "Retention", value = "CHANGE_CONFIGURATION")
    void overridesTheRetentionOfAGroupInChinese() {
        browser.choose("#language", "中文");
        browser.seeText("h2", "节点设置");
        browser.go("/broker-groups");
        browser.click("#show-settings");
        browser.rowAction("#settings", "minInSync", "change");
        browser.seeText("#setting-strategy", "何时确认发送");
        browser.picture("group-settings-form");
        browser.go("/configuration/groups?group=g1");
        browser.rowAction("#settings", "retentionHours", "change");
        browser.seePath("/topics/policies");
        browser.choose("#group", "g1");
        browser.rowAction("#settings", "retentionHours", "change");
        browser.type("#setting-retentionHours", "7d");
        browser.click("#submit");
        browser.seeText("#preview", "保留时间");
        browser.click("#submit");
        browser.until(
                "the new retention",
                () -> reported("retentionHours").equals(List.of("168", "168", "168")));
        browser.seeText("#settings", "7 d");
        browser.picture("group-settings");
        browser.go("/configuration");
        browser.type("#filter", "retention");
        browser.seeText("#settings", "已被 g1 的组设置覆盖");
        browser.clickCell("#settings", HOURS);
        browser.seeText(".setting-details", "无论是否已消费");
        browser.picture("node-settings-zh");
    }
}
