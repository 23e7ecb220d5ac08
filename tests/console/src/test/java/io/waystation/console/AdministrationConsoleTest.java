package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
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
import java.util.List;

/** Applies a definitions file and resets passwords, in the browser and on the command line. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("console")
final class AdministrationConsoleTest {
    private static final String FILE =
"""
topics:
  - name: orders
    readQueues: 4
jmsQueues:
  - name: <b>ORDERS</b>
    messagesMax: 1000
permissions:
  - accessKey: shop
    topics: {orders: PUB}
""";

    @AutoClose private Browser browser;
    @AutoClose private ConsoleNode node;

    @BeforeAll
    void start() {
        Browser.assumeInstalled();
        node = ConsoleNode.start();
        browser = Browser.open(node.url(), "en-US");
        ConsoleNode.setUp(browser, node.home());
    }

    @AfterEach
    void checkAuditRecords(TestInfo test) {
        AuditRecords.check(test, List.of(node.home()));
    }

    @Test
    @CarriesOut(
            view = "Export and apply",
            value = {"EXPORT_DEFINITIONS", "APPLY_DEFINITIONS"})
    void previewsAppliesAndExportsAFile(@TempDir Path directory) throws IOException {
        browser.go("/configuration/history");
        browser.click(Browser.tab("configuration/definitions"));
        upload(directory.resolve("bad.yaml"), FILE.replace("1000", "many"));
        browser.seeText("#outcome", "Line 6: messagesMax");

        upload(
                directory.resolve("shop.yaml"),
                FILE + "# Larger than an anonymous request.\n".repeat(1_000));
        browser.seeText("#changes", "<b>ORDERS</b>");
        browser.picture("definitions");
        assertFalse(browser.download("#export-definitions").contains("orders"));
        browser.click("#apply-definitions");
        browser.seeText("#outcome", "The file was applied. Changes: 3.");

        String exported = browser.download("#export-definitions");
        assertTrue(exported.contains("orders: PUB"), exported);
        upload(directory.resolve("exported.yaml"), exported);
        browser.seeText("#outcome", "exported.yaml changes nothing");
        assertTrue(
                ShownText.contains(
                        node.run("config", "export").path("yaml").asText(), "readQueues: 4"));
    }

    private void upload(Path file, String text) throws IOException {
        browser.upload("#upload", Files.writeString(file, text));
    }

    @Test
    @CarriesOut(view = "Users", value = "RESET_PASSWORD")
    void resetsAPassword() throws Exception {
        browser.go("/users");
        browser.click("#add-user");
        browser.type("#user-name", "vera");
        browser.type("#user-password", ConsoleNode.PASSWORD);
        browser.click("#submit");
        browser.seeGone("#user-name");
        browser.rowAction("#users", "vera", "reset-password");
        browser.type("#user-password", "another password");
        browser.picture("reset-password");
        browser.click("#submit");
        browser.seeGone("#user-password");
        Api api = new Api(node.url());
        assertEquals(200, api.signIn("vera", "another password"));

        String generated = node.run("user", "reset-password", "vera").findPath("password").asText();
        assertEquals(401, api.call("GET", "/topics", ""));
        assertEquals(200, api.signIn("vera", generated));
    }
}
