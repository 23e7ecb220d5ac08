package io.waystation.jmstests.openwire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.QueuePlugins;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.RemoveInfo;
import org.apache.activemq.util.ByteSequence;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

/** Tests what programs rely on beyond the specification, because ActiveMQ Classic does it. */
class ClassicBehaviourTest extends OpenWireFixture {
    @Test
    void theQueueOfAVirtualTopicCollectsBeforeItsFirstConsumer() throws Exception {
        classicDiffers("has other commands");
        queue = session.createQueue("Consumer.A.VirtualTopic." + name);
        QueuePlugins.shared().cluster().command("n1", "jms", "put", queue.getQueueName());

        send(session.createTopic("VirtualTopic." + name), "early");

        expectInQueue("early");
    }

    @ParameterizedTest
    @ValueSource(strings = {"A", "*"})
    void theDestinationOfAVirtualTopicsMessageIsItsQueue(String consumerName) throws Exception {
        String topic = "VirtualTopic." + name;
        queue = session.createQueue("Consumer.A." + topic);
        session.createConsumer(queue).close();
        MessageConsumer consumer =
                session.createConsumer(
                        session.createQueue("Consumer." + consumerName + "." + topic));

        send(session.createTopic(topic), "order");

        ActiveMQMessage message = (ActiveMQMessage) next(consumer);
        assertEquals(queue, message.getJMSDestination());
        assertEquals(session.createTopic(topic), message.getOriginalDestination());
    }

    @Test
    void aDeadLetterNamesItsCauseAndItsOrigin() throws Exception {
        Message sent = session.createTextMessage("poison");
        session.createProducer(queue).send(sent, DeliveryMode.PERSISTENT, 4, 3_600_000);
        Session failing =
                connect("jms.redeliveryPolicy.maximumRedeliveries=0")
                        .createSession(true, Session.SESSION_TRANSACTED);
        String id = next(failing.createConsumer(queue)).getJMSMessageID();
        failing.rollback();

        ActiveMQMessage letter = (ActiveMQMessage) deadLetter(id);

        assertEquals(queue, letter.getOriginalDestination());
        String cause = letter.getStringProperty("dlqDeliveryFailureCause");
        assertTrue(
                cause.startsWith("java.lang.Throwable: Delivery[1] exceeds redelivery policy"),
                cause);
        assertEquals(sent.getJMSExpiration(), letter.getLongProperty("originalExpiration"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theClientsPolicyDecidesUnlessAnOperatorHasSetALimit(boolean isSet) throws Exception {
        classicDiffers("has other policies");
        if (isSet) {
            QueuePlugins.shared().cluster().command("n1", "jms", "put", name, "deliveriesMax=10");
        }
        send(queue, "stubborn");
        String id;
        try (Connection own = connect(NO_DELAY + "&jms.redeliveryPolicy.maximumRedeliveries=-1")) {
            Session worker = own.createSession(true, Session.SESSION_TRANSACTED);
            MessageConsumer consumer = worker.createConsumer(queue);
            for (int i = 0; i < 12; i++) {
                next(consumer);
                worker.rollback();
            }
            id = next(consumer).getJMSMessageID();
        }
        if (isSet) {
            assertEquals("stubborn", text(deadLetter(id)));
        } else {
            expect(
                    connect("jms.redeliveryPolicy.maximumRedeliveries=-1")
                            .createSession(false, Session.AUTO_ACKNOWLEDGE)
                            .createConsumer(queue),
                    "stubborn");
        }
    }

    /** The .NET client closes a session in this way if it has received nothing. */
    @Test
    void theSequenceId0CountsNoDelivery() throws Exception {
        send(queue, "prefetched");
        ActiveMQConnection own = (ActiveMQConnection) connect("");
        ActiveMQMessageConsumer idle =
                (ActiveMQMessageConsumer)
                        own.createSession(false, Session.AUTO_ACKNOWLEDGE).createConsumer(queue);
        awaitPrefetched(idle, 1);
        RemoveInfo close = new RemoveInfo(idle.getConsumerId().getParentId());
        close.setLastDeliveredSequenceId(0);
        own.syncSendPacket(close);

        assertFalse(next(session.createConsumer(queue)).getJMSRedelivered());
    }

    /** An emoji in standard UTF-8, a word in Latin-1, one in GBK, and a zero byte. */
    @ParameterizedTest
    @ValueSource(strings = {"41f09f9880", "4772fcdf65", "d6d0cec4", "410042"})
    void aTextKeepsTheBytesThatTheCppClientHasSent(String hex) throws Exception {
        byte[] raw = HexFormat.of().parseHex(hex);
        byte[] content = ByteBuffer.allocate(4 + raw.length).putInt(raw.length).put(raw).array();
        ActiveMQTextMessage sent = new ActiveMQTextMessage();
        sent.setContent(new ByteSequence(content));
        session.createProducer(queue).send(sent);

        ByteSequence received =
                ((ActiveMQTextMessage) next(session.createConsumer(queue))).getContent();

        received.compact();
        assertArrayEquals(content, received.getData());
    }

    /** ActiveMQ's resource adapter does this with each connection that it returns to its pool. */
    @Test
    void aConnectionLogsInAgainAfterItsCleanup() throws Exception {
        ActiveMQConnection pooled = (ActiveMQConnection) connect("jms.clientID=" + name);
        for (String use : List.of("first", "second")) {
            pooled.doCleanup(true);
            pooled.setClientID(name + use);
            pooled.start();
            Session own = pooled.createSession(false, Session.AUTO_ACKNOWLEDGE);
            own.createProducer(queue).send(own.createTextMessage(use));
            expect(own.createConsumer(queue), use);
        }
        assertNull(problems.poll());
    }

    @Test
    void aMessageThatExpiresInThePrefetchDoesNotFailTheCommit() throws Exception {
        Session worker =
                connect("jms.nonBlockingRedelivery=true")
                        .createSession(true, Session.SESSION_TRANSACTED);
        MessageConsumer consumer = worker.createConsumer(queue);
        MessageProducer producer = session.createProducer(queue);
        Message brief = session.createTextMessage("brief");
        producer.send(brief, DeliveryMode.PERSISTENT, 4, 3_000);
        producer.send(session.createTextMessage("lasting"));
        long expirationMs = brief.getJMSExpiration();
        Awaitility.await().until(() -> System.currentTimeMillis() > expirationMs);

        expect(consumer, "lasting");
        worker.commit();

        consumer.close();
        expectInQueue();
    }

    @Test
    @Tag("full")
    @Tag("jms")
    void anIdleConnectionOutlastsTheInitialDelayOfItsKeepAlives() throws Exception {
        ActiveMQConnection idle =
                (ActiveMQConnection) connect("wireFormat.maxInactivityDuration=5000");
        long endMs = System.currentTimeMillis() + 20_000;

        Awaitility.await()
                .atMost(Duration.ofMillis(WAIT_MS))
                .until(() -> idle.isTransportFailed() || System.currentTimeMillis() > endMs);

        assertNull(problems.poll());
        assertFalse(idle.isTransportFailed());
    }

    @Test
    void aConsumerWithAHigherPriorityFillsItsPrefetchFirst() throws Exception {
        MessageConsumer ordinary = session.createConsumer(queue);
        MessageConsumer preferred =
                session.createConsumer(
                        session.createQueue(
                                name + "?consumer.priority=10&consumer.prefetchSize=3"));
        // The node grants a consumer's credit after it has confirmed the consumer.
        send(session.createQueue(name + ".OTHER"), "barrier");

        send(queue, numbers(0, 5));

        expect(ordinary, "3", "4");
        expect(preferred, "0", "1", "2");
    }

    @Test
    void theFirstMessageOfAGroupIsMarked() throws Exception {
        Queue retroactive = session.createQueue(name + "?consumer.retroactive=true");
        MessageConsumer consumer = session.createConsumer(retroactive);
        for (String expected : List.of("a true", "a false", "b true")) {
            Message sent = session.createMessage();
            sent.setStringProperty("JMSXGroupID", expected.substring(0, 1));
            session.createProducer(queue).send(sent);
            Message received = next(consumer);
            assertEquals(
                    expected,
                    received.getStringProperty("JMSXGroupID")
                            + " "
                            + received.getBooleanProperty("JMSXGroupFirstForConsumer"));
        }
    }
}
