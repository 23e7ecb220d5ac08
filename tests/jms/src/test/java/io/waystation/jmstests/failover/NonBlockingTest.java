package io.waystation.jmstests.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.Waystation;
import io.waystation.drill.cluster.TcpRelay;
import io.waystation.jmstests.JmsFixture;
import io.waystation.system.drill.TestCluster;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import javax.jms.Connection;
import javax.jms.DeliveryMode;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Session;
import javax.jms.TemporaryQueue;

/** Tests {@code blockOnAcknowledge=false} and {@code blockOnNonPersistentSend=false}. */
class NonBlockingTest extends JmsFixture {
    private static final int UNCONFIRMED_SENDS_MAX = 2_048;

    private final BlockingQueue<JMSException> problems = new LinkedBlockingQueue<>();
    private RelayedBroker broker;

    private Connection connectThroughRelay() throws Exception {
        broker = closeLater(new RelayedBroker());
        Connection relayed =
                connect(broker.factory("blockOnAcknowledge=false&blockOnNonPersistentSend=false"));
        relayed.setExceptionListener(problems::add);
        return relayed;
    }

    private static MessageProducer nonPersistent(Session sender) throws JMSException {
        MessageProducer producer = sender.createProducer(null);
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        return producer;
    }

    @Test
    void onlyAPersistentSendWaitsAndAllArriveOnceInOrder() throws Exception {
        Session sender = connectThroughRelay().createSession();
        MessageProducer producer = nonPersistent(sender);
        broker.relay.hold(TcpRelay.Direction.BACKWARD);

        producer.send(queue, sender.createTextMessage("a"));
        producer.send(queue, sender.createTextMessage("b"));
        Future<?> persistent =
                inBackground(() ->
                        producer.send(
                                queue,
                                sender.createTextMessage("c"),
                                DeliveryMode.PERSISTENT,
                                4,
                                0));

        MessageConsumer consumer = session.createConsumer(queue);
        expect(consumer, "a", "b", "c");
        assertFalse(persistent.isDone());
        broker.dropSockets();
        persistent.get();
        sender.close();
        expect(consumer);
        assertNull(problems.poll());
    }

    @Test
    void unconfirmedSendsAreBoundedAndACloseWaitsForThem() throws Exception {
        Connection relayed = connectThroughRelay();
        Session sender = relayed.createSession();
        MessageProducer producer = nonPersistent(sender);
        String[] texts = numbers(0, UNCONFIRMED_SENDS_MAX + 10);
        AtomicInteger returned = new AtomicInteger();
        broker.relay.hold(TcpRelay.Direction.FORWARD);

        Future<?> sending =
                inBackground(() -> {
                    for (String text : texts) {
                        producer.send(queue, sender.createTextMessage(text));
                        returned.incrementAndGet();
                    }
                    relayed.close();
                });

        Awaitility.await()
                .atMost(Duration.ofMillis(WAIT_MS))
                .until(() -> returned.get() >= UNCONFIRMED_SENDS_MAX - 1);
        assertBlocked(sending);
        assertEquals(UNCONFIRMED_SENDS_MAX - 1, returned.get());
        broker.relay.release();
        sending.get();
        expectInQueue(texts);
    }

    @Test
    void aSendThatFailsDuringTheCloseReachesTheExceptionListener() throws Exception {
        Connection relayed = connectThroughRelay();
        Session sender = relayed.createSession();
        TemporaryQueue replies = session.createTemporaryQueue();
        MessageProducer producer = nonPersistent(sender);
        replies.delete();
        Message reply = sender.createTextMessage("late");
        broker.relay.hold(TcpRelay.Direction.FORWARD);

        producer.send(replies, reply);
        Future<?> closing = inBackground(relayed::close);
        assertBlocked(closing);
        broker.relay.release();

        JMSException problem = next(problems);
        assertEquals("INVALID_DESTINATION", problem.getErrorCode());
        assertTrue(problem.getMessage().contains(reply.getJMSMessageID()), problem.getMessage());
        closing.get();
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.CLIENT_ACKNOWLEDGE})
    void lostSocketsRepeatNoMessage(int mode) throws Exception {
        send(queue, numbers(0, 400));
        Connection relayed = connectThroughRelay();
        MessageConsumer consumer = relayed.createSession(mode).createConsumer(queue);

        for (String expected : numbers(0, 400)) {
            Message message = next(consumer);
            assertEquals(expected, text(message));
            message.acknowledge();
            if (expected.endsWith("99")) {
                broker.dropSockets();
            }
        }

        expect(consumer);
        relayed.close();
        expectInQueue();
        assertNull(problems.poll());
    }

    @Test
    void anAcknowledgementThatComesTooLateIsReported() throws Exception {
        send(queue, "a");
        Session receiver = connectThroughRelay().createSession(Session.CLIENT_ACKNOWLEDGE);
        Message message = next(receiver.createConsumer(queue));
        broker.relay.hold(TcpRelay.Direction.FORWARD);
        broker.relay.reset();

        inBackground(message::acknowledge).get(WAIT_MS, TimeUnit.MILLISECONDS);

        expectInQueue("a");
        broker.dropSockets();
        String problem = next(problems).getMessage();
        assertTrue(problem.startsWith("An acknowledgement failed"), problem);
    }

    @Test
    void theAcknowledgementsOfAnIdleReceiverAreNotHeld() throws Exception {
        send(queue, numbers(0, 600));
        Connection relayed = connectThroughRelay();
        MessageConsumer consumer = relayed.createSession().createConsumer(queue);
        for (String expected : numbers(0, 500)) {
            assertEquals(expected, text(next(consumer)));
        }

        Awaitility.await().atMost(Duration.ofMillis(WAIT_MS)).until(() -> depth() == 100);
    }

    private long depth() throws Exception {
        JmsFields request =
                new JmsFields().with(JmsField.DESTINATION, JmsAddress.queue(queue.getQueueName()));
        try (Waystation client = TestCluster.shared().connect()) {
            JmsFields listing = client.admin().jms(JmsCommand.LIST_DESTINATIONS, request);
            return (Long)
                    listing.get(JmsField.ITEMS).getFirst().get(JmsField.PROPERTIES).get("depth");
        }
    }
}
