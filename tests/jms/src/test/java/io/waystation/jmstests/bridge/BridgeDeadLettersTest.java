package io.waystation.jmstests.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.IndividualDeadLetterStrategy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.function.Consumer;

import javax.jms.Connection;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.Session;
import javax.jms.TextMessage;

/** Tests that the dead letters of ActiveMQ Classic can be retried in Waystation. */
@Tag("full")
@Tag("migration")
final class BridgeDeadLettersTest extends ClassicFixture {
    private static Consumer<BrokerService> individual(String queuePrefix) {
        IndividualDeadLetterStrategy strategy = new IndividualDeadLetterStrategy();
        strategy.setQueuePrefix(queuePrefix);
        strategy.setDestinationPerDurableSubscriber(true);
        PolicyEntry entry = new PolicyEntry();
        entry.setDeadLetterStrategy(strategy);
        PolicyMap policies = new PolicyMap();
        policies.setDefaultEntry(entry);
        return service -> service.setDestinationPolicy(policies);
    }

    private void reject(String queue, int messages) throws JMSException {
        theirs.sendNumbers(queue, 0, messages);
        try (Session session = theirs.connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
            for (int i = 0; i < messages; i++) {
                Application.receive(consumer);
                session.rollback();
            }
        }
    }

    private JsonNode retry(String queue) {
        return admin.api().post("/jms/queues/" + queue + "/retry", Map.of());
    }

    @Test
    void theyReturnToTheirQueue() throws Exception {
        startClassic(_ -> {});
        reject("ORDERS", 3);
        reject("INVOICES", 1);
        bridge("all", "INBOUND", ">");
        admin.await("all", "moved", 4);
        JsonNode queue = admin.api().get("/jms/queues/ActiveMQ.DLQ");
        assertTrue(queue.path("holdsDeadLetters").asBoolean(), queue::toString);
        try (var browser = ours.session.createBrowser(ours.session.createQueue("ActiveMQ.DLQ"))) {
            Message first = (Message) browser.getEnumeration().nextElement();
            assertEquals("ORDERS", first.getStringProperty("JMS_WaystationOrigin"));
            assertEquals("DELIVERY_LIMIT", first.getStringProperty("JMS_WaystationReason"));
        }
        assertEquals(4, retry("ActiveMQ.DLQ").path("messages").asInt());
        ours.expectNumbers("ORDERS", 0, 3);
        assertNull(ours.receive("INVOICES").getStringProperty("JMS_WaystationOrigin"));
    }

    @Test
    void theyReturnFromIndividualQueuesAndToASubscription() throws Exception {
        startClassic(individual("DEAD."));
        admin.api().put("/jms/policies/PAYMENTS", Map.of("deadLetterQueue", "DEAD.{name}"));
        reject("PAYMENTS", 2);
        try (Connection connection = classic.factory().createConnection()) {
            connection.setClientID("shop");
            connection.start();
            Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
            MessageConsumer subscriber =
                    session.createDurableSubscriber(session.createTopic("PRICES"), "prices");
            publish(theirs, "PRICES", 0, 1);
            Application.receive(subscriber);
            session.rollback();
        }
        bridge("all", "INBOUND", ">");
        admin.await("all", "moved", 3);
        JsonNode retried = admin.api().post("/jms/queues/PAYMENTS/retry-dead-letters", Map.of());
        assertEquals(2, retried.path("messages").asInt());
        ours.expectNumbers("PAYMENTS", 0, 2);

        String queue = "ActiveMQ.DLQ.Topic.PRICES.shop:prices";
        assertEquals(1, retry(queue).path("withoutOrigin").asInt());
        try (Connection connection = factory.createConnection()) {
            connection.setClientID("shop");
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            session.createDurableSubscriber(session.createTopic("PRICES"), "another");
            MessageConsumer subscriber =
                    session.createDurableSubscriber(session.createTopic("PRICES"), "prices");
            assertEquals(1, retry(queue).path("messages").asInt());
            assertEquals("0", ((TextMessage) Application.receive(subscriber)).getText());
        }
    }

    @Test
    void anOriginThatASenderHasSetDoesNotCount() throws Exception {
        startClassic(_ -> {});
        var direct = new ActiveMQConnectionFactory(classic.url);
        try (var context = direct.createContext()) {
            ActiveMQTextMessage message = (ActiveMQTextMessage) context.createTextMessage("mine");
            message.setOriginalDestination(new ActiveMQQueue("SALARIES"));
            message.setStringProperty("dlqDeliveryFailureCause", "redelivery policy");
            message.setStringProperty("JMS_WaystationOrigin", "SALARIES");
            message.setStringProperty("JMS_WaystationOriginKind", "queue");
            context.createProducer().send(context.createQueue("SHOP.DLQ"), message);
        }
        classic.createQueue("SALARIES");
        bridge("all", "INBOUND", ">");
        admin.await("all", "moved", 1);
        awaitQueue("all", "SALARIES", "depth", 0);
        assertEquals(1, retry("SHOP.DLQ").path("withoutOrigin").asInt());
        assertEquals(0, admin.depth("SALARIES"));
    }
}
