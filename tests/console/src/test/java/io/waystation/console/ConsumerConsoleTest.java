package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.RocketClient;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Follows an application from its onboarding through a blocked queue to its last dead letter. */
@Tag("full")
@Tag("console")
final class ConsumerConsoleTest {
    @Test
    @CarriesOut(view = "New application", value = "ADD_APPLICATION")
    @CarriesOut(view = "Consumer group", value = "SKIP_MESSAGE")
    @CarriesOut(view = "Messages", value = "DISCARD_DEAD_LETTERS")
    void onboardsSkipsRedeliversAndDiscards(TestInfo test) {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en-US");
                RocketClient client = ClientVersion.V5_5_0.connect(node.nameServer())) {
            ConsoleNode.setUp(browser, node.home());
            onboard(browser, node);
            Producer producer = client.producer("shop");
            QueueRef queue = producer.queues("orders").getFirst();
            Stream.of("bad-0", "bad-1", "bad-2", "good")
                    .forEach(body -> producer.send(Outgoing.of("orders", body), queue));
            List<String> consumed = new CopyOnWriteArrayList<>();
            AtomicBoolean isRepaired = new AtomicBoolean();
            client.pushConsumer(
                    PushOptions.of("billing", "orders").inOrder(),
                    message ->
                            (isRepaired.get() || message.body().equals("good"))
                                    && consumed.add(message.body()));

            skipThree(browser);
            browser.until("the message behind them", () -> consumed.contains("good"));
            browser.go("/groups/details?name=billing");
            browser.seeText("body", "Pending dead letters of consumer group billing: 3");
            browser.picture("consumer-alarm");
            isRepaired.set(true);
            processDeadLetters(browser);

            browser.until("the redelivery", () -> consumed.size() >= 3);
            assertEquals(List.of("good", "bad-1", "bad-0"), consumed);
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    private static void onboard(Browser browser, ConsoleNode node) {
        browser.go("/applications/new");
        browser.type("#name", "billing");
        browser.click("#add-application");
        browser.seeText("#destination", "The topic must have");
        browser.type("#destination", "orders");
        browser.click("#add-application");
        browser.seeText("#example", node.nameServer());
        assertTrue(browser.download("#example-file").contains("SessionCredentials(\"billing\""));
        browser.picture("new-application");
    }

    private static void skipThree(Browser browser) {
        browser.go("/groups/details?name=billing");
        browser.seeText("#heads", "@");
        browser.picture("blocked-queue");
        for (int i = 0; i < 3; i++) {
            browser.rowAction("#heads", "orders", "skip-head");
            browser.seeText("#detail", "bad-" + i);
            browser.picture("skip-message");
            browser.click("#submit");
            browser.seeGone("#detail");
            browser.seeText("#dead-letter-count", "/ " + (i + 1));
        }
    }

    private static void processDeadLetters(Browser browser) {
        browser.go("/messages?topic=%25DLQ%25billing");
        browser.rowAction("#messages", "bad-1", "redeliver");
        confirmOne(browser);
        browser.rowAction("#messages", "bad-2", "discard-letter");
        browser.click("#confirm");
        browser.seeNotification("Dead letters discarded: 1");
        browser.picture("dead-letter-actions");
        browser.click("#redeliver-all");
        confirmOne(browser);
    }

    private static void confirmOne(Browser browser) {
        browser.seeText("#redelivery-preview", "1 from orders");
        browser.click("#submit");
        browser.seeText("#redelivery-progress", "Done. Redelivered: 1.");
        browser.click("#close");
        browser.seeGone("#redelivery-progress");
    }
}
