package io.waystation.console;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests what the console shows and offers on a node that its settings file has put on a network.
 */
@Tag("full")
@Tag("console")
final class NetworkAccessConsoleTest {
    @AutoClose private Browser browser;
    @AutoClose private ConsoleNode node;

    @BeforeEach
    void start() {
        Browser.assumeInstalled();
        node =
                ConsoleNode.start(
                        "bind.address=0.0.0.0",
                        "advertised.address=127.0.0.1",
                        "console.address=127.0.0.1");
        browser = Browser.open(node.url(), "en-US");
        browser.go("/");
        ConsoleNode.fillSetup(browser, node.setupCode());
        browser.click("#submit");
        browser.seePath("/guide");
    }

    @Test
    void theOverviewReportsAClosedNodeAndThenAnonymousAccess() {
        browser.go("/");
        browser.seeText("#resilience", "Closed to clients");
        browser.seeText("#health", "Refuses clients");
        browser.picture("overview-closed");
        browser.choose("#language", "中文");
        browser.seeText("#health", "拒绝客户端");
        browser.picture("overview-closed-zh");
        browser.choose("#language", "English");
        browser.seeText("h2", "Overview");

        browser.go("/client-users");
        browser.seeText("#access-control", "refuses all clients");
        browser.picture("client-users-closed");
        browser.click("#allow-anonymous");
        browser.click("#submit");
        browser.seeText("#access-control", "Access control is off");

        browser.go("/");
        browser.seeText("#resilience", "Anonymous access");
        browser.seeText("#resilience", "Plaintext accepted");
        browser.picture("overview-anonymous");
    }

    @Test
    void theWizardProposesKeysAlthoughNoSettingChanges() {
        for (int step = 2; step <= 4; step++) {
            browser.click("#skip");
            browser.seeText("#step", Integer.toString(step));
        }
        browser.seeText("#first-keys", "accessKey: application");
        browser.picture("wizard-keys");
        browser.click("#next");
        browser.seePath("/welcome");

        browser.go("/client-users");
        browser.seeText("#access-control", "Access control is on");
    }
}
