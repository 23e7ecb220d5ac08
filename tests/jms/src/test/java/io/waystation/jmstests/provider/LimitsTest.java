package io.waystation.jmstests.provider;

import static io.waystation.jms.error.JmsExceptions.runUnchecked;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jmstests.JmsFixture;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.Serializable;
import java.util.Random;

import javax.jms.Connection;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.Message;
import javax.jms.MessageFormatException;
import javax.jms.ObjectMessage;
import javax.jms.Queue;
import javax.jms.ResourceAllocationException;
import javax.jms.Session;
import javax.jms.TemporaryQueue;

/** Tests the size limits, naming rules and rejections that are specific to this provider. */
class LimitsTest extends JmsFixture {
    private static final int MIB = 1 << 20;

    private record Order(int number) implements Serializable {}

    @ParameterizedTest
    @ValueSource(ints = {MIB, MIB + 1, 5 * MIB})
    void largeBodiesAreBrowsedAndRedeliveredIntact(int size) throws Exception {
        byte[] body = new byte[size];
        new Random(size).nextBytes(body);
        JMSContext context = closeLater(factory.createContext(JMSContext.SESSION_TRANSACTED));
        context.createProducer().send(queue, body).send(queue, "after");
        context.commit();
        assertArrayEquals(
                body,
                ((Message) context.createBrowser(queue).getEnumeration().nextElement())
                        .getBody(byte[].class));
        JMSConsumer consumer = context.createConsumer(queue);
        assertNotNull(consumer.receive(WAIT_MS));
        context.rollback();
        assertArrayEquals(body, consumer.receiveBody(byte[].class, WAIT_MS));
        assertEquals("after", consumer.receiveBody(String.class, WAIT_MS));
        context.commit();
    }

    @Test
    @Tag("full")
    @Tag("jms")
    void theLargestBodyArrivesIntact() throws Exception {
        largeBodiesAreBrowsedAndRedeliveredIntact(100 * MIB);
    }

    @Test
    void aRefusedSendLeavesTheTransactionIntact() throws Exception {
        Connection requester = connect(factory);
        Queue deleted = requester.createSession().createTemporaryQueue();
        requester.close();
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        Message wide = transacted.createMessage();
        wide.setStringProperty("p", "x".repeat(MIB));
        sendIn(transacted, queue, "a");
        assertEachThrows(
                ResourceAllocationException.class,
                () -> sendIn(transacted, queue, "x".repeat(100 * MIB + 1)),
                () -> transacted.createProducer(queue).send(wide));
        assertThrows(InvalidDestinationException.class, () -> sendIn(transacted, deleted, "reply"));
        sendIn(transacted, queue, "b");
        transacted.commit();
        expectInQueue("a", "b");
    }

    @Test
    void namesAreFreeTextUpToTheLimit() throws Exception {
        Queue unusual = session.createQueue(name + " /%|*" + "队".repeat(250 - name.length()));
        send(unusual, "a");
        expect(session.createConsumer(unusual), "a");
        assertEachThrows(
                InvalidDestinationException.class,
                () -> session.createQueue(""),
                () -> session.createQueue(null),
                () -> session.createTopic("x".repeat(256)),
                () -> session.createQueue("a\nb"));
        TemporaryQueue temporary = session.createTemporaryQueue();
        send(session.createQueue(temporary.getQueueName()), "by name");
        expect(session.createConsumer(temporary), "by name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"prefetch=0", "prefetchBytes=1", "prefetch=10000&prefetchBytes=500"})
    void extremePrefetchOptionsDeliverEverything(String options) throws Exception {
        send(queue, numbers(0, 60));
        expect(connect(factoryWith(options)).createSession().createConsumer(queue), numbers(0, 60));
    }

    @Test
    void poisonMessageMovesToDeadLetterQueue() throws Exception {
        Message poison = session.createTextMessage("poison");
        session.createProducer(queue).send(poison);
        Session failing = connection.createSession(Session.SESSION_TRANSACTED);
        failing.createConsumer(queue)
                .setMessageListener(message -> runUnchecked(failing::rollback));
        expect(
                session.createConsumer(
                        session.createQueue("DLQ"),
                        "JMSMessageID = '" + poison.getJMSMessageID() + "'"),
                "poison");
    }

    @Test
    void deserializingApplicationClassesRequiresAllowedClasses() throws Exception {
        ObjectMessage received =
                (ObjectMessage) roundTrip(session.createObjectMessage(new Order(1)));
        String refusal =
                assertThrows(MessageFormatException.class, received::getObject).getMessage();
        String option = "allowedClasses=" + Order.class.getName();
        assertTrue(refusal.contains(option), refusal);
        session.createProducer(queue).send(received);
        assertEquals(
                new Order(1),
                next(connect(factoryWith(option)).createSession().createConsumer(queue))
                        .getBody(Order.class));
    }
}
