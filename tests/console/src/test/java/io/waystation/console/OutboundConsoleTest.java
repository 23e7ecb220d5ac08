package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.SeaweedServer;
import io.waystation.system.server.TinyProxy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Backs up a node through Tinyproxy to a SeaweedFS bucket with Object Lock, under a company CA. */
@Tag("full")
@Tag("security")
final class OutboundConsoleTest {
    @Test
    @CarriesOut(
            view = "Outbound connections",
            value = {"SEE_OUTBOUND", "TEST_OUTBOUND", "CHANGE_OUTBOUND"})
    void reachesALockedBucketThroughAProxy(TestInfo test, @TempDir Path directory)
            throws Exception {
        Browser.assumeInstalled();
        try (TinyProxy proxy = new TinyProxy(directory.resolve("proxy"));
                SeaweedServer s3 = SeaweedServer.start(directory.resolve("s3"))) {
            s3.createLockedBucket("locked");
            try (ConsoleNode node = ConsoleNode.start();
                    Browser browser = Browser.open(node.url(), "en")) {
                ConsoleNode.setUp(browser, node.home());
                configure(browser, proxy, s3);
                backUp(browser, s3);
                AuditRecords.check(test, List.of(node.home()));
            }
            String[] verify = {
                "backup",
                "verify",
                "s3://locked",
                "--endpoint=" + s3.tlsEndpoint(),
                "--target-ca=" + s3.caFile(),
                "--region=" + SeaweedServer.REGION,
                "--access-key=" + SeaweedServer.ACCESS_KEY,
                "--secret-key-file=" + s3.secretKeyFile(),
                "--proxy=" + proxy.url(),
                "--proxy-user=" + TinyProxy.USER,
                "--proxy-password-file="
                        + Files.writeString(directory.resolve("password"), TinyProxy.PASSWORD)
            };
            Outcome verified = CommandLine.run("", verify);
            assertEquals(0, verified.code(), verified::toString);
            proxy.kill();
            Outcome failed = CommandLine.run("", verify);
            assertTrue(failed.err().contains("Cannot connect to the proxy"), failed::toString);
        }
    }

    private static void configure(Browser browser, TinyProxy proxy, SeaweedServer s3)
            throws IOException {
        browser.go("/outbound");
        browser.click("#configure-outbound");
        browser.type("#outbound-proxy", proxy.url());
        browser.type("#outbound-user", TinyProxy.USER);
        browser.type("#outbound-password", TinyProxy.PASSWORD);
        browser.type("#outbound-url", s3.tlsEndpoint());
        browser.click("#test-outbound");
        browser.seeText("#outbound-report", "no trusted CA");
        browser.typeArea("#outbound-authorities", Files.readString(s3.caFile()));
        browser.click("#test-outbound");
        browser.seeText("#outbound-report", "Test passed");
        browser.picture("outbound-test");
        browser.click("#submit");
        browser.seeText("#outbound-trusted", "Bucket CA");
        browser.picture("outbound");
    }

    private static void backUp(Browser browser, SeaweedServer s3) {
        browser.go("/backups");
        browser.click("#schedule-backups");
        browser.type("#target-location", "s3://locked");
        browser.type("#target-endpoint", s3.tlsEndpoint());
        browser.type("#target-accessKey", SeaweedServer.ACCESS_KEY);
        browser.type("#target-secretKey", SeaweedServer.SECRET_KEY);
        browser.choose("#target-addressing", "Path: server/bucket");
        browser.picture("backup-bucket");
        browser.click("#schedule-encrypt label");
        browser.click("#submit");
        browser.seeText("#backup-groups", "verified");
        browser.seeTextGone("#backup-groups", "no backup");
    }
}
