package io.waystation.console;

import io.waystation.drill.cluster.FreePorts;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;

/** Tests the wizard's question for the clients, and the addresses that follow it. */
@Tag("full")
@Tag("console")
final class ChosenProtocolsConsoleTest {
    @AutoClose private Browser browser;
    @AutoClose private ConsoleNode node;

    @Test
    @CarriesOut(view = "Set up this node", value = "INSTALL_PLUGIN")
    void theWizardInstallsWhatIsChosenAndReportsAPortInUse(TestInfo test) throws IOException {
        Browser.assumeInstalled();
        int port = FreePorts.allocate(4);
        node =
                ConsoleNode.startProcess(
                        "protocol.ports=openwire@%d,stomp@%d".formatted(port, port + 1),
                        "transport.port=" + (port + 2),
                        "hazelcast.port=" + (port + 3));
        browser = Browser.open(node.url(), "en-US");
        ConsoleNode.setUp(browser, node.home());
        browser.go("/guide");
        for (int step = 2; step <= 4; step++) {
            browser.click("#next");
            browser.seeText("#step", "Step " + step);
        }
        browser.click("#protocols vaadin-checkbox:nth-of-type(1)");
        browser.click("#protocols vaadin-checkbox:nth-of-type(3)");
        browser.picture("guide-protocols");

        try (ServerSocket _ = new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress())) {
            browser.click("#next");
            browser.seePath("/welcome");
            browser.seeText("#address-OPENWIRE", "failover:(tcp://127.0.0.1:" + port + ")");
            browser.seeText("#client-STOMP", "cannot open 127.0.0.1:" + (port + 1));
            browser.seeText("#client-addresses", "Not installed: AMQP 1.0, HTTP.");
            browser.picture("welcome-addresses");
        }

        browser.seeText("#address-STOMP_WS", "ws://127.0.0.1:" + (port + 1));

        browser.go("/applications/new");
        browser.choose("#language", "中文");
        browser.seeText("#client-addresses", "浏览器中的 STOMP");
        browser.picture("application-addresses-zh");
        AuditRecords.check(test, List.of(node.home()));
    }
}
