package io.waystation.console;

import io.waystation.system.drill.LocalSites;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/** The disaster-recovery procedures in a browser. */
@Tag("full")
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
            Records.check(test, List.of(home));
        }
    }

    private static void run(Browser browser, String direction, String button, String result) {
        browser.go("/sites");
        browser.seeText("#links", direction);
        browser.clickCell("#links", "g1");
        browser.click(button);
        browser.click("#confirm");
        browser.seeTold(result);
    }
}
