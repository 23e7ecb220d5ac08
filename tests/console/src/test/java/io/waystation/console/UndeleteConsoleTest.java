package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.RocketClient;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Undoes deletions in the console and on the command line of a real node. */
@Tag("full")
@Tag("console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UndeleteConsoleTest {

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
            view = "Topics",
            value = {"SEE_DELETED", "UNDELETE"})
    void undeletesATopicThatRunningClientsUseAgain() {
        try (RocketClient client = ClientVersion.V5_5_0.connect(node.nameServer())) {
            node.run("topic", "create", "orders", "--queues", "1");
            Producer producer = client.producer("shop");
            producer.send(Outgoing.of("orders", "old"));
            browser.go("/topics");
            browser.rowAction("#topics", "orders", "delete-topic");
            browser.seeText("body", "You can undo this for 24 hours");
            browser.click("#confirm");
            browser.seeTextGone("#topics", "orders");
            producer.send(Outgoing.of("orders", "new"));
            Set<String> received = ConcurrentHashMap.newKeySet();
            client.pushConsumer(
                    PushOptions.of("billing", "orders"),
                    message -> {
                        received.add(message.body());
                        return true;
                    });
            browser.until("the new message", () -> received.equals(Set.of("new")));

            undelete("orders", "The new topic's messages are appended");

            assertEquals(List.of("old", "new"), node.bodies("orders"));
            browser.until("the old message", () -> received.contains("old"));
        }
    }

    @Test
    @CarriesOut(view = "Consumer groups", value = "UNDELETE")
    void undeletesAGroup() {
        node.run("group", "create", "auditors", "--retries", "3");
        node.run("group", "delete", "auditors");
        browser.go("/groups");
        undelete("auditors", "returns with its settings and offsets");
        browser.seeText("#groups", "auditors");
    }

    @Test
    @CarriesOut(view = "JMS", value = "UNDELETE")
    void undeletesAJmsQueueOnTheCommandLineAndInTheConsole() {
        node.run("jms", "put", "invoices");
        node.run("jms", "send", "invoices", "a");
        node.run("jms", "delete", "invoices", "--yes");
        assertEquals(
                List.of("invoices"), node.query("undelete", "jms-queue").findValuesAsText("name"));
        assertEquals(0, node.query("undelete", "jms-topic").size());
        assertEquals(
                "RESTORED",
                node.run("undelete", "jms-queue", "invoices").findValue("state").asText());

        browser.go("/jms");
        browser.rowAction("#destinations", "invoices", "jms-delete");
        browser.seeText("body", "You can undo this for 24 hours");
        browser.click("#confirm");
        browser.seeTextGone("#destinations", "invoices");
        undelete("invoices", "Messages to restore: 1.");
        assertEquals(1, node.query("jms", "show", "invoices").findValue("depth").asInt());
    }

    private void undelete(String name, String preview) {
        browser.click("#recently-deleted");
        browser.seeText("#deleted", name);
        browser.picture("deleted-" + name);
        browser.rowAction("#deleted", name, "undo");
        browser.seeText("body", preview);
        browser.picture("undelete-" + name);
        browser.click("#confirm");
        browser.seeNotification(name + " is restored");
        browser.seeTextGone("#deleted", name);
        browser.click("#submit");
    }
}
