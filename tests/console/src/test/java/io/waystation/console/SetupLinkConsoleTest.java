package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first page of a node whose home is not the default one. */
@Tag("full")
@Tag("console")
final class SetupLinkConsoleTest {
    @Test
    void thePagesCommandPrintsTheCodeAndALinkEntersIt() throws Exception {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.startProcess();
                Browser browser = Browser.open(node.url(), "en-US")) {
            browser.go("/");
            String command = browser.text("#code [slot=helper]").split(": ", 2)[1];
            ProcessBuilder shell = new ProcessBuilder("sh", "-c", command);
            shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
            String code = shell.start().inputReader().readLine();
            assertEquals(node.setupCode(), code);

            browser.go("/healthz");
            browser.go("/setup#" + code);
            browser.type("#password", ConsoleNode.PASSWORD);
            browser.type("#again", ConsoleNode.PASSWORD);
            browser.click("#submit");
            browser.seePath("/guide");
        }
    }
}
