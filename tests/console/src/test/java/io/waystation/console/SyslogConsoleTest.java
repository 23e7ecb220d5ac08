package io.waystation.console;

import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.system.server.RsyslogServer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/**
 * Configures audit forwarding in the console, for an rsyslog that requires a client certificate.
 */
@Tag("full")
@Tag("security")
final class SyslogConsoleTest {

    @Test
    @CarriesOut(
            view = "Audit forwarding",
            value = {"SEE_SYSLOG", "TEST_SYSLOG", "CHANGE_SYSLOG"})
    void testsAndSavesTheReceiverAndShowsItsOutage(TestInfo test, @TempDir Path directory)
            throws Exception {
        Browser.assumeInstalled();
        try (RsyslogServer syslog =
                        new RsyslogServer(directory, "streamDriver.authMode=\"x509/certvalid\"");
                ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en")) {
            ConsoleNode.setUp(browser, node.home());
            browser.go("/syslog");
            browser.click("#configure-syslog");
            browser.type("#syslog-host", "tls://127.0.0.1");
            browser.click("#submit");
            browser.seeText("#syslog-host", "without a scheme");
            browser.type("#syslog-host", RsyslogServer.HOST);
            browser.type("#syslog-port", Integer.toString(syslog.port()));
            browser.choose("#syslog-framing", "One record per line");
            browser.click("#test-syslog");
            browser.seeText("#syslog-report", "check the CA certificates");
            browser.picture("syslog-test");

            TlsIdentity client = syslog.issue("waystation", List.of());
            String certificate = Pem.of(List.of(client.certificate()));
            browser.typeArea("#syslog-authorities", syslog.authorityPem());
            browser.typeArea("#syslog-certificate", certificate);
            browser.typeArea("#syslog-key", client.pem().replace(Pem.of(client.chain()), ""));
            browser.click("#test-syslog");
            browser.seeText("#syslog-report", "Test passed");
            browser.click("#submit");
            browser.seeText("#syslog-nodes", "Delivering");
            browser.until("the audit record", () -> has(syslog, "CHANGE_SYSLOG"));

            syslog.kill();
            browser.seeText("#syslog-nodes", "Cannot connect");
            browser.picture("syslog-outage");
            browser.go("/");
            browser.seeText("#alarms", "Audit forwarding failed");
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    private static boolean has(RsyslogServer syslog, String action) {
        return syslog.messages().stream().anyMatch(message -> message.id().equals(action));
    }
}
