package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.RocketClient;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Sets a time of day for backups, and restores one topic, in the browser. */
@Tag("full")
@Tag("backup")
final class RestoreConsoleTest {
    @Test
    @CarriesOut(view = "Restore", value = "RESTORE_TOPIC")
    void restoresATopicFromANightlyBackup(TestInfo test, @TempDir Path target) throws Exception {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en");
                RocketClient client = ClientVersion.V5_5_0.connect(node.nameServer())) {
            ConsoleNode.setUp(browser, node.home());
            // The client compresses a body of this size.
            String body = "saved".repeat(2_000);
            client.producer("shop").send(Outgoing.of("orders", body));
            schedule(browser, target);

            browser.click("#restore-backup");
            browser.click("#restore-topic");
            browser.type("#restored-topic", "orders");
            browser.type("#restored-name", "orders");
            browser.click("#submit");
            browser.seeText("#restored-name", "already in use");
            browser.picture("restore-topic");
            browser.type("#restored-name", "trial");
            browser.click("#submit");

            browser.seeText("#operations", "Topic trial has 1 messages");
            assertEquals(List.of(body), node.bodies("trial"));
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    private static void schedule(Browser browser, Path target) {
        browser.go("/backups");
        browser.click("#create-backup");
        browser.type("#backup-folder", target.resolve("exports/first").toString());
        browser.click("#backup-unencrypted label");
        browser.click("#submit");
        browser.seeText("#cluster-backups", "done");
        browser.click("#schedule-backups");
        browser.type("#target-location", target.toString());
        browser.click("#schedule-encrypt label");
        browser.type("#schedule-timeOfDay", "02:30");
        browser.type("#schedule-timeZone", "Shanghai");
        browser.click("#submit");
        browser.seeText("#schedule-timeZone", "needs a time zone");
        browser.picture("backup-time");
        browser.type("#schedule-timeZone", "Asia/Shanghai");
        browser.click("#submit");
        browser.seeText("#schedule", "from 02:30 (Asia/Shanghai)");
        browser.seeText("#cluster-backups", "verified");
        browser.picture("backup-history");
    }
}
