package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.jms.WaystationConnectionFactory;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import javax.jms.JMSContext;
import javax.jms.ObjectMessage;

/**
 * Migrates a queue from ActiveMQ Classic in the browser, from the plugin's installation to its
 * removal.
 */
@Tag("full")
@Tag("migration")
final class BridgeConsoleTest {
    private static final String QUEUE = "ORDERS.IN";
    private static final long TIMEOUT_MS = 60_000;

    private final String url = "tcp://127.0.0.1:" + FreePorts.allocate(1);

    @AutoClose("stop")
    private final BrokerService oldBroker = new BrokerService();

    @AutoClose private Browser browser;
    @AutoClose private ConsoleNode node;

    @Test
    @CarriesOut(
            view = "Bridges",
            value = {"SEE_BRIDGES", "CHANGE_REMOTE_BROKER", "CHANGE_BRIDGE", "CONTROL_BRIDGE"})
    void migratesAQueueThereAndBack(TestInfo test, @TempDir Path directory) throws Exception {
        Browser.assumeInstalled();
        oldBroker.setPersistent(false);
        oldBroker.setUseJmx(false);
        oldBroker.setDataDirectory("target/activemq");
        oldBroker.addConnector(url);
        oldBroker.start();
        node = ConsoleNode.start();
        browser = Browser.open(node.url(), "en-US");
        ConsoleNode.setUp(browser, node.home());
        browser.go("/plugins");
        browser.click("#install-migration-jms");
        browser.seeNotification("Continue under JMS > Bridges");
        addBroker();

        try (var theirs = new ActiveMQConnectionFactory(url).createContext();
                JMSContext ours =
                        new WaystationConnectionFactory("waystation://" + node.nameServer())
                                .createContext()) {
            theirs.createProducer()
                    .send(theirs.createQueue(QUEUE), new File("not allowed"))
                    .send(theirs.createQueue(QUEUE), "backlog");
            createBridge("orders", "From the remote broker to Waystation", ">");
            browser.seeText("#bridge-queues", QUEUE);
            try (var consumer = ours.createConsumer(ours.createQueue(QUEUE))) {
                assertEquals("backlog", consumer.receiveBody(String.class, TIMEOUT_MS));
                browser.picture("bridges");
                allowTheClassAndRetry();
                assertInstanceOf(ObjectMessage.class, consumer.receive(TIMEOUT_MS));
            }

            browser.rowAction("#bridges", "orders", "bridge-pause");
            browser.seeText("#bridges", "Paused");
            ours.createProducer().send(ours.createQueue(QUEUE), "returned");
            createBridge("back", "From Waystation to the remote broker", ">");
            var returned = theirs.createConsumer(theirs.createQueue(QUEUE)).receive(TIMEOUT_MS);
            assertEquals("returned", ((jakarta.jms.TextMessage) returned).getText());
        }
        restoreAndStart(directory.resolve("backup").toString());
        oldBroker.stop();
        browser.seeText("#bridge-problems", "Check that it runs");
        browser.picture("bridges-failed");
        browser.choose("#language", "中文");
        browser.seeText("#bridge-problems", "不可达");
        browser.picture("bridges-failed-chinese");
        browser.choose("#language", "English");
        browser.seeText("#bridge-problems", "Check that it runs");

        delete("#bridges", "orders");
        delete("#bridges", "back");
        delete("#remote-brokers", "legacy");
        assertEquals(0, node.run("bridge", "broker", "list").size());
        browser.go("/plugins");
        browser.rowAction("#plugins", "migration-jms", "remove-plugin");
        submit();
        browser.see("#install-migration-jms");
        assertEquals(
                List.of(),
                node.run("jms", "list").findValuesAsText("name").stream()
                        .filter(name -> name.startsWith("waystation"))
                        .toList());
        AuditRecords.check(test, List.of(node.home()));
    }

    private void addBroker() {
        browser.go("/bridges");
        browser.click("#bridge-add-broker");
        browser.type("#name", "legacy");
        browser.type("#url", url);
        browser.picture("bridge-broker");
        browser.click("#submit");
        List<Path> jars =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(Path::of)
                        .filter(jar ->
                                jar.getFileName()
                                        .toString()
                                        .matches(
                                                "(activemq-client|hawtbuf|slf4j-api|jakarta.jms-api).*"))
                        .toList();
        browser.see("#upload");
        jars.forEach(jar -> browser.upload("#upload", jar));
        jars.forEach(jar -> browser.seeText("#files", jar.getFileName().toString()));
        browser.picture("bridge-files");
        submit();
        browser.rowAction("#remote-brokers", "legacy", "bridge-test");
        browser.seeText("#test-result", "Connected with the client ActiveMQ");
        submit();
    }

    private void createBridge(String name, String direction, String destination) {
        browser.click("#bridge-create");
        browser.type("#name", name);
        browser.choose("#direction", direction);
        browser.type("#destination", destination);
        submit();
        browser.seeText("#bridges", "Running");
    }

    private void allowTheClassAndRetry() {
        browser.rowAction("#bridges", "orders", "bridge-aside");
        browser.seeText("body", "waystation.orders.aside");
        browser.click("#jms-browse");
        browser.seeText("body", "java.io.File is not allowed");
        browser.go("/bridges");
        browser.rowAction("#remote-brokers", "legacy", "bridge-edit");
        browser.type("#allowedClasses", "java.io.File");
        submit();
        browser.rowAction("#bridges", "orders", "bridge-retry");
    }

    private void restoreAndStart(String backup) {
        node.run("backup", "create", "--no-encryption", "--to", backup);
        delete("#bridges", "back");
        node.restart(() -> node.run("backup", "restore", backup, "--replace", "--settings"));
        browser.go("/");
        ConsoleNode.signIn(browser);
        browser.go("/bridges");
        browser.seeText("#bridge-problems", "back: A restore or a promotion has stopped");
        browser.rowAction("#bridges", "back", "bridge-start");
        submit();
        browser.seeText("#bridges", "Running");
    }

    private void delete(String grid, String row) {
        browser.rowAction(grid, row, "bridge-delete");
        submit();
        browser.seeTextGone(grid, row);
    }

    private void submit() {
        browser.click("#submit");
        browser.seeGone("#submit");
    }
}
