package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.CommandLine;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.XAJMSContext;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Tests JMS management on a real node through the HTTP API, the command line and the console. */
@Tag("full")
@Tag("console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class JmsConsoleTest {
    private static final long TIMEOUT_MS = 60_000;

    @AutoClose private JMSContext jms;
    @AutoClose private Browser browser;
    @AutoClose private ConsoleNode node;
    private WaystationConnectionFactory factory;
    private Api api;

    @BeforeAll
    void start() throws Exception {
        Browser.assumeInstalled();
        node = ConsoleNode.start();
        browser = Browser.open(node.url(), "en-US");
        ConsoleNode.setUp(browser, node.home());
        api = new Api(node.url());
        assertEquals(200, api.signIn(ConsoleNode.ADMINISTRATOR, ConsoleNode.PASSWORD));
        factory = new WaystationConnectionFactory("waystation://" + node.nameServer());
        jms = factory.createContext();
    }

    @AfterEach
    void checkAuditRecords(TestInfo test) {
        AuditRecords.check(test, List.of(node.home()));
    }

    @Test
    void managesDestinationsByApi() throws Exception {
        assertEquals(401, new Api(node.url()).call("GET", "/jms/queues", ""));
        for (String path : List.of("/jms/queues/ORDERS.IN", "/jms/topics/ORDERS.IN")) {
            assertEquals(400, api.call("PUT", path, "{\"messagesMax\": -1}"));
            assertEquals(404, api.call("GET", path, ""));
            assertEquals(200, api.call("PUT", path, "{\"messagesMax\": 5}"));
            assertEquals(200, api.call("PUT", path, ""));
            assertTrue(ShownText.contains(api.get(path), "\"messagesMax\":5"));
            assertEquals(400, api.call("POST", path + "/purge", "{\"selektor\": \"a = 1\"}"));
            assertEquals(400, api.call("POST", path + "/purge?selector=a", ""));
        }
        JMSConsumer consumer = jms.createConsumer(jms.createQueue("ORDERS.IN"));
        assertEquals(409, api.call("DELETE", "/jms/queues/ORDERS.IN", ""));
        consumer.close();
        assertEquals(204, api.call("DELETE", "/jms/queues/ORDERS.IN", ""));
        assertEquals(204, api.call("DELETE", "/jms/topics/ORDERS.IN", ""));
    }

    @Test
    void managesMessagesByCommandLine() {
        String name = "jms/50% off";
        node.run("jms", "put", name, "deliveriesMax=3");
        send("cli", "one");
        assertEquals(1, node.run("jms", "move", "cli", name).findValue("messages").asInt());
        assertEquals(List.of("one"), node.query("jms", "browse", name).findValuesAsText("preview"));
        assertEquals(1, node.run("jms", "retry", name).findValue("messages").asInt());
        assertEquals(
                1,
                node.run("jms", "purge", "cli", "--yes", "--selector", "JMSPriority = 4")
                        .findValue("messages")
                        .asInt());
        assertEquals(0, CommandLine.runOnNode(node.home(), "jms", "delete", name, "--yes").code());
        assertFalse(node.query("jms", "list").findValuesAsText("name").contains(name));
    }

    @Test
    void previewsWhoGainsAccessThroughALink() throws Exception {
        assertEquals(
                200,
                api.call(
                        "POST",
                        "/client-users",
                        "{\"accessKey\": \"shop\", \"topics\": {\"a-link\": \"SUB\"}}"));
        assertEquals(200, api.call("PUT", "/jms/queues/a-link", ""));
        browser.go("/jms");
        browser.click(onRow("jms-edit", "queue a-link"));
        browser.type("#rocketmqTopic", "payroll");
        browser.click("#submit");
        browser.seeText("#preview", "Can then read the RocketMQ topic: shop");
        browser.seeText("#preview", "Can then send to the RocketMQ topic: no additional");
        browser.seeGone("#rocketmqTopic");
        browser.picture("jms-link");
        assertFalse(api.get("/jms/queues/a-link").contains("payroll"));

        browser.click("#submit");
        browser.seeGone("#preview");
        assertTrue(api.get("/jms/queues/a-link").contains("payroll"));
        assertEquals(204, api.call("DELETE", "/jms/queues/a-link", ""));
    }

    @Test
    void exchangesMessagesWithRocketMqClients() throws Exception {
        assertEquals(200, api.call("PUT", "/jms/queues/linked", "{\"rocketmqTopic\": \"linked\"}"));
        String compressed = "x".repeat(10_000);
        try (RocketClient client = ClientVersion.V4_9_8.connect(node.nameServer());
                JMSConsumer consumer = jms.createConsumer(jms.createQueue("linked"))) {
            client.producer("jms-test").send(Outgoing.of("linked", compressed));
            assertEquals(
                    compressed,
                    new String(
                            consumer.receiveBody(byte[].class, TIMEOUT_MS),
                            StandardCharsets.UTF_8));
        }
        send("linked", "from JMS");
        Awaitility.await()
                .atMost(Duration.ofMillis(TIMEOUT_MS))
                .untilAsserted(
                        () -> assertEquals(List.of(compressed, "from JMS"), node.bodies("linked")));
    }

    @Test
    @CarriesOut(
            view = "JMS",
            value = {
                "SEE_JMS",
                "SEE_MESSAGES",
                "PUT_JMS_DESTINATION",
                "MOVE_JMS_MESSAGES",
                "PURGE_JMS_MESSAGES",
                "DELETE_JMS_DESTINATION"
            })
    void managesAQueue() {
        send("a-source", "<b>hello</b>");
        for (int i = 1; i <= 100; i++) {
            send("a-source", "order-" + i);
        }
        browser.go("/jms");
        browser.click("#libraries-tab");
        browser.seeText("#jms-clients", "waystation-jms-javax-");
        browser.seeText("#jms-clients", "waystation-ra-jakarta-");
        assertEquals("PK", browser.download("#jms-clients a").substring(0, 2));
        browser.click("#destinations-tab");
        submit("#jms-create-queue", "#name", "a-target");
        browser.click(onRow("jms-browse", "queue a-source"));
        browser.seeText("#messages", "<b>hello</b>");

        browser.picture("jms-browser");

        browser.click("#next-page");
        browser.until(
                "the second page",
                () -> ShownText.contains(browser.firstRow("#messages"), "order-100"));
        browser.see("#next-page[disabled]");
        browser.click("#previous-page");
        browser.seeText("#messages", "<b>hello</b>");
        browser.go("/jms");
        browser.seeGone("#messages");
        submit(onRow("jms-move", "queue a-source"), "#target", "a-target");
        awaitAttribute("a-target", "depth", 101);
        submit(onRow("jms-edit", "queue a-target"), "#deliveriesMax", "7");
        awaitAttribute("a-target", "deliveriesMax", 7);
        browser.picture("jms");
        browser.click(onRow("jms-purge", "queue a-target"));
        browser.type("#selector", "JMSPriority = 4");
        browser.click("#submit");
        browser.click("#confirm");
        awaitAttribute("a-target", "depth", 0);
        browser.click(onRow("jms-delete", "queue a-target"));
        browser.click("#confirm");
        browser.seeTextGone("#destinations", "a-target");
    }

    @Test
    @CarriesOut(
            view = "JMS",
            value = {"DELETE_JMS_SUBSCRIPTION", "RESOLVE_JMS_TRANSACTION"})
    void removesASubscriptionAndResolvesATransaction() throws XAException {
        jms.createSharedDurableConsumer(jms.createTopic("prices"), "abandoned").close();
        try (XAJMSContext xa = factory.createXAContext()) {
            Xid xid = new Branch();
            xa.getXAResource().start(xid, XAResource.TMNOFLAGS);
            xa.createProducer().send(xa.createQueue("xa"), "in doubt");
            xa.getXAResource().end(xid, XAResource.TMSUCCESS);
            xa.getXAResource().prepare(xid);
        }
        assertEquals(
                List.of("abandoned"), node.query("jms", "subscriptions").findValuesAsText("name"));
        browser.go("/jms");
        browser.click("#subscriptions-tab");
        browser.seeText("#subscriptions", "abandoned");
        browser.click("[data-action=jms-unsubscribe]");
        browser.click("#confirm");
        browser.seeTextGone("#subscriptions", "abandoned");
        browser.seeGone("#confirm");
        browser.click("#transactions-tab");
        browser.seeText("#transactions", "prepared");
        browser.click("[data-action=jms-commit]");
        browser.click("#confirm");
        awaitAttribute("xa", "depth", 1);
        String xid = node.query("jms", "transactions").findValue("xid").asText();
        assertEquals(
                0,
                CommandLine.runOnNode(node.home(), "jms", "resolve", xid, "forget", "--yes")
                        .code());
        assertEquals(0, node.query("jms", "transactions").size());
    }

    private static String onRow(String action, String row) {
        return "[data-action=" + action + "][data-row='" + row + "']";
    }

    private void send(String queue, String text) {
        jms.createProducer().send(jms.createQueue(queue), text);
    }

    private void submit(String button, String field, String value) {
        browser.click(button);
        browser.type(field, value);
        browser.click("#submit");
        browser.seeGone(field);
    }

    private void awaitAttribute(String queue, String name, long value) {
        Awaitility.await()
                .atMost(Duration.ofMillis(TIMEOUT_MS))
                .until(() ->
                        ShownText.contains(
                                api.get("/jms/queues/" + queue), "\"" + name + "\":" + value));
    }

    private record Branch() implements Xid {
        @Override
        public int getFormatId() {
            return 1;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {1};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {2};
        }
    }
}
