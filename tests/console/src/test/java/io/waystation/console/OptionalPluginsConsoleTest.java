package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/** Installs and removes the shipped optional plugins on a real node. */
@Tag("full")
@Tag("migration")
final class OptionalPluginsConsoleTest {
    @Test
    @CarriesOut(
            view = "Plugins",
            value = {"INSTALL_PLUGIN", "REMOVE_PLUGIN"})
    void pagesComeAndGoWithTheirPlugins(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en-US")) {
            ConsoleNode.setUp(browser, node.home());
            installInBrowser(browser);
            administer(node, "install", "migration-rocketmq");
            seeBothPages(browser);

            node.restart(() -> {});
            ConsoleNode.signIn(browser);
            browser.go("/plugins");
            browser.see("#state-migration-jms .status-ok");
            browser.see("#state-migration-rocketmq .status-ok");
            seeBothPages(browser);

            browser.go("/plugins");
            browser.rowAction("#plugins", "migration-jms", "remove-plugin");
            browser.click("#submit");
            browser.see("#install-migration-jms");
            browser.picture("optional-plugins");
            installInBrowser(browser);
            seeBothPages(browser);

            administer(node, "remove", "migration-rocketmq");
            browser.go("/quotas");
            browser.see(Browser.tab("quotas"));
            browser.seeGone(Browser.tab("migration"));
            AuditRecords.check(test, List.of(node.home()));
            assertEquals(
                    List.of(),
                    Files.readAllLines(node.home().resolve("log/waystation.log")).stream()
                            .filter(line -> line.contains(" ERROR "))
                            .toList());
        }
    }

    private static void installInBrowser(Browser browser) {
        browser.go("/plugins");
        browser.click("#install-migration-jms");
        browser.seeNotification("Continue under JMS > Bridges");
    }

    private static void seeBothPages(Browser browser) {
        browser.openPage("jms");
        browser.click(Browser.tab("bridges"));
        browser.seeText(".view h2", "Bridges");
        browser.openPage("connections");
        browser.click(Browser.tab("migration"));
        browser.seeText(".view h2", "Migration");
    }

    private static void administer(ConsoleNode node, String command, String plugin)
            throws Exception {
        Outcome outcome =
                CommandLine.run(
                        Map.of("WAYSTATION_PASSWORD", ConsoleNode.PASSWORD),
                        "",
                        "plugin",
                        command,
                        plugin,
                        "--user",
                        ConsoleNode.ADMINISTRATOR,
                        "--home",
                        node.home().toString());
        assertEquals(0, outcome.code(), outcome::toString);
    }
}
