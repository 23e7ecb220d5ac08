package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.ThreeNodes;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.SeaweedServer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Restores a cluster of real nodes in the browser. */
@Tag("full")
@Tag("console")
final class RestoreConsoleTest {
    private static final String TOPIC = "orders";
    private static final String PASSPHRASE = "a passphrase for the test";
    private static final String LOCATION = "s3://" + SeaweedServer.BUCKET + "/shop";

    @TempDir private Path directory;

    @Test
    @CarriesOut(
            view = "Restore",
            value = {"RESTORE_BACKUP", "SEE_BACKUPS"})
    void restoresADestroyedClusterFromABucket() throws Exception {
        Browser.assumeInstalled();
        try (SeaweedServer s3 = SeaweedServer.start(directory)) {
            backUpAndDestroy(s3);
            try (ConsoleCluster fresh = ConsoleCluster.start(1);
                    Browser browser = Browser.open(fresh.url(), "en")) {
                Path settings = fresh.home("n2").resolve("etc/waystation.properties");
                String before = Files.readString(settings);
                fresh.awaitInSync();
                ConsoleNode.setUp(browser, fresh.home("n1"));
                chooseBackup(browser, s3);

                browser.click("#submit");
                browser.seeText("#preview", "g2");
                browser.seeText("#preview", "move to the quarantine");
                browser.picture("restore-preview");
                browser.type(
                        "#confirmation", browser.text("#confirmation label").split(" ", -1)[1]);
                browser.click("#submit");
                browser.seeText("#restore-state", "requested by");
                browser.picture("restore-progress");

                // The backup's administrator is another account, so the browser must sign in again.
                browser.seePath("/login");
                ConsoleNode.signIn(browser);
                browser.go("/restore");
                browser.seeText("#restore-state", "The cluster is restored");
                browser.picture("restore-done");

                fresh.awaitInSync();
                assertEquals(
                        List.of("g1", "g2"),
                        fresh.query("broker-group", "list").findValuesAsText("name"));
                assertReceives(fresh.home("n3"), "before the loss");
                assertEquals(before, Files.readString(settings));
            }
        }
    }

    private void backUpAndDestroy(SeaweedServer s3) throws Exception {
        try (ConsoleCluster lost = ConsoleCluster.start(2)) {
            lost.awaitInSync();
            createAdministrator(lost.home("n1"), lost.url());
            lost.run("topic", "create", TOPIC);
            assertEquals(0, lost.execute("send", TOPIC, "before the loss").code());
            Outcome scheduled =
                    run(
                            lost.url(),
                            "backup",
                            "schedule",
                            "--interval-minutes=0",
                            "--target=" + LOCATION,
                            "--endpoint=" + s3.endpoint(),
                            "--region=" + SeaweedServer.REGION,
                            "--access-key=" + SeaweedServer.ACCESS_KEY,
                            "--secret-key-file=" + s3.secretKeyFile(),
                            "--passphrase-file="
                                    + Files.writeString(
                                            directory.resolve("passphrase"), PASSPHRASE));
            assertEquals(0, scheduled.code(), scheduled::toString);
            lost.run("backup", "now");
            lost.nodes().killAll();
        }
    }

    private static void chooseBackup(Browser browser, SeaweedServer s3) {
        browser.go("/backups");
        browser.click("#restore-backup");
        browser.type("#target-location", LOCATION);
        browser.type("#target-endpoint", s3.endpoint());
        browser.type("#target-accessKey", SeaweedServer.ACCESS_KEY);
        browser.type("#target-secretKey", SeaweedServer.SECRET_KEY);
        browser.click("#list-backups");
        browser.seeText("#restore-unreadable", "another passphrase");
        browser.type("#target-passphrase", PASSPHRASE);
        browser.click("#list-backups");
        browser.seeText("#restore-choice", "groups: 2");
        browser.picture("restore");
    }

    private static void assertReceives(Path home, String body) {
        Outcome received = CommandLine.runOnNode(home, "receive", TOPIC, "--count", "1");
        assertTrue(received.out().contains(body), received::toString);
    }

    private static void createAdministrator(Path home, String url) throws Exception {
        Map<String, String> account =
                Map.of(
                        "code",
                        Files.readString(home.resolve("data/setup-code")).strip(),
                        "name",
                        ConsoleNode.ADMINISTRATOR,
                        "password",
                        ConsoleNode.PASSWORD);
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    client.send(
                            HttpRequest.newBuilder(URI.create(url).resolve("/api/v1/set-up"))
                                    .timeout(ThreeNodes.LIMIT)
                                    .header("Content-Type", "application/json")
                                    .POST(
                                            HttpRequest.BodyPublishers.ofString(
                                                    ThreeNodes.JSON.writeValueAsString(account)))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertEquals(200, response.statusCode(), response::body);
        }
    }

    private static Outcome run(String url, String... command) throws Exception {
        return CommandLine.run(
                Map.of("WAYSTATION_PASSWORD", ConsoleNode.PASSWORD),
                "",
                Stream.concat(
                                Stream.of(command),
                                Stream.of("--console", url, "--user", ConsoleNode.ADMINISTRATOR))
                        .toArray(String[]::new));
    }
}
