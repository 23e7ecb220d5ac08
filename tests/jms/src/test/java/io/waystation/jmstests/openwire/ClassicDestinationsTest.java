package io.waystation.jmstests.openwire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jmstests.protocols.StompClient;
import io.waystation.system.drill.QueuePlugins;

import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.Topic;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tests that destinations are scheduled, browsed and destroyed as with ActiveMQ Classic. */
class ClassicDestinationsTest extends OpenWireFixture {
    private static final long DELAY_MS = 3_000;

    @Test
    void aScheduledMessageReachesTheSubscribersThatExistWhenItIsDue() throws Exception {
        Topic topic = session.createTopic(name);
        Session durable = connect("jms.clientID=" + name).createSession();
        Session amqp = IS_CLASSIC ? session : amqpSession();
        MessageConsumer stopped = session.createConsumer(topic);
        List<String> senders =
                IS_CLASSIC ? List.of("openwire") : List.of("openwire", "amqp", "stomp");
        try (StompClient stomp = IS_CLASSIC ? null : stomp()) {
            schedule(session, "openwire");
            if (!IS_CLASSIC) {
                schedule(amqp, "amqp");
                stomp.confirm(
                        "SEND",
                        "stomp",
                        "destination:/topic/" + name,
                        "AMQ_SCHEDULED_DELAY:" + DELAY_MS);
            }
        }

        stopped.close();
        MessageConsumer restarted = session.createConsumer(topic);
        durable.createDurableSubscriber(topic, "late").close();

        expect(restarted, senders.toArray(String[]::new));
        expect(durable.createDurableSubscriber(topic, "late"), senders.toArray(String[]::new));
    }

    @Test
    void aBrowserShowsWhatAConsumerHasNotAcknowledged() throws Exception {
        List<String> texts = List.of("received", "b".repeat(1_100_000), "prefetched", "waiting");
        send(queue, texts.toArray(String[]::new));
        MessageConsumer consumer =
                connect("jms.prefetchPolicy.queuePrefetch=3")
                        .createSession(Session.CLIENT_ACKNOWLEDGE)
                        .createConsumer(queue);
        awaitPrefetched(consumer, 3);
        expect(consumer, "received");

        for (Session own : IS_CLASSIC ? List.of(session) : List.of(session, amqpSession())) {
            List<String> browsed = textsOf(own.createBrowser(own.createQueue(name)));
            assertEquals(texts.size(), browsed.size());
            assertEquals(texts, browsed);
        }
    }

    @Test
    void aQueueIsDestroyedOnceItHasNoConsumer() throws Exception {
        send(queue, "old");
        MessageConsumer consumer = session.createConsumer(queue);
        assertInUse(queue);
        consumer.close();

        destroy(queue);
        destroy(queue);

        expectInQueue();
    }

    @Test
    void aTopicIsDestroyedOnceItHasNoSubscription() throws Exception {
        Topic topic = session.createTopic(name + ".A");
        Session own = connect("jms.clientID=" + name).createSession();
        own.createDurableSubscriber(topic, "offline").close();
        assertInUse(topic);
        own.unsubscribe("offline");
        MessageConsumer wildcard = session.createConsumer(session.createTopic(name + ".*"));
        assertInUse(topic);
        wildcard.close();

        destroy(topic);
    }

    @Test
    void aDestinationWithScheduledMessagesIsNotDestroyed() throws Exception {
        classicDiffers("keeps scheduled messages outside their destination");
        for (Destination destination : List.of(queue, session.createTopic(name))) {
            Message message = session.createMessage();
            message.setLongProperty("AMQ_SCHEDULED_DELAY", TimeUnit.HOURS.toMillis(1));
            session.createProducer(destination).send(message);

            String refusal =
                    assertThrows(JMSException.class, () -> destroy(destination)).getMessage();

            assertTrue(refusal.contains("has scheduled messages"), refusal);
        }
    }

    private void assertInUse(Destination destination) {
        String refusal = assertThrows(JMSException.class, () -> destroy(destination)).getMessage();
        assertTrue(refusal.matches(".* has .*(consumers|subscription).*"), refusal);
    }

    private void destroy(Destination destination) throws JMSException {
        ((ActiveMQConnection) connection).destroyDestination((ActiveMQDestination) destination);
    }

    private void schedule(Session sender, String text) throws JMSException {
        Message message = sender.createTextMessage(text);
        message.setLongProperty("AMQ_SCHEDULED_DELAY", DELAY_MS);
        sender.createProducer(sender.createTopic(name)).send(message);
    }

    private Session amqpSession() throws JMSException {
        Connection started =
                closeLater(
                        new JmsConnectionFactory(
                                        "amqp://127.0.0.1:" + QueuePlugins.shared().port("amqp"))
                                .createConnection());
        started.start();
        return started.createSession();
    }

    private static StompClient stomp() throws Exception {
        return StompClient.connect(QueuePlugins.shared().port("stomp"), "1.2");
    }

    private static List<String> textsOf(QueueBrowser browser) throws JMSException {
        List<String> texts = new ArrayList<>();
        for (Object each : Collections.list((Enumeration<?>) browser.getEnumeration())) {
            texts.add(text((Message) each));
        }
        return texts;
    }
}
