package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.server.CommandLine;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

import java.util.List;
import java.util.Set;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSException;

/** Tests a JMS destination's page and the policies on a real node, and their commands. */
@Tag("full")
@Tag("console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class JmsDestinationConsoleTest {

    private static final long TIMEOUT_MS = 60_000;

    @AutoClose private Browser browser;
    @AutoClose private ConsoleNode node;
    private WaystationConnectionFactory factory;

    @BeforeAll
    void start() throws Exception {
        Browser.assumeInstalled();
        node = ConsoleNode.start();
        browser = Browser.open(node.url(), "en-US");
        ConsoleNode.setUp(browser, node.home());
        factory = new WaystationConnectionFactory("waystation://" + node.nameServer());
    }

    @AfterEach
    void checkAuditRecords(TestInfo test) {
        AuditRecords.check(test, List.of(node.home()));
    }

    @Test
    @CarriesOut(
            view = "JMS queue",
            value = {"SEE_JMS", "SEE_MESSAGES", "SEND_JMS_MESSAGE", "MOVE_JMS_MESSAGES"})
    void followsAMessageToItsDeadLetterQueueAndBack() throws JMSException {
        node.run("jms", "put-policy", "ORDERS.*", "deliveriesMax=1", "deadLetterQueue=DEAD.{name}");
        try (JMSContext jms = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            jms.setClientID("billing");
            JMSConsumer consumer = jms.createConsumer(jms.createQueue("ORDERS.IN"), "amount > 4");
            browser.go("/jms");
            browser.click("a[href='jms/queue?name=ORDERS.IN']");
            browser.seeText("#consumers", "billing");
            browser.seeText("#consumers", "amount > 4");
            browser.seeText("#settings", "Policy ORDERS.*");
            browser.click("#jms-send");
            browser.type("#correlationId", "order-17");
            browser.typeArea("#body", "<b>poison</b>");
            browser.typeArea("#properties", "amount:int = five");
            browser.click("#submit");
            browser.seeText("#properties", "needs the type");
            browser.typeArea("#properties", "amount:int = 5");
            browser.picture("jms-send");
            browser.click("#submit");
            browser.seeGone("#body");
            assertEquals("order-17", consumer.receive(TIMEOUT_MS).getJMSCorrelationID());
            browser.seeText("#depth", "1");
            jms.rollback();
            browser.seeText("#dead-lettered", "1");

            browser.go("/alarms");
            browser.seeText("#alarms", "Dead letters in JMS queue DEAD.ORDERS.IN: 1");
            browser.picture("jms-alarm");
            browser.go("/jms");
            browser.see("[data-action=jms-retry][data-row='queue DEAD.ORDERS.IN']");
            browser.picture("jms-destinations");
            browser.go("/alarms");
            browser.click("#jms-open");
            browser.click("#jms-browse");
            for (String text :
                    List.of(
                            "Origin = queue ORDERS.IN",
                            "Deliveries = 1",
                            "JMSCorrelationID = order-17",
                            "amount (Integer) = 5")) {
                browser.seeText("#detail", text);
            }
            browser.seeText("#messages", "<b>poison</b>");
            browser.picture("jms-dead-letter");
            browser.go("/jms/queue?name=DEAD.ORDERS.IN");
            browser.click("#jms-retry");
            browser.click("#submit");
            assertEquals("<b>poison</b>", consumer.receiveBody(String.class, TIMEOUT_MS));

            browser.go("/jms/queue?name=ORDERS.IN");
            browser.see("#chart-JMS_DEPTH canvas");
            try (JMSContext till = factory.createContext()) {
                till.setClientID("till");
                till.createProducer().send(till.createQueue("ORDERS.IN"), "order");
            }
            browser.seeText("#senders", "till");
            browser.picture("jms-queue");
            browser.go("/");
            browser.see("#chart-JMS_IN canvas");
            browser.seeText(".figures", "In RocketMQ topics");
            browser.picture("overview-jms");
            browser.tallPicture("jms-queue-whole");
        }
    }

    @Test
    @CarriesOut(
            view = "JMS topic",
            value = {
                "SEND_JMS_MESSAGE",
                "PUT_JMS_DESTINATION",
                "PURGE_JMS_MESSAGES",
                "DELETE_JMS_DESTINATION"
            })
    void managesATopicOnItsPage() {
        try (JMSContext jms = factory.createContext()) {
            jms.createSharedDurableConsumer(jms.createTopic("prices/50% @eu"), "archive").close();
            jms.createSharedDurableConsumer(jms.createTopic("other"), "unrelated").close();
        }
        browser.go("/jms");
        browser.click("a[href^='jms/topic?name=prices']");
        browser.seeText("#subscriptions", "archive");
        assertEquals(
                List.of("archive"),
                node.query("jms", "subscriptions", "prices/50% @eu").findValuesAsText("name"));
        browser.click("#jms-send");
        submit("#type", "price");
        browser.seeText("#depth", "1");
        browser.click("#jms-edit");
        submit("#messagesMax", "3");
        browser.seeText("#settings", "This destination");
        browser.picture("jms-topic");
        browser.click("#jms-edit");
        submit("#messagesMax", "");
        browser.seeTextGone("#settings", "This destination");
        browser.click("#jms-purge");
        browser.type("#selector", "JMSType = 'price'");
        browser.click("#submit");
        browser.click("#confirm");
        browser.seeText("#depth", "0");
        browser.click("#jms-delete");
        browser.click("#confirm");
        browser.seeTextGone("#destinations", "prices");
    }

    @Test
    @CarriesOut(
            view = "JMS",
            value = {"PUT_JMS_POLICY", "DELETE_JMS_POLICY"})
    void previewsCreatesAndDeletesAPolicy() {
        node.run("jms", "put", "STOCK.EU");
        browser.go("/jms");
        browser.click("#policies-tab");
        browser.click("[data-action=jms-edit][data-row='>']");
        submit("#backoffMaxMs", "9000");
        browser.click("#jms-create-policy");
        browser.type("#pattern", "STOCK.>.EU");
        browser.seeText("#pattern", "must be its last segment");
        browser.type("#pattern", "STOCK.>");
        browser.seeText("#matches", "STOCK.EU");
        browser.seeText("#match-count", "1");
        browser.type("#deliveriesMax", "many");
        browser.click("#submit");
        browser.seeNotification("deliveriesMax must be a whole number");
        browser.picture("jms-policy-form");
        submit("#deliveriesMax", "3");
        browser.seeText("#policies", "deliveriesMax=3");
        browser.picture("jms-policies");
        assertEquals(
                Set.of("", ">", "STOCK.>"),
                Set.copyOf(node.query("jms", "settings", "STOCK.EU").findValuesAsText("pattern")));
        browser.click("[data-action=jms-delete][data-row='STOCK.>']");
        browser.click("#confirm");
        browser.seeTextGone("#policies", "STOCK.>");
    }

    @Test
    @CarriesOut(
            view = "JMS",
            value = {"PUT_JMS_ROUTE", "DELETE_JMS_ROUTE"})
    void previewsCreatesAndDeletesARoute() throws JMSException {
        browser.go("/jms");
        browser.click("#routes-tab");
        browser.seeText("#routes", "VirtualTopics (built in)");
        browser.click("#jms-create-route");
        browser.type("#name", "alias");
        browser.type("#from", "queue://ALIAS");
        browser.choose("#mode", "Forward");
        browser.typeArea("#to", "queue://ALIAS");
        browser.click("#submit");
        browser.seeText("#to", "in a cycle");
        browser.typeArea("#to", "queue://REAL\ntopic://REAL");
        browser.picture("jms-route-form");
        browser.click("#submit");
        browser.seeText("#preview", "Can then send to the targets");
        browser.seeGone("#from");
        browser.click("#submit");
        browser.seeText("#routes", "queue://REAL, topic://REAL");
        browser.picture("jms-routes");
        try (JMSContext jms = factory.createContext()) {
            jms.createProducer().send(jms.createQueue("ALIAS"), "routed");
            JMSConsumer consumer = jms.createConsumer(jms.createQueue("REAL"));
            assertEquals("routed", consumer.receive(TIMEOUT_MS).getBody(String.class));
        }
        browser.click("[data-action=jms-delete][data-row='alias']");
        browser.click("#confirm");
        browser.seeTextGone("#routes", "ALIAS");
    }

    @Test
    void showsWhatADuplicateWindowHasDropped() {
        browser.go("/jms");
        browser.click("#policies-tab");
        browser.click("#jms-create-policy");
        browser.type("#pattern", "KEYED");
        submit("#duplicateWindowMs", "600000");
        browser.seeText("#policies", "KEYED");
        try (JMSContext jms = factory.createContext()) {
            for (String body : List.of("a", "b", "c")) {
                jms.createProducer()
                        .setProperty("_AMQ_DUPL_ID", "k")
                        .send(jms.createQueue("KEYED"), body);
            }
        }
        browser.go("/jms/queue?name=KEYED");
        browser.seeText("#repeats", "2");
        browser.seeText("#alarm-JMS_REPEAT_DIFFERS", "the key 'k'");
        browser.picture("jms-repeats");
    }

    @Test
    void dropsTheMessagesOfASlowSubscriber() {
        browser.go("/jms");
        browser.click("#policies-tab");
        browser.click("#jms-create-policy");
        browser.type("#pattern", "TICKS");
        browser.choose("#slowSubscriber", "Drop oldest");
        browser.picture("jms-slow-subscriber-policy");
        submit("#messagesMax", "1");
        browser.seeText("#policies", "slowSubscriber=dropOldest");
        try (JMSContext jms = factory.createContext()) {
            jms.createConsumer(jms.createTopic("TICKS"));
            List.of("a", "b", "c")
                    .forEach(body -> jms.createProducer().send(jms.createTopic("TICKS"), body));
            browser.go("/jms/topic?name=TICKS");
            browser.seeText("#losses", "slow subscribers: 2");
            browser.tallPicture("jms-slow-subscriber");
            assertEquals(
                    2, node.query("jms", "show", "TICKS", "--topic").findValue("dropped").asInt());
            browser.go("/alarms");
            browser.seeText("#alarms", "JMS subscriber lost messages");
        }
    }

    @Test
    void inspectsADestinationByCommandLine() {
        node.run("jms", "put-policy", "CLI.*", "messagesMax=7");
        assertEquals(
                2,
                node.run("jms", "put", "CLI.A", "messagesMax=2").findValue("messagesMax").asInt());
        assertEquals(
                7,
                node.run("jms", "put", "CLI.A", "messagesMax=").findValue("messagesMax").asInt());
        assertEquals(
                List.of("CLI.A"), node.query("jms", "match", "CLI.*").findValuesAsText("name"));
        String id =
                node.run("jms", "send", "CLI.A", "hello", "--property", "n:long=5")
                        .findValue("id")
                        .asText();
        assertEquals(1, node.query("jms", "show", "CLI.A").findValue("depth").asInt());
        assertEquals(0, node.query("jms", "consumers", "CLI.A").size());
        String details =
                CommandLine.runOnNode(node.home(), "jms", "browse", "CLI.A", "--details").out();
        assertTrue(details.contains(id) && details.contains("Long"), details);
        assertTrue(node.query("jms", "policies").findValuesAsText("pattern").contains("CLI.*"));
        assertEquals(
                0,
                CommandLine.runOnNode(node.home(), "jms", "delete-policy", "CLI.*", "--yes")
                        .code());
    }

    private void submit(String field, String value) {
        browser.type(field, value);
        browser.click("#submit");
        browser.seeGone(field);
    }
}
