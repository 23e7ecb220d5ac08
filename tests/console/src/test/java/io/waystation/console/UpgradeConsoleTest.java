package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.cluster.FeatureLevel;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.util.List;

/** Tests finalizing an upgrade in the browser. */
@Tag("full")
@Tag("console-cluster")
final class UpgradeConsoleTest {

    @Test
    @CarriesOut(view = "Upgrade", value = "FINALIZE_UPGRADE")
    void finalizesAnUpgrade(TestInfo test) {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en-US")) {
            // Delete cluster.properties to simulate a home directory from Waystation's first
            // release, which has data but not this file.
            node.restart(() ->
                    assertTrue(node.home().resolve("data/cluster.properties").toFile().delete()));
            assertEquals(1, node.query("cluster", "status").path("featureLevel").asInt());
            ConsoleNode.setUp(browser, node.home());
            browser.go("/upgrade");
            browser.click("#finalize-upgrade");
            browser.seeText("#preview", "no node can return");
            browser.click("#submit");
            browser.seeNotification("Upgrade finalized.");
            assertEquals(
                    FeatureLevel.LATEST.number(),
                    node.query("cluster", "status").path("featureLevel").asInt());
            AuditRecords.check(test, List.of(node.home()));
        }
    }
}
