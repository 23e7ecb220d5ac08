package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.client.Admin;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** Redelivers dead letters to RocketMQ's consumers, from the console of one node. */
@Tag("full")
@Tag("console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DeadLetterConsoleTest {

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

    /** A consumer that fails every message until it is repaired. */
    private static final class Application implements Predicate<Received> {
        final List<String> consumed = new CopyOnWriteArrayList<>();
        volatile boolean isRepaired;

        @Override
        public boolean test(Received message) {
            return isRepaired
                    && consumed.add(
                            String.join(
                                    " ",
                                    message.queue().topic(),
                                    message.tags(),
                                    message.keys(),
                                    "retries=" + message.reconsumeTimes()));
        }
    }

    /**
     * Creates the topic, and the group with its retry topic, which consumers otherwise find late.
     */
    private void send(RocketClient client, String name, int count) {
        node.run("topic", "create", name, "--queues", "1");
        node.run("group", "create", name, "--retries", "0");
        Producer producer = client.producer("shop-" + name);
        for (int i = 0; i < count; i++) {
            producer.send(Outgoing.of(name, "order " + i).tagged("paid").keyed("k" + i));
        }
    }

    private Application fail(RocketClient client, PushOptions options, int count) {
        Application application = new Application();
        client.pushConsumer(options.filteredBy("paid").retriedAtMost(0), application);
        awaitPending(options.group(), count);
        application.isRepaired = true;
        return application;
    }

    private void awaitPending(String group, int count) {
        browser.until(
                count + " dead letters",
                () ->
                        node.query("group", "dead-letters")
                                .valueStream()
                                .anyMatch(row ->
                                        row.path("group").asText().equals(group)
                                                && row.path("pending").asInt() == count));
    }

    private void confirm(String preview, int count) {
        browser.seeText("#redelivery-preview", preview);
        browser.click("#submit");
        browser.seeText("#redelivery-progress", "Done. Redelivered: " + count + ". Skipped: 0.");
        browser.click("#close");
        browser.seeGone("#redelivery-progress");
    }

    @Test
    @CarriesOut(view = "Messages", value = "REDELIVER_DEAD_LETTERS")
    @CarriesOut(view = "Consumer groups", value = "REDELIVER_DEAD_LETTERS")
    void redeliversASelectedDeadLetterAndThenTheRest() {
        try (RocketClient client = ClientVersion.V5_5_0.connect(node.nameServer())) {
            send(client, "billing", 3);
            Application application =
                    fail(client, PushOptions.of("billing", "billing").inOrder(), 3);

            browser.go("/messages?topic=%25DLQ%25billing");
            browser.click("[data-position='" + node.brokerGroup() + "/0/0']");
            browser.seeText("#redeliver-all", "Redeliver 1 selected");
            browser.picture("dead-letters-selected");
            browser.click("#redeliver-all");
            confirm("1 from billing: to the group's push consumers", 1);
            browser.seeText("#messages", "processed");

            browser.go("/groups");
            browser.type("#filter", "billing");
            browser.until(
                    "the count", () -> browser.firstRow("#groups").matches("(?s).* 2 0( .*)?"));
            browser.picture("groups-with-dead-letters");
            browser.rowAction("#groups", "billing", "redeliver");
            browser.see("#redelivery-preview");
            browser.picture("redelivery-preview");
            confirm("2 from billing", 2);

            browser.until("the redelivery", () -> application.consumed.size() == 3);
            assertEquals(
                    List.of(
                            "billing paid k0 retries=0",
                            "billing paid k1 retries=0",
                            "billing paid k2 retries=0"),
                    application.consumed);
            assertEquals(3, node.bodies("billing").size(), "other groups must get no copy");
        }
    }

    @Test
    @CarriesOut(view = "Consumer group", value = "REDELIVER_DEAD_LETTERS")
    void explainsThatLitePullCannotBeReachedAndThenReachesPush() {
        try (RocketClient client = ClientVersion.V4_9_8.connect(node.nameServer())) {
            send(client, "stock", 1);
            fail(client, PushOptions.of("stock", "stock"), 1);
        }
        browser.go("/groups/details?name=stock");
        browser.seeText("#member-count", "0");
        try (RocketClient client = ClientVersion.V4_9_8.connect(node.nameServer())) {
            client.subscribed("stock", "stock", "*");
            browser.seeText("#member-count", "1");
            browser.click("#redeliver-all");
            browser.seeText("#redelivery-preview", "Subscribe them to %RETRY%stock");
            browser.click("#submit");
            browser.seeGone("#redelivery-preview");
        }
        browser.seeText("#member-count", "0");

        try (RocketClient client = ClientVersion.V4_9_8.connect(node.nameServer())) {
            Application application = new Application();
            application.isRepaired = true;
            client.pushConsumer(
                    PushOptions.of("stock", "stock").from(PushOptions.StartFrom.LAST),
                    message ->
                            !message.properties().containsKey("RETRY_TOPIC")
                                    || application.test(message));
            browser.seeText("#member-count", "1");
            browser.click("#redeliver-all");
            confirm("1 from stock", 1);
            browser.until("the redelivery", () -> !application.consumed.isEmpty());
            assertEquals(List.of("stock paid k0 retries=0"), application.consumed);
        }
    }

    @Test
    void reachesAPushConsumerInPopMode() {
        try (RocketClient client = ClientVersion.V5_5_0.connect(node.nameServer())) {
            send(client, "mail", 1);
            try (RocketClient earlier = ClientVersion.V5_5_0.connect(node.nameServer())) {
                fail(earlier, PushOptions.of("mail", "mail"), 1);
            }
            Admin admin = client.admin();
            admin.enablePop(admin.brokers().get(node.brokerGroup()).get(0L), "mail", "mail");
            Application application = new Application();
            application.isRepaired = true;
            client.popConsumer(
                    PushOptions.of("mail", "mail"),
                    60_000,
                    message ->
                            !message.properties().containsKey("RETRY_TOPIC")
                                    || application.test(message));

            node.run("group", "redeliver", "mail", "--all");
            browser.until("the redelivery", () -> !application.consumed.isEmpty());
            assertEquals(List.of("mail paid k0 retries=0"), application.consumed);
        }
    }
}
