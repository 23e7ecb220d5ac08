package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.FreePorts;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Imports a configuration in the browser, and then uses ActiveMQ's client on both of its ports. */
@Tag("full")
@Tag("migration")
final class ActiveMqImportConsoleTest {
    private static final long TIMEOUT_MS = 60_000;
    private static final String XML =
            """
            <beans>
              <property-placeholder location="file:${activemq.conf}/credentials.properties"/>
              <broker brokerName="shop">
                <plugins>
                  <simpleAuthenticationPlugin><users>
                    <authenticationUser username="shop" password="${shop.password}" groups="shops"/>
                  </users></simpleAuthenticationPlugin>
                  <authorizationPlugin><map><authorizationMap><authorizationEntries>
                    <authorizationEntry queue="ORDERS.>" read="shops" write="shops" admin="shops"/>
                    <authorizationEntry queue="ActiveMQ.DLQ" read="shops"/>
                  </authorizationEntries></authorizationMap></map></authorizationPlugin>
                </plugins>
                <transportConnectors>
                  <transportConnector name="plain" uri="tcp://0.0.0.0:61616"/>
                  <transportConnector name="secure" uri="ssl://0.0.0.0:61617"/>
                  <transportConnector name="devices" uri="mqtt://0.0.0.0:1883"/>
                </transportConnectors>
              </broker>
            </beans>
            """;

    private final int port = FreePorts.allocate(2);

    @Test
    @CarriesOut(view = "ActiveMQ import", value = "IMPORT_ACTIVEMQ")
    void importsAConfiguration(TestInfo test, @TempDir Path directory) throws Exception {
        Browser.assumeInstalled();
        String ports = "protocol.ports=openwire@%d,openwire@%d".formatted(port, port + 1);
        try (ConsoleNode node = ConsoleNode.start(ports);
                Browser browser = Browser.open(node.url(), "en-US")) {
            ConsoleNode.setUp(browser, node.home());
            browser.go("/plugins");
            browser.click("#install-migration-jms");
            browser.seeNotification("Continue under JMS > Bridges");
            browser.openPage("jms");
            browser.click(Browser.tab("activemq-import"));
            browser.seeText(".view h2", "ActiveMQ import");

            Path xml = directory.resolve("activemq.xml");
            browser.upload("#upload", Files.writeString(xml, XML.replace("</plugins>", "")));
            browser.seeText("#outcome", "activemq.xml, line 18");
            browser.upload("#upload", Files.writeString(xml, XML));
            browser.seeText("#report", "Add the file credentials.properties");
            Path credentials = directory.resolve("credentials.properties");
            browser.upload("#upload", Files.writeString(credentials, "shop.password=kept secret"));
            browser.seeText("#outcome", "Unsupported: 1.");
            browser.seeText("#notes", "admin right");
            browser.picture("activemq-assessed");
            assertTrue(browser.download("#download-definitions").contains("messageOrder: arrival"));
            browser.click("#force");
            browser.click("#activemq-import");
            browser.seeText("#outcome", "The configuration was imported");
            browser.picture("activemq-imported");
            browser.go("/plugins");
            browser.seeText("#protocol-ports", ":" + (port + 1));
            AuditRecords.check(test, List.of(node.home()));

            behavesLikeActiveMq();
        }
    }

    private void behavesLikeActiveMq() throws JMSException {
        assertThrows(JMSSecurityException.class, () -> logIn(port, "wrong secret"));
        try (Connection first = connect(port, "kept secret");
                Connection second = connect(port + 1, "kept secret")) {
            first.start();
            second.start();
            Session sending = first.createSession();
            MessageProducer producer = sending.createProducer(sending.createQueue("ORDERS.IN"));
            List<String> steps = List.of("create", "update", "cancel");
            for (String step : steps) {
                TextMessage message = sending.createTextMessage(step);
                message.setStringProperty("JMSXGroupID", "order-1");
                producer.send(message, DeliveryMode.PERSISTENT, step.equals("cancel") ? 9 : 4, 0);
            }
            assertThrows(
                    JMSSecurityException.class,
                    () ->
                            sending.createProducer(sending.createQueue("WAGES"))
                                    .send(sending.createMessage()));

            Session receiving = second.createSession(Session.SESSION_TRANSACTED);
            MessageConsumer orders = receiving.createConsumer(receiving.createQueue("ORDERS.IN"));
            for (String step : steps) {
                assertEquals(step, orders.receive(TIMEOUT_MS).getBody(String.class));
            }
            receiving.commit();
            orders.close();
            producer.send(sending.createTextMessage("late"), DeliveryMode.PERSISTENT, 4, 1);
            MessageConsumer dead = receiving.createConsumer(receiving.createQueue("ActiveMQ.DLQ"));
            assertEquals("late", dead.receive(TIMEOUT_MS).getBody(String.class));
        }
    }

    private static void logIn(int port, String password) throws JMSException {
        try (Connection connection = connect(port, password)) {
            connection.start();
        }
    }

    private static Connection connect(int port, String password) throws JMSException {
        return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port)
                .createConnection("shop", password);
    }
}
