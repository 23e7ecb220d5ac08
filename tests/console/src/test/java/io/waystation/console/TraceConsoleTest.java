package io.waystation.console;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.RocketClient;
import io.waystation.system.drill.MasterRoutes;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/** Traces messages of RocketMQ's clients in the console of three nodes with two broker groups. */
@Tag("full")
@Tag("console-cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TraceConsoleTest {
    private static final String GROUPS = "#trace-groups";
    private static final String EVENTS = "#trace-events";

    /** A script that returns a grid's rows in their order, with a bar between the cells. */
    private static final String ROWS =
            """
            return [...document.querySelector(arguments[0]).$.items.children]
                .filter(row => !row.hidden).sort((a, b) => a.index - b.index)
                .map(row => [...row.children].map(cell => cell._content.textContent.trim()).join('|'));
            """;

    @AutoClose private Browser browser;
    @AutoClose private ConsoleCluster cluster;

    @BeforeAll
    void start() throws IOException {
        Browser.assumeInstalled();
        cluster = ConsoleCluster.start(PROCESS, 2);
        MasterRoutes.await(cluster.nodes().nameServers(), 2);
        browser = Browser.open(cluster.url(), "en-US");
        ConsoleNode.setUp(browser, cluster.homes().getFirst());
    }

    @AfterEach
    void checkAuditRecords(TestInfo test) {
        AuditRecords.check(test, cluster.homes());
    }

    private void createTopic(String name) {
        browser.go("/topics");
        browser.click("#create-topic");
        browser.type("#topic-name", name);
        browser.type("#topic-queues", "1");
        browser.click("#submit");
        browser.seeText("#topics", name);
    }

    /** Refreshes the trace until a grid's rows match the regular expressions. */
    private void seeRows(String grid, String... patterns) {
        browser.until(
                List.of(patterns) + " in " + grid,
                () -> {
                    // This group's delivery has no fixed place among those of the other.
                    List<?> rows =
                            ((List<?>) browser.script(ROWS, grid))
                                    .stream()
                                            .filter(row ->
                                                    !row.toString().contains("|Delivery|shipping|"))
                                            .toList();
                    boolean matches = rows.size() == patterns.length;
                    for (int i = 0; matches && i < patterns.length; i++) {
                        matches = rows.get(i).toString().matches(patterns[i].replace("|", "\\|"));
                    }
                    if (!matches) {
                        browser.click("#refresh-trace");
                    }
                    return matches;
                });
    }

    @Test
    @Order(1)
    @CarriesOut(view = "Messages", value = "SEE_MESSAGES")
    void aMessageWithAnotherTagIsFilteredOut() {
        createTopic("offers");
        List<String> received = new CopyOnWriteArrayList<>();
        try (RocketClient client = ClientVersion.V4_9_8.connect(cluster.nodes().nameServers())) {
            Producer producer = client.producer("marketing");
            producer.send(Outgoing.of("offers", "for nobody").tagged("bad"));
            producer.send(Outgoing.of("offers", "for members").tagged("vip"));
            client.pushConsumer(
                    PushOptions.of("members", "offers").filteredBy("vip").commitEveryMs(200),
                    message -> received.add(message.body()));
            client.pushConsumer(PushOptions.of("archive", "offers").commitEveryMs(200), _ -> true);
            browser.until("the delivery", () -> received.equals(List.of("for members")));

            browser.go("/messages?topic=offers");
            browser.rowAction("#messages", "for nobody", "trace-message");
            seeRows(
                    GROUPS,
                    "archive|offset passed|.*tracing was off.*",
                    "members|filtered out|.*: vip");
        }
        assertFalse(browser.sees("#trace", "consumed"));
        browser.seeText("#trace-summary", "tracing was off in the producer");
        browser.picture("trace-filtered-out");
    }

    @Test
    @Order(2)
    @CarriesOut(
            view = "Messages",
            value = {"SEE_MESSAGES", "REDELIVER_DEAD_LETTERS"})
    void followsAFailedMessageToItsDeadLetterAndRedeliversIt() {
        createTopic("orders");
        AtomicBoolean isRepaired = new AtomicBoolean();
        List<String> shipped = new CopyOnWriteArrayList<>();
        try (RocketClient client = ClientVersion.V5_5_0.connect(cluster.nodes().nameServers())) {
            // A 5.x consumer starts consuming before it starts tracing, so the send comes last.
            client.pushConsumer(
                    PushOptions.of("shipping", "orders").traced(),
                    message -> shipped.add(message.body()));
            client.pushConsumer(
                    PushOptions.of("billing", "orders").retriedAtMost(1).traced(),
                    _ -> isRepaired.get());
            client.producer(ProducerOptions.of("shop").traced())
                    .send(Outgoing.of("orders", "two tickets").tagged("paid").keyed("order-4711"));
            browser.until("the other group's delivery", () -> !shipped.isEmpty());

            browser.go("/messages?topic=orders");
            browser.choose("#by", "Key");
            browser.type("#what", "order-0");
            browser.click("#find-trace");
            browser.see("#trace-none");
            browser.click("#close-trace");
            browser.seeGone("#trace-none");
            browser.type("#what", "order-4711");
            browser.click("#find-trace");
            seeRows(
                    EVENTS,
                    ".*|Send|shop|127.0.0.1|–|[\\d,]+ ms|succeeded|",
                    ".*|Store|–|g\\d/0/0|–|–|stored|",
                    ".*|Delivery|billing|127.0.0.1|1|[\\d,]+ ms|failed|",
                    ".*|Retry|billing|g\\d/0/0|2|–|stored|",
                    ".*|Delivery|billing|127.0.0.1|2|[\\d,]+ ms|failed|",
                    ".*|Dead letter|billing|g\\d/0/0|–|–|stored|Redeliver");
            seeRows(GROUPS, "billing|dead letter|.*", "shipping|consumed|.*");
            browser.picture("trace");

            isRepaired.set(true);
            browser.rowAction(EVENTS, "Dead letter", "redeliver");
            browser.seeText("#redelivery-preview", "1 from orders");
            browser.click("#submit");
            browser.seeText("#redelivery-progress", "Done. Redelivered: 1.");
            browser.click("#close");
            seeRows(GROUPS, "billing|consumed|.*", "shipping|consumed|.*");
            assertEquals(List.of("two tickets"), shipped);
        }
        browser.click("#close-trace");
        browser.choose("#language", "中文");
        browser.go("/messages?topic=%25DLQ%25billing");
        browser.rowAction("#messages", "two tickets", "trace-message");
        seeRows(GROUPS, "billing|已消费|.*", "shipping|已消费|.*");
        browser.picture("trace-zh");
    }
}
