package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.Queue;

/** Browses, retries, resends and purges the messages of queues and topics, in both languages. */
@Tag("full")
@Tag("console")
final class MessageWorkConsoleTest {

    private static final long TIMEOUT_MS = 60_000;

    @AutoClose private Browser browser;
    @AutoClose private ConsoleNode node;
    private String language = "";

    @ParameterizedTest
    @ValueSource(strings = {"en-US", "zh-CN"})
    @CarriesOut(view = "JMS topic", value = "MOVE_JMS_MESSAGES")
    @CarriesOut(view = "JMS queue", value = "PURGE_JMS_MESSAGES")
    void queuesAndTopicsAreSafeToWorkWith(String tag, TestInfo test) throws Exception {
        Browser.assumeInstalled();
        language = tag;
        node = ConsoleNode.start();
        browser = Browser.open(node.url(), tag);
        ConsoleNode.setUp(browser, node.home());
        try (JMSContext jms =
                new WaystationConnectionFactory("waystation://" + node.nameServer())
                        .createContext(JMSContext.SESSION_TRANSACTED)) {
            browseAndRetry(jms);
            retryIntoTopic(jms);
            cancelScheduled(jms);
        }
        purgeQueue();
        resend();
        seeDeadLetter();
        purgeTopic();
        AuditRecords.check(test, List.of(node.home()));
    }

    private void browseAndRetry(JMSContext jms) {
        node.run("jms", "put", "IN", "deliveriesMax=1");
        Queue queue = jms.createQueue("IN");
        jms.createProducer().send(queue, "{\"order\":17}".getBytes(StandardCharsets.UTF_8));
        jms.createProducer()
                .setDeliveryDelay(TimeUnit.HOURS.toMillis(1))
                .setJMSType("late")
                .send(queue, "later");
        jms.commit();
        try (JMSConsumer consumer = jms.createConsumer(queue)) {
            assertNotNull(consumer.receive(TIMEOUT_MS));
            assertEquals(
                    List.of("HELD", "SCHEDULED"),
                    node.query("jms", "browse", "IN").findValuesAsText("state"));
            browser.go("/messages?topic=jms%3AIN");
            browser.seeText("#messages", text("Held", "投递中"));
            browser.seeText("#messages", text("Scheduled", "定时"));
            browser.seeText("#detail", "\"order\" : 17");
            picture("browse");
            jms.rollback();
        }
        node.run("jms", "send", "DLQ", "stray");
        browser.go("/jms/queue?name=IN");
        browser.click("#jms-retry-dead-letters");
        picture("retry");
        browser.click("#submit");
        browser.seeNotification(text("Messages retried: 1.", "已重试 1 条消息。"));
        browser.go("/jms/queue?name=DLQ");
        browser.click("#jms-retry");
        browser.click("#submit");
        browser.seeText("body", text("so have no origin: 1.", "1 条消息是直接发送到该队列的"));
        picture("retry-failed");
    }

    private void retryIntoTopic(JMSContext jms) {
        node.run("jms", "put", "NEWS", "--topic", "deliveriesMax=1");
        JMSConsumer consumer = jms.createSharedDurableConsumer(jms.createTopic("NEWS"), "archive");
        node.run("jms", "send", "NEWS", "--topic", "news");
        assertNotNull(consumer.receive(TIMEOUT_MS));
        jms.rollback();
        browser.go("/jms/topic?name=NEWS");
        browser.click("#jms-retry-dead-letters");
        browser.click("#submit");
        assertEquals("news", consumer.receiveBody(String.class, TIMEOUT_MS));
        jms.commit();
        assertEquals(
                0,
                node.run("jms", "retry-dead-letters", "NEWS", "--topic")
                        .findValue("messages")
                        .asInt());
    }

    private void cancelScheduled(JMSContext jms) throws Exception {
        Outcome routed =
                CommandLine.run(
                        Map.of("WAYSTATION_PASSWORD", ConsoleNode.PASSWORD),
                        "",
                        "jms",
                        "put-route",
                        "audit",
                        "copy",
                        "queue://REMINDERS",
                        "queue://AUDIT",
                        "--console=" + node.url(),
                        "--user=" + ConsoleNode.ADMINISTRATOR);
        assertEquals(0, routed.code(), routed::toString);
        for (int hours = 4; hours > 0; hours--) {
            jms.createProducer()
                    .setDeliveryDelay(TimeUnit.HOURS.toMillis(hours))
                    .send(jms.createQueue("REMINDERS"), "reminder " + hours);
        }
        jms.commit();
        JsonNode listed = node.query("jms", "scheduled", "AUDIT");
        assertEquals(
                List.of("reminder 1", "reminder 2", "reminder 3", "reminder 4"),
                listed.findValuesAsText("preview"));
        String job = listed.findValuesAsText("jobId").getLast();
        assertEquals(1, node.run("jms", "cancel", "--job", job).findValue("messages").asInt());
        assertEquals(
                0,
                node.run("jms", "cancel", "--job", job, "--dry-run").findValue("messages").asInt());

        browser.go("/messages?topic=jms-scheduled%3A");
        browser.clickCell("#messages", "reminder 1");
        browser.seeText("#detail", "reminder 1");
        picture("scheduled");
        browser.click("#jms-cancel-one");
        picture("scheduled-cancel");
        browser.click("#confirm");
        browser.seeTextGone("#messages", "reminder 1");

        browser.go("/jms/queue?name=REMINDERS");
        browser.see("#jms-scheduled");
        picture("scheduled-queue");
        browser.click("#jms-scheduled");
        browser.click("#jms-cancel-all");
        browser.seeText("body", text("Messages to cancel: 2.", "将取消 2 条消息。"));
        picture("scheduled-cancel-all");
        browser.click("#confirm");
        browser.seeNotification(text("Scheduled messages cancelled: 2", "已取消 2 条定时消息。"));
        assertEquals(
                List.of(), node.query("jms", "scheduled", "REMINDERS").findValuesAsText("preview"));
        assertEquals(
                List.of("later", "reminder 2", "reminder 3"),
                node.query("jms", "scheduled").findValuesAsText("preview"));
    }

    private void purgeQueue() {
        browser.go("/jms/queue?name=IN");
        browser.click("#jms-purge");
        browser.type("#selector", "JMSType = 'late'");
        picture("purge-form");
        browser.click("#submit");
        browser.seeText("body", text("to delete: 1.", "将删除 1 条"));
        picture("purge-preview");

        browser.click("#confirm");
        browser.seeText("#depth", "1");
        undo("/jms", "IN");
        assertEquals(2, node.query("jms", "show", "IN").findValue("depth").asInt());
    }

    private void resend() {
        node.run("topic", "create", "orders", "--queues", "1");
        try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()));
                Producer producer = client.producer(ProducerOptions.group("P"))) {
            producer.send(
                    Message.of("orders", "first".getBytes(StandardCharsets.UTF_8))
                            .withKey("k")
                            .withTag(" t ")
                            .withOrderingKey("customer")
                            .withProperty("note", " one\ntwo = 2 "));
        }
        browser.go("/messages?topic=orders");
        browser.rowAction("#messages", "first", "resend-message");
        browser.see("#send-properties");
        picture("resend");
        browser.click("#submit");
        browser.seeGone("#send-properties");
        try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()))) {
            List<String> expected = List.of(" t ", "customer", " one\ntwo = 2 ");
            assertEquals(
                    List.of(expected, expected),
                    client.admin().messagesByKey("orders", "k", 10).stream()
                            .map(each ->
                                    Stream.of("TAGS", "__SHARDINGKEY", "note")
                                            .map(each.properties()::get)
                                            .toList())
                            .toList());
        }
    }

    private void seeDeadLetter() {
        node.run("group", "create", "billing");
        try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()))) {
            client.puller("billing").commit(new MessageQueue("orders", node.brokerGroup(), 0), 0);
        }
        node.run("group", "skip", "billing", "orders", node.brokerGroup(), "0", "0");
        browser.go("/messages?topic=%25DLQ%25billing");
        browser.seeText("#messages", "first");
        picture("dead-letters");
        assertEquals(List.of(), new PageTour(browser).layoutFaults());
        browser.clickCell("#messages", "first");
        browser.seeText("#detail", text("An operator skipped it.", "运维人员跳过了该消息。"));
        picture("dead-letter");
        assertEquals(List.of(), new PageTour(browser).layoutFaults());
    }

    private void purgeTopic() {
        browser.go("/topics/details?name=orders");
        browser.click("#purge-topic");
        browser.seeText("body", text("for 24 hours", "24 小时内"));
        picture("purge-topic");
        browser.click("#submit");
        browser.seeGone("#permanent");
        assertEquals(List.of(), node.bodies("orders"));
        undo("/topics", "orders");
        assertEquals(List.of("first", "first"), node.bodies("orders"));
    }

    private void undo(String page, String name) {
        browser.go(page);
        browser.click("#recently-deleted");
        browser.seeText("#deleted", text("Purged", "已清空"));
        browser.rowAction("#deleted", name, "undo");
        picture("undo-" + name);
        browser.click("#confirm");
        browser.seeNotification(name + text(" is restored.", " 已恢复。"));
    }

    private String text(String english, String chinese) {
        return language.equals("en-US") ? english : chinese;
    }

    private void picture(String name) {
        browser.picture("queues-" + name + "-" + language);
    }
}
