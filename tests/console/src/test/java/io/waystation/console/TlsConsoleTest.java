package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.CommandLine;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests enabling TLS and rotating the cluster CA in the browser. */
@Tag("full")
@Tag("console")
final class TlsConsoleTest {
    @Test
    @CarriesOut(
            view = "TLS",
            value = {"SEE_TLS", "SET_TLS_MODE", "ROTATE_CA"})
    void enablesTlsRotatesTheAuthorityAndAcceptsTheWizardsProposal(
            TestInfo test, @TempDir Path directory) throws Exception {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en-US")) {
            ConsoleNode.setUp(browser, node.home());
            browser.go("/tls");
            browser.seeText("#tls-summary", "Disabled");
            browser.click("#tls-mode");
            browser.click("#mode vaadin-radio-button:nth-of-type(2)");
            browser.click("#submit");
            browser.seeText("#tls-summary", "Permissive");
            String first = browser.download("#download-ca");

            browser.click("#prepare-ca");
            browser.click("#submit");
            browser.seeText("#certificates", "next-ca");
            browser.picture("tls");
            String both = browser.download("#download-ca");
            browser.click("#activate-ca");
            browser.click("#confirm");
            browser.seeTextGone("#certificates", "next-ca");
            assertEquals(both, first + CommandLine.runOnNode(node.home(), "tls", "ca").out());

            importEncryptedAuthority(browser, directory);
            acceptProposal(browser, node);
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    private static void importEncryptedAuthority(Browser browser, Path directory) throws Exception {
        Process openssl =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256"
                                    + " -subj '/CN=Company CA' -days 900 -passout pass:opensesame"
                                    + " -addext 'nameConstraints=permitted;DNS:corp.example'"
                                    + " -keyout key -out ca && cat key ca > both")
                        .directory(directory.toFile())
                        .start();
        assertEquals(0, openssl.waitFor());
        browser.click("#prepare-ca");
        browser.typeArea("#pem", Files.readString(directory.resolve("both")));
        browser.click("#submit");
        browser.seeText("body", "give its passphrase");
        browser.type("#passphrase", "opensesame");
        browser.click("#submit");
        browser.seeText("#certificates", "Company CA");
    }

    private static void acceptProposal(Browser browser, ConsoleNode node) {
        browser.go("/guide");
        browser.click("#next");
        // The wizard proposes TLS only for a non-local address. It treats upper-case LOCALHOST as
        // non-local, so the test needs no remote host.
        browser.type("#node-address", "LOCALHOST");
        browser.click("#next");
        browser.seeText("#step", "Step 3 of 4");
        browser.click("#skip");
        browser.seeText("#first-keys", "accessKey: application");
        browser.picture("tls-proposal");
        browser.click("#next");
        browser.seePath("/welcome");
        browser.click("#add-application");
        browser.seeText("#example", "SessionCredentials(\"first-application\"");
        assertTrue(browser.download("#example-ca").contains("BEGIN CERTIFICATE"));

        String refusal =
                CommandLine.runInProcess(
                                "group",
                                "list",
                                "--timeout=60",
                                "--nameserver=" + node.nameServer(),
                                "--ca=" + node.home().resolve("data/tls/ca.pem"))
                        .err();
        assertTrue(refusal.contains("no access key"), refusal);
    }
}
