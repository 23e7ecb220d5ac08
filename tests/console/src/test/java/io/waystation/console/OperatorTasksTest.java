package io.waystation.console;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.RocketClient;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import java.io.IOException;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests everyday operator tasks on a cluster under load, and takes the screenshots for the manual.
 * The browser uses a different time zone from the nodes.
 */
@Tag("full")
@Tag("console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OperatorTasksTest {
    private static final String HISTORY = "order-history";
    private static final String REFUNDS = "refunds";
    private static final String FAILING = "refund-service";
    private static final String LAGGING = "warehouse-export";

    private static final List<String> DETAIL_PAGES =
            List.of(
                    "topics/details?name=orders",
                    "groups/details?name=analytics",
                    "broker-groups/details?name=g1",
                    "nodes/details?name=n2",
                    "messages?topic=orders",
                    "jms/queue?name=ORDERS.IN",
                    "jms/topic?name=PRICES.UPDATED",
                    "welcome",
                    "account",
                    "add-node");

    @AutoClose private ConsoleCluster cluster;
    @AutoClose private Browser browser;
    private Waystation client;
    private ShopTraffic traffic;

    @BeforeAll
    void start() throws IOException {
        Browser.assumeInstalled();
        cluster = ConsoleCluster.start(PROCESS, 2);
        client = Waystation.connect(ClientOptions.of(cluster.nodes().nameServers()));
        traffic = new ShopTraffic(client);
        traffic.fill(HISTORY, 10_000);
        traffic.subscribe(LAGGING, HISTORY);
        browser = Browser.open(cluster.url(), "en-US");
        ConsoleNode.setUp(browser, cluster.home("n1"));
    }

    @AfterAll
    void stopClients() {
        if (traffic != null) {
            traffic.close();
            client.close();
        }
    }

    @Test
    @Order(1)
    void reachesTheNewestOfTenThousandMessages() {
        browser.go("/messages");
        browser.type("#topic", HISTORY);
        browser.seeText("#page-status", "1–50 of 10,000");
        assertTrue(ShownText.contains(browser.firstRow("#messages"), "order-9999"));
        browser.clickCell("#messages", "order-9999");
        browser.seeText("#detail", "\"orderId\" : 9999");
        browser.picture("manual-messages");
        assertEquals(10_000, browser.download("#export-json").lines().distinct().count());
        browser.click("#next-page");
        browser.seeText("#page-status", "51–100 of 10,000");
        browser.click("#previous-page");
        browser.seeText("#messages", "order-9999");
    }

    @Test
    @Order(2)
    void filtersAndTailsMessages() {
        browser.go("/messages?topic=" + HISTORY);
        browser.type("#what", "ORDER-123");
        browser.click("#find");
        browser.seeText("#page-status", "1–10,000 of 10,000. Matches: 11.");
        browser.type("#tag", "paid");
        browser.click("#find");
        browser.seeText("#page-status", "Matches: 5.");

        browser.go("/messages?topic=" + ShopTraffic.ORDERS);
        browser.type("#queue", "g1/0");
        browser.type("#offset", "ten");
        browser.click("#find");
        browser.seeText("#offset", "Enter a whole number");
        browser.type("#offset", "2");
        browser.click("#find");
        browser.seeText("#page-status", "1–3 of 3");
        browser.click("#live");
        browser.seeTextGone("#page-status", "1–3 of 3");
        String before = browser.firstRow("#messages");
        browser.until("a new message", () -> !browser.firstRow("#messages").equals(before));
    }

    @Test
    @Order(3)
    void resendsAThousandDeadLettersOnce() throws Exception {
        traffic.fill(REFUNDS, 1_000);
        Api api = new Api(cluster.url());
        api.signIn(ConsoleNode.ADMINISTRATOR, ConsoleNode.PASSWORD);
        String route = "/groups/" + FAILING + "/dead-letters";
        try (RocketClient rocket = ClientVersion.V5_5_0.connect(cluster.nodes().nameServers())) {
            rocket.pushConsumer(
                    PushOptions.of(FAILING, REFUNDS).retriedAtMost(0), message -> false);
            cluster.await(
                    "1,000 dead letters",
                    () -> ShownText.contains(api.get(route), "\"pending\":1000"));
        }
        browser.go("/groups/details?name=" + FAILING);
        browser.seeText("#dead-letter-count", "1,000 / 1,000");
        browser.click("#dead-letters");
        browser.seeText("#messages", "pending");
        browser.click("#resend-all");
        browser.click("#confirm");
        browser.seeText("#resend-progress", "Messages resent: 1,000.");
        browser.picture("manual-dead-letters");
        browser.click("#close");
        browser.seeText("#messages", "processed");
        assertEquals(2_000, client.admin().topicCount(REFUNDS).messages());

        browser.click("#resend-all");
        browser.seeNotification("already been resent");
        assertEquals(200, api.call("POST", route + "/resend", "{}"));
        assertEquals(2_000, client.admin().topicCount(REFUNDS).messages());
        assertEquals(200, api.call("POST", "/messages/refunds/search", "{}"));
        assertEquals(400, api.call("POST", "/messages/refunds/search", "{\"cursor\":\"x\"}"));
    }

    @Test
    @Order(4)
    void findsTheMostLaggingConsumerAndFollowsItsLinks() {
        browser.go("/");
        browser.until(
                "the most lagging group first",
                () -> browser.firstRow("#lagging").contains(LAGGING));
        browser.click("#lagging a[href$=" + LAGGING + "]");
        browser.seeText("#lag", "10,000");
        assertTrue(browser.text("#lag-time").matches("[1-9].* s"));
        browser.click("#progress a[href$=" + HISTORY + "]");
        browser.seeText("#subscribers", LAGGING);
        browser.click("#queues a[href$=g2]");
        browser.seeText("#strategy", "sync");
        browser.click("#replicas a[href$=n1]");
        browser.seeText("#zone", "west");
    }

    @Test
    @Order(5)
    void readsAFailoverFromTheOverview() {
        cluster.awaitInSync();
        cluster.moveMasterTo("n3");
        browser.go("/");
        browser.seeText("#chip-g1-n3", "master");
        LocalDateTime killedAt = LocalDateTime.now(Browser.ZONE).withNano(0);
        cluster.nodes().kill("n3");
        browser.until(
                "the failover", () -> browser.firstRow("#events").contains("Failover: n3 → "));
        LocalDateTime shown =
                LocalDateTime.parse(browser.firstRow("#events").substring(0, 19).replace(' ', 'T'));
        assertFalse(
                shown.isBefore(killedAt) || shown.isAfter(LocalDateTime.now(Browser.ZONE)),
                shown::toString);
        browser.seeText("#health", "Degraded");
        browser.seeText("#alarms", "Node n3 is unreachable");
        browser.see("#alarm-indicator.status-error");
        browser.seeText("#arrow-g1-n3.broken.status-error", "lag unknown");
        browser.see("#chart-MESSAGES_IN .chart-mark.failover[title*='g1: n3 → ']");
        browser.picture("manual-failover");
        browser.navigate("/nodes");
        browser.seeText("#state-n3", "unreachable");
        browser.click("[data-row=n3] > .row-more");
        browser.see("[data-row=n3][data-action=decommission]");
        browser.picture("manual-nodes");
        browser.go("/");

        cluster.nodes().start(List.of("n3"), ConsoleCluster.TIMEOUT);
        browser.seeText("#node-count", "3/3");
        browser.seeTextGone("#cluster", "out of sync");
        browser.seeGone("#cluster .arrow:not(.status-ok)");
    }

    @Test
    @Order(6)
    void everyPageFitsTheScreenAndIsTranslated() throws Exception {
        fillTheOtherPages();
        PageTour tour = new PageTour(browser);
        browser.go("/");
        List<String> faults = new ArrayList<>(tour.run("en", DETAIL_PAGES));
        browser.go("/broker-groups");
        browser.click("[data-row=g1] > .row-more");
        browser.see("[data-row=g1][data-action=delete-broker-group]");
        browser.picture("manual-broker-groups");
        browser.go("/groups/details?name=analytics");
        browser.see("#chart-BACKLOG canvas");
        browser.tallPicture("manual-consumer-group");
        browser.go("/");
        browser.see("#chart-MESSAGES_IN canvas");
        browser.seeText("#resilience", "Does not survive the loss of a zone");
        browser.until("a warning", () -> browser.text("#health").matches(".*at risk|Degraded"));
        browser.tallPicture("manual-overview");
        browser.click("#colours");
        browser.choose("#language", "中文");
        browser.seeText("h2", "概览");
        faults.addAll(tour.run("zh", DETAIL_PAGES));
        if (Boolean.getBoolean("tour.allColours")) {
            browser.click("#colours");
            faults.addAll(tour.run("light-zh", DETAIL_PAGES));
            browser.go("/");
            browser.click("#colours");
            browser.choose("#language", "English");
            browser.seeText("h2", "Overview");
            faults.addAll(tour.run("dark-en", DETAIL_PAGES));
        }
        assertEquals(List.of(), faults);
    }

    @Test
    @Order(7)
    void everyPageOpensWhileANodeIsDown() {
        cluster.moveMasterTo("n2");
        cluster.nodes().kill("n2");
        PageTour tour = new PageTour(browser);
        browser.go("/");
        browser.click("#colours");
        browser.choose("#language", "English");
        browser.seeText("#alarms", "Node n2 is unreachable");
        List<String> faults = new ArrayList<>(tour.run("incident-en", DETAIL_PAGES));
        browser.go("/");
        browser.choose("#language", "中文");
        browser.seeText("h2", "概览");
        faults.addAll(tour.run("incident-zh", DETAIL_PAGES));
        assertEquals(List.of(), faults);
    }

    /** Gives rows to the tables that the traffic leaves empty. */
    private void fillTheOtherPages() throws Exception {
        Api api = new Api(cluster.url());
        api.signIn(ConsoleNode.ADMINISTRATOR, ConsoleNode.PASSWORD);
        for (String request :
                List.of(
                        "POST /users {'name':'on-call','role':'operator','password':'"
                                + ConsoleNode.PASSWORD
                                + "'}",
                        "POST /tokens {'name':'prometheus'}",
                        "POST /client-users"
                            + " {'accessKey':'shop-backend','topics':{'orders':'PUB','payments':'PUB|SUB'},'groups':{'billing':'SUB'}}",
                        "PUT /jms/queues/ORDERS.IN {}",
                        "PUT /jms/topics/PRICES.UPDATED {}",
                        "POST /jms/queues/ORDERS.IN/messages {'body':'order 1'}")) {
            String[] parts = request.replace('\'', '"').split(" ", 3);
            assertEquals(2, api.call(parts[0], parts[1], parts[2]) / 100, request);
        }
        cluster.run("rate-limit", "set", "orders", "--sender", "shop", "--rate", "500");
        cluster.run("rate-limit", "set", "payments", "--group", "billing", "--rate", "200");
        cluster.run("config", "set", "group.g1.retentionHours=96");
    }
}
