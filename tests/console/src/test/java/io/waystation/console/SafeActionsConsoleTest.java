package io.waystation.console;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tests that the console acts once, keeps a dialog's input after an error, and offers only what can
 * work. {@link Chromium} turns every click into a double-click.
 */
@Tag("full")
@Tag("console-cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SafeActionsConsoleTest {
    @AutoClose private ConsoleCluster cluster;
    @AutoClose private Browser browser;

    @BeforeAll
    void start() throws IOException {
        Browser.assumeInstalled();
        cluster = ConsoleCluster.start(PROCESS, 1);
        cluster.run("topic", "create", "orders");
        cluster.run("send", "created-by-a-send", "first");
        browser = Browser.open(cluster.url(), "en-US");
        ConsoleNode.setUp(browser, cluster.home("n1"));
    }

    @Test
    @Order(1)
    void aDoubleClickActsOnce() throws IOException {
        browser.go("/messages?topic=orders");
        browser.click("#send-message");
        browser.typeArea("#send-body", "once");
        assertEquals(1, count("vaadin-dialog.form"));
        browser.click("#submit");
        browser.seeGone("#send-body");
        assertEquals(1, records("SEND_MESSAGE orders"));

        // Two separate clicks, as from a key that repeats.
        browser.click("#send-message");
        browser.typeArea("#send-body", "once more");
        browser.script("arguments[0].click(); arguments[0].click()", browser.see("#submit"));
        browser.seeGone("#send-body");
        assertEquals(2, records("SEND_MESSAGE orders"));

        createQueue("source");
        createQueue("spare");
        browser.rowAction("#destinations", "queue source", "jms-move");
        browser.type("#target", "spare");
        assertEquals(1, count("vaadin-dialog.form"));
        browser.click("#submit");
        browser.seeGone("#target");
        assertEquals(1, records("MOVE_JMS_MESSAGES"));

        browser.rowAction("#destinations", "queue spare", "jms-delete");
        browser.click("#confirm");
        browser.seeGone("#confirm");
        assertEquals(1, records("DELETE_JMS_DESTINATION"));
    }

    private void createQueue(String name) {
        browser.go("/jms");
        browser.click("#jms-create-queue");
        browser.type("#name", name);
        browser.click("#submit");
        browser.seeGone("#name");
    }

    private int count(String css) {
        return Integer.parseInt(
                String.valueOf(
                        browser.script(
                                "return document.querySelectorAll(arguments[0]).length", css)));
    }

    private long records(String action) throws IOException {
        return Files.readAllLines(cluster.home("n1").resolve("log/waystation.log")).stream()
                .filter(line ->
                        line.contains(ConsoleNode.ADMINISTRATOR + " from ")
                                && line.contains(": " + action))
                .count();
    }

    @Test
    @Order(2)
    void dialogsAskWarnAndKeepTheirInput() throws IOException {
        cluster.run("broker-group", "create", "g3");
        checkDialogs(
                browser,
                "en",
                List.of(
                        "whole number",
                        "new topic ordres",
                        "in use",
                        "selector",
                        "A zone name",
                        "required",
                        "ordering keys"));
        try (Browser chinese = Browser.open(cluster.url(), "zh-CN")) {
            ConsoleNode.signIn(chinese);
            checkDialogs(
                    chinese,
                    "zh",
                    List.of("整数", "新主题 ordres", "已存在", "选择器无效：存在语法错误", "可用区名称", "必填", "顺序键"));
        }
        assertEquals(0, records("SEND_MESSAGE ordres"));

        browser.go("/messages?topic=orders");
        browser.click("#send-message");
        browser.type("#send-topic", "wanted");
        browser.typeArea("#send-body", "confirmed");
        browser.click("#submit");
        browser.click("#confirm");
        browser.seeGone("#send-body");
        assertEquals(1, records("SEND_MESSAGE wanted"));
    }

    private static void checkDialogs(Browser browser, String language, List<String> expected) {
        Iterator<String> texts = expected.iterator();
        Consumer<String> picture = name -> browser.picture("actions-" + name + "-" + language);
        browser.go("/messages?topic=orders");
        browser.click("#send-message");
        browser.typeArea("#send-body", "kept");
        assertRejected(browser, "#send-priority", "1.5", texts.next());
        picture.accept("priority");
        browser.type("#send-priority", "");
        browser.type("#send-topic", "ordres");
        browser.click("#submit");
        browser.seeText(".confirmation", texts.next());
        picture.accept("new-topic");
        browser.click(".confirmation #cancel");
        browser.seeGone("#confirm");
        assertEquals("kept", browser.areaText("#send-body"));

        browser.go("/jms");
        browser.click("#jms-create-queue");
        assertRejected(browser, "#name", "source", texts.next());
        picture.accept("create-queue");
        browser.go("/jms");
        browser.rowAction("#destinations", "queue source", "jms-move");
        assertRejected(browser, "#target", "missing", "missing");
        picture.accept("move-target");
        browser.type("#target", "source");
        assertRejected(browser, "#selector", "a ===", texts.next());
        picture.accept("move-selector");

        browser.go("/nodes");
        browser.rowAction("#nodes", "n3", "change-node");
        assertRejected(browser, "#zone", "room 1", texts.next());
        browser.seeGone("#preview .problem");
        picture.accept("zone");
        browser.click("#cancel");
        browser.seeGone("#add-voter");
        browser.click("#remove-voter");
        browser.click("#submit");
        browser.seeText("#voters[invalid]", texts.next());
        picture.accept("voters");

        String warning = texts.next();
        browser.go("/broker-groups");
        browser.click("#create-broker-group");
        browser.seeText("#preview", "created-by-a-send");
        browser.seeText("#preview", warning);
        assertEquals("g4", browser.see("#name input").getDomProperty("value"));
        picture.accept("create-group");
        browser.click("#cancel");
        browser.rowAction("#broker-groups", "g3", "spread-topics");
        browser.seeText("#preview", "orders");
        browser.seeText("#preview", warning);
        picture.accept("spread-topics");
    }

    private static void assertRejected(Browser browser, String field, String input, String error) {
        browser.type(field, input);
        browser.click("#submit");
        browser.seeText(field + "[invalid]", error);
    }

    @Test
    @Order(3)
    void offersNothingThatADeadNodeWouldHaveToDo() {
        cluster.moveMasterTo("n1");
        cluster.nodes().kill("n3");
        browser.go("/nodes");
        browser.seeText("#state-n3", "unreachable");
        browser.see("[data-row=n2][data-action=restart]");
        browser.seeGone("[data-row=n3][data-action=restart]");

        browser.go("/broker-groups");
        browser.rowAction("#broker-groups", "g1", "hand-over");
        browser.see("#node");
        assertEquals(1, count("#node vaadin-select-list-box > vaadin-select-item"));

        browser.go("/");
        browser.seeText("#resilience", "Does not survive the loss of a node");
        assertEquals(0, count("#repair-cluster:not([hidden])"));
    }
}
