package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.drill.LocalSites;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/** Tests the disaster-recovery procedures in a browser. */
@Tag("full")
@Tag("console")
final class SitesTest {
    @Test
    @CarriesOut(
            view = "Sites",
            value = {"SEE_SITES", "SWITCH_OVER", "FAIL_OVER", "RESEED_MIRROR"})
    void reseedsSwitchesOverAndFailsOver(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        try (LocalSites sites = new LocalSites()) {
            sites.start("--nodes 1");
            Path home = sites.home("a1");
            Properties state = new Properties();
            state.load(new StringReader(Files.readString(home.resolve("data/node.state"))));
            try (Browser browser = Browser.open(state.getProperty("role.console"), "en-US")) {
                ConsoleNode.setUp(browser, home);
                run(browser, "a → b", "#reseed", "Seeding has started");
                sites.await("a1", "a", "mirroring");
                run(browser, "a → b", "#switchover", "Switchover complete");
                sites.await("a1", "b", "mirroring");
                sites.cluster("kill b1");
                run(browser, "b → a", "#failover", "Failover complete");
                sites.await("a1", "a", "disconnected");
            }
            AuditRecords.check(test, List.of(home));
        }
    }

    @Test
    @CarriesOut(
            view = "Sites",
            value = {"PAIR_SITES", "SWITCH_OVER"})
    void pairsTwoSitesWithATokenAndSwitchesOver(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        int port = FreePorts.allocate(2);
        try (ConsoleNode east =
                        ConsoleNode.start("dr.port=" + port, "node.id=e1", "node.zone=shanghai");
                ConsoleNode west =
                        ConsoleNode.start(
                                "dr.port=" + (port + 1), "node.id=w1", "node.zone=chengdu");
                Browser browser = Browser.open(east.url(), "en-US")) {
            ConsoleNode.setUp(browser, east.home());
            browser.go("/sites");
            browser.click("#pair-sites");
            browser.type("#pair-site", "east");
            browser.type("#pair-mirror", "west");
            browser.type("#pair-nodes", "127.0.0.1:" + (port + 1));
            browser.click("#pair-groups vaadin-checkbox");
            browser.click("#submit");
            String token = browser.areaText("#pair-token");

            browser.moveTo(west.url());
            ConsoleNode.setUp(browser, west.home());
            join(browser, token.substring(0, 40));
            browser.seeText("#pair-token", "not a complete pairing token");
            join(browser, token);
            browser.seeNotification("Configured as site west");
            west.restart(() -> {});
            east.restart(() -> {});
            assertTrue(
                    Files.readString(west.home().resolve("etc/waystation.properties"))
                            .contains("dr.groups = " + east.brokerGroup()));

            browser.moveTo(east.url());
            ConsoleNode.signIn(browser);
            browser.go("/sites");
            browser.seeText("#sites-picture", "Mirroring");
            browser.seeText("#sites-picture", "Zone chengdu");
            browser.picture("sites");
            browser.clickCell("#links", east.brokerGroup());
            browser.click("#switchover");
            browser.click("#confirm");
            browser.seeNotification("Switchover complete");
            browser.seeText("#links", "west → east");
            AuditRecords.check(test, List.of(east.home()));
        }
    }

    private static void join(Browser browser, String token) {
        browser.go("/sites");
        browser.click("#join-sites");
        browser.typeArea("#pair-token", token);
        browser.click("#submit");
    }

    private static void run(Browser browser, String direction, String button, String result) {
        browser.go("/sites");
        browser.seeText("#links", direction);
        browser.clickCell("#links", "g1");
        browser.click(button);
        browser.click("#confirm");
        browser.seeNotification(result);
    }
}
