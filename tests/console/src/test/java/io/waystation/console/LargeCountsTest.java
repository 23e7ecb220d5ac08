package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.message.Names;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the time from a click to the first row in the browser, on a node with many topics,
 * groups, audit records and messages. Prints one result per view.
 */
@EnabledIfSystemProperty(
        named = "large.messages",
        matches = "\\d+",
        disabledReason = "A measurement of many minutes: see tests/modules.md")
final class LargeCountsTest {
    private static final int MESSAGES = Integer.getInteger("large.messages", 0);
    private static final long LIMIT_MS = Long.getLong("large.boundMs", 300);
    private static final long TRACE_LIMIT_MS = 1_000;
    private static final int TOPICS = 10_000;
    private static final int AUDIT_RECORDS = 1_000_000;
    private static final int ROUNDS = 11;
    private static final int IN_FLIGHT_MAX = 20_000;
    private static final String QUEUE = "large-queue";
    private static final String FIND = "#find";

    /**
     * A script that clicks an element and records the milliseconds until a grid shows the given
     * text.
     */
    private static final String CLICK =
            """
            const [css, grid, text] = arguments;
            window.measured = 0;
            const clicked = document.querySelector(css);
            const start = performance.now();
            (clicked.shadowRoot?.querySelector('a') ?? clicked).click();
            const look = () => {
              const found = [...document.querySelectorAll(`${grid} vaadin-grid-cell-content`)]
                  .some(cell => cell.checkVisibility() && cell.textContent.includes(text));
              if (found) window.measured = performance.now() - start; else setTimeout(look, 1);
            };
            look();
            """;

    @Test
    void firstPagesLoadWithinTheLimit() throws Exception {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.startProcess();
                Browser browser = Browser.open(node.url(), "en-US")) {
            ConsoleNode.setUp(browser, node.home());
            fill(node);
            node.restart(() -> fillAudit(node));
            ConsoleNode.signIn(browser);
            measure(browser, "topics", menu("topics"), "#topics", "topic-");
            measure(browser, "groups", menu("groups"), "#groups", "group-");
            measure(browser, "audit", Browser.tab("audit"), "#audit", "SIGN_IN");
            measure(browser, "messages", FIND, "#messages", "message ");

            RolesConsoleTest.addLimitedUser(
                    browser, patterns("topic-*\n" + QUEUE), patterns("group-*"));
            RolesConsoleTest.signInAsLimitedUser(browser);
            measure(browser, "topics, limited role", menu("topics"), "#topics", "topic-");
            measure(browser, "groups, limited role", menu("groups"), "#groups", "group-");
            measure(browser, "messages, limited role", FIND, "#messages", "(withheld)");
        }
    }

    /** Returns nearly the most patterns that a role can have, with the matching ones last. */
    private static String patterns(String matching) {
        return IntStream.range(0, 23)
                .mapToObj(i -> "other-" + i + "*\n")
                .collect(Collectors.joining("", "", matching));
    }

    /** Every message has a key and a trace record. The traced ones are spread over the log. */
    @Test
    void aTraceLoadsWithinOneSecond() throws Exception {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.startProcess();
                Browser browser = Browser.open(node.url(), "en-US")) {
            ConsoleNode.setUp(browser, node.home());
            fillTraced(node, browser);
            node.restart(() -> {});
            ConsoleNode.signIn(browser);
            browser.go("/messages?topic=" + QUEUE);
            browser.choose("#by", "Key");
            List<Long> rounds = new ArrayList<>();
            for (int probe = 0; probe < ROUNDS; probe++) {
                browser.type("#what", "probe-" + probe);
                browser.until("the server has processed the input", () -> true);
                rounds.add(time(browser, "#find-trace", "#trace-events", "Dead letter"));
                browser.seeText("#trace-events", "exception");
                browser.click("#close-trace");
                browser.seeGone("#trace-events");
            }
            report("trace", rounds, TRACE_LIMIT_MS);
        }
    }

    private static void fillTraced(ConsoleNode node, Browser browser) {
        // The probes have their own client, because a client under load may drop trace records.
        try (Waystation load = Waystation.connect(ClientOptions.of(node.nameServer()).trace(true));
                Waystation probes =
                        Waystation.connect(ClientOptions.of(node.nameServer()).trace(true))) {
            load.admin().putTopic(new TopicConfig(QUEUE, 1, 1, 6, false));
            Producer many = load.producer(ProducerOptions.group("large").timeoutMs(60_000));
            Producer few = probes.producer(ProducerOptions.group("probes").timeoutMs(60_000));
            probes.consumer(
                    ConsumerOptions.group("failing")
                            .subscribe(QUEUE, "probe")
                            .startFrom(StartFrom.earliest())
                            .maxAttempts(1),
                    _ -> {
                        throw new IllegalStateException("every probe fails");
                    });
            for (int probe = 0; probe < ROUNDS; probe++) {
                few.send(Message.of(QUEUE, "probe").withTag("probe").withKey("probe-" + probe));
                for (int i = probe; i < MESSAGES; i += ROUNDS) {
                    var _ = many.sendAsync(Message.of(QUEUE, "message " + i).withKey("key-" + i));
                }
                assertTrue(many.flush());
            }
            assertTrue(load.admin().topicCount(QUEUE).messages() >= MESSAGES + ROUNDS);
            browser.until(
                    "the dead letters",
                    () ->
                            probes.admin().topicsOf(node.brokerGroup()).messages("%DLQ%failing")
                                    >= ROUNDS);
            System.out.println(
                    load.admin().topicCount(Names.TRACE_TOPIC).messages() + " trace messages");
        }
    }

    private static void fill(ConsoleNode node) throws InterruptedException {
        try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()))) {
            Admin admin = client.admin();
            admin.putTopic(new TopicConfig(QUEUE, 1, 1, 6, false));
            IntStream.range(0, TOPICS)
                    .parallel()
                    .forEach(i -> {
                        admin.putTopic(new TopicConfig("topic-" + i, 1, 1, 6, false));
                        admin.putGroup(new SubscriptionGroupConfig("group-" + i, 16));
                    });
            Semaphore permits = new Semaphore(IN_FLIGHT_MAX);
            try (Producer producer = client.producer(ProducerOptions.group("large"))) {
                for (int i = 0; i < MESSAGES; i++) {
                    permits.acquire();
                    var _ =
                            producer.sendAsync(Message.of(QUEUE, "message " + i))
                                    .whenComplete((receipt, failure) -> permits.release());
                }
                permits.acquire(IN_FLIGHT_MAX);
            }
        }
    }

    /**
     * Fills the node's audit table with the maximum number of records that it retains. The copied
     * records have invalid hashes, which does not matter because listing records does not verify
     * them.
     */
    private static void fillAudit(ConsoleNode node) {
        String file = node.home().resolve("data/management/management").toAbsolutePath().toString();
        try (Connection connection = DriverManager.getConnection("jdbc:h2:" + file, "sa", "");
                PreparedStatement insert =
                        connection.prepareStatement(
                                "insert into audit_record select log, number + x, at_ms - x,"
                                        + " 'user-' || mod(x, 100), origin, 'CHANGE_TOPIC',"
                                        + " 'topic-' || x, before, after, result, previous_hash,"
                                        + " hash from (select * from audit_record order by number"
                                        + " desc limit 1), system_range(1, ?)")) {
            insert.setInt(1, AUDIT_RECORDS);
            assertTrue(insert.executeUpdate() > 0);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String menu(String path) {
        return "vaadin-side-nav-item[path='" + path + "']";
    }

    private static void measure(
            Browser browser, String view, String clicked, String grid, String text) {
        List<Long> rounds =
                Stream.generate(() -> measureOnce(browser, clicked, grid, text))
                        .limit(ROUNDS)
                        .toList();
        report(view, rounds, LIMIT_MS);
    }

    private static void report(String view, List<Long> rounds, long limitMs) {
        long median = rounds.stream().sorted().skip(ROUNDS / 2).findFirst().orElseThrow();
        System.out.printf("| %s | %d | %s |%n", view, median, rounds);
        assertTrue(median <= limitMs, view + " takes " + median + " ms");
    }

    private static long measureOnce(Browser browser, String clicked, String grid, String text) {
        // Start from a page that the user may open, and that shows the link.
        browser.openPage(grid.equals("#audit") ? "secrets" : "jms");
        if (clicked.equals(FIND)) {
            browser.click(menu("messages"));
            browser.type("#topic", QUEUE);
            browser.type("#offset", "invalid");
            browser.click(FIND);
            browser.seeTextGone(grid, text);
            browser.type("#offset", "");
            browser.until("the server has processed the input", () -> true);
        }
        return time(browser, clicked, grid, text);
    }

    private static long time(Browser browser, String clicked, String grid, String text) {
        Object _ = browser.script(CLICK, clicked, grid, text);
        double[] tookMs = {0};
        browser.until(
                text,
                () -> {
                    Object now = browser.script("return window.measured");
                    tookMs[0] = now instanceof Number number ? number.doubleValue() : 0;
                    return tookMs[0] > 0;
                });
        return Math.round(tookMs[0]);
    }
}
