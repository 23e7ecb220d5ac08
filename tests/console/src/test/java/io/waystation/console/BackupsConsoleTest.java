package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.SeaweedServer;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Backs up a node to a real S3-compatible server, from the console and from the command line. */
@Tag("full")
@Tag("backup")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BackupsConsoleTest {
    private static final String PASSPHRASE = "a passphrase for the test";

    @AutoClose private SeaweedServer s3;
    @AutoClose private ConsoleNode node;
    @AutoClose private Browser browser;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Browser.assumeInstalled();
        s3 = SeaweedServer.start(directory);
        node = ConsoleNode.start();
        browser = Browser.open(node.url(), "en");
        ConsoleNode.setUp(browser, node.home());
    }

    @Test
    @CarriesOut(
            view = "Backups",
            value = {"SCHEDULE_BACKUPS", "CREATE_BACKUP", "SEE_BACKUPS", "DELETE_BACKUPS"})
    void schedulesEncryptedBackupsToABucket(TestInfo test) throws IOException {
        browser.go("/backups");
        browser.seeText("#schedule", "no backup schedule");
        browser.seeText("#backup-groups", "no backup");
        browser.click("#schedule-backups");
        browser.type("#target-location", "s3://" + SeaweedServer.BUCKET + "/console");
        browser.type("#target-accessKey", SeaweedServer.ACCESS_KEY);
        browser.type("#target-secretKey", "wrong");
        browser.type("#schedule-keep", "1");
        browser.click("#schedule-encrypt label");
        browser.seeText("#schedule-unencrypted", "private keys");
        assertRejected(
                "#target-endpoint",
                "http://127.0.0.1:" + FreePorts.allocate(1),
                "#target-endpoint",
                "is unreachable");
        assertRejected(
                "#target-endpoint",
                s3.tlsEndpoint(),
                "#target-caCertificate",
                "give the certificate of its CA");
        browser.typeArea("#target-caCertificate", Files.readString(s3.caFile()));
        assertRejected("#target-secretKey", "wrong", "#target-secretKey", "correct the access key");
        browser.picture("backup-schedule-error");
        browser.type("#target-secretKey", SeaweedServer.SECRET_KEY);
        assertRejected("#target-location", "s3://missing", "#target-location", "does not exist");
        assertTrue(run("backup", "schedule").err().contains("no backup schedule"));

        browser.type("#target-location", "s3://" + SeaweedServer.BUCKET + "/console");
        browser.click("#schedule-encrypt label");
        browser.type("#target-passphrase", PASSPHRASE);
        assertRejected("#schedule-repeated", "another", "#schedule-repeated", "differ");
        browser.type("#schedule-repeated", PASSPHRASE);
        browser.picture("backup-schedule");
        browser.click("#submit");
        browser.seeText("#schedule", "kept encrypted in s3://backups/console");
        browser.seeText("#backup-groups", "verified");
        browser.click("#back-up-now");
        browser.until(
                "two backups",
                () ->
                        node.query("backup", "history")
                                .findValuesAsText("state")
                                .equals(List.of("DONE", "DONE")));
        browser.seeTextGone("#cluster-backups", "running");
        browser.picture("cluster-backups");

        backsUpFromTheCommandLine();
        deletesTheBackupsOfTheEarlierPassphrase();
        browser.click("#unschedule-backups");
        browser.click("#confirm");
        browser.seeText("#schedule", "no backup schedule");
        assertFalse(
                node.output().contains(PASSPHRASE)
                        || node.output().contains(SeaweedServer.SECRET_KEY));
        AuditRecords.check(test, List.of(node.home()));
    }

    private void backsUpFromTheCommandLine() throws IOException {
        Outcome refused = run("backup", "schedule", "--no-encryption");
        assertEquals(1, refused.code());
        assertTrue(refused.err().contains("previous passphrase"), refused::toString);
        Outcome changed =
                run(
                        "backup",
                        "schedule",
                        "--interval-minutes=0",
                        "--target=s3://" + SeaweedServer.BUCKET + "/console",
                        "--endpoint=" + s3.tlsEndpoint(),
                        "--target-ca=" + s3.caFile(),
                        "--region=" + SeaweedServer.REGION,
                        "--access-key=" + SeaweedServer.ACCESS_KEY,
                        "--secret-key-file=" + s3.secretKeyFile(),
                        "--passphrase-file="
                                + Files.writeString(
                                        s3.caFile().resolveSibling("passphrase"), PASSPHRASE),
                        "--json");
        assertEquals(0, changed.code(), changed::toString);
        assertTrue(changed.out().contains("\"isEncrypted\":true"), changed::toString);
        assertFalse(
                changed.out().contains(PASSPHRASE)
                        || changed.out().contains(SeaweedServer.SECRET_KEY));
        JsonNode done = node.run("backup", "now").get(0);
        assertEquals("DONE", done.path("state").asText());
        assertEquals("", done.path("message").asText());
        assertTrue(
                node.query("backup", "status").get(0).path("takenMs").asLong()
                        >= done.path("startedMs").asLong());
    }

    private void deletesTheBackupsOfTheEarlierPassphrase() {
        String newest = node.query("backup", "history").findValuesAsText("id").getLast();
        assertEquals(0, run("backup", "schedule", "--no-encryption", "--change-passphrase").code());
        browser.click("#other-backups");
        browser.seeText("#other-series", newest);
        browser.picture("other-backups");
        browser.rowAction("#other-series", newest, "delete-series");
        browser.click("#confirm");
        browser.seeNotification("backups are deleted");
        browser.seeText("#other-series", "no other backups");
        browser.click("#submit");
        browser.seeGone("#other-series");
        browser.seeText("#backup-groups", "no backup");
    }

    private Outcome run(String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of("--console", node.url(), "--user", "admin"));
        try {
            return CommandLine.run(
                    Map.of("WAYSTATION_PASSWORD", ConsoleNode.PASSWORD),
                    "",
                    all.toArray(String[]::new));
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void assertRejected(String field, String text, String errorField, String error) {
        browser.type(field, text);
        browser.click("#submit");
        browser.seeText(errorField, error);
    }
}
