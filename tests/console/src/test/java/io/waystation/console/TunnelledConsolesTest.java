package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.Tunnel;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;

/**
 * Follows {@code docs/start/first-cluster.md}: nodes without any setting, behind tunnels, in the
 * tabs of one browser.
 */
@Tag("full")
@Tag("console-cluster")
final class TunnelledConsolesTest {
    @Test
    void tabsKeepTheirSessionsAndRescueLinksUseTheTunnels() throws Exception {
        NamedHosts.runInOwnNetwork(TunnelledConsolesTest.class);
    }

    public static void main(String[] arguments) throws IOException {
        List<String> nodes = List.of("n1", "n2");
        try (NamedHosts hosts = new NamedHosts(nodes);
                Tunnel first = hosts.tunnelTo("n1");
                Tunnel second = hosts.tunnelTo("n2");
                Browser browser = Browser.open(first.url(), "en-US", "--no-proxy-server")) {
            hosts.start(nodes);
            ConsoleNode.setUp(browser, hosts.home("n1"));
            browser.type("#display-name", "Payments");
            browser.type("#node-name", "n1");

            browser.openTab();
            browser.moveTo(second.url());
            browser.go("/");
            browser.see("#join-cluster");

            browser.firstTab();
            browser.moveTo(first.url());
            browser.click("#next");
            browser.type("#node-address", NamedHosts.hostName("n1"));
            browser.click("#next");
            browser.see("#strategy");
            browser.click("#next");
            SetupWizard wizard = new SetupWizard(hosts, browser);
            wizard.saveCluster("n1", "/welcome");
            wizard.join("n2", "zone-b", "n1");
            browser.seeText("#installation", "Payments");

            browser.until(
                    "the other console",
                    () ->
                            browser.script(
                                            "return"
                                                + " document.querySelector('waystation-liveness').consoles?.[0]")
                                    != null);
            hosts.kill(List.of("n1"));
            // The browser's own waits need the page's requests to complete.
            Awaitility.await()
                    .atMost(ConsoleCluster.TIMEOUT)
                    .until(() -> browser.sees("#other-consoles", "n2"));
            assertEquals(
                    second.url() + "/add-node",
                    browser.script("return document.querySelector('#other-consoles a').href"));
            browser.picture("rescue-link");
        }
    }
}
