package io.waystation.jmstests.spec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

import javax.jms.IllegalStateRuntimeException;
import javax.jms.InvalidDestinationRuntimeException;
import javax.jms.InvalidSelectorRuntimeException;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSProducer;
import javax.jms.JMSRuntimeException;
import javax.jms.Message;
import javax.jms.MessageFormatRuntimeException;
import javax.jms.MessageNotWriteableRuntimeException;

/**
 * Tests the simplified API of JMS 2.0: {@code JMSContext}, {@code JMSProducer} and {@code
 * JMSConsumer}.
 */
class SimplifiedApiTest extends SpecFixture {
    @Test
    void bodiesAreSentAndReceivedDirectly() {
        JMSContext context = closeLater(factory.createContext());
        context.createProducer()
                .send(queue, "a")
                .send(queue, new byte[] {1})
                .send(queue, Map.<String, Object>of("x", 1))
                .send(queue, 2L);
        JMSConsumer consumer = context.createConsumer(queue);
        assertEquals("a", consumer.receiveBody(String.class));
        assertArrayEquals(new byte[] {1}, consumer.receiveBody(byte[].class, WAIT_MS));
        assertEquals(Map.of("x", 1), consumer.receiveBody(Map.class, WAIT_MS));
        assertEquals(2L, consumer.receiveBody(Long.class, WAIT_MS));
        assertNull(consumer.receiveBodyNoWait(String.class));
    }

    @Test
    void eachProducerHasItsOwnOptions() throws Exception {
        JMSContext context = closeLater(factory.createContext());
        context.createProducer()
                .setPriority(8)
                .setJMSType("t")
                .setProperty("p", 1)
                .send(queue, "a");
        Message message = next(session.createConsumer(queue));
        assertEquals(
                List.of(8, "t", 1),
                List.of(
                        message.getJMSPriority(),
                        message.getJMSType(),
                        message.getIntProperty("p")));
        referenceDiffers("shares options between the producers of a context");
        assertEquals(4, context.createProducer().getPriority());
    }

    @Test
    void messageWithWrongBodyTypeStaysAtHeadOfQueue() throws Exception {
        send(queue, "a", "b");
        JMSConsumer consumer = closeLater(factory.createContext()).createConsumer(queue);
        assertThrows(
                MessageFormatRuntimeException.class,
                () -> consumer.receiveBody(Long.class, WAIT_MS));
        referenceDiffers("consumes the message");
        Message again = consumer.receive(WAIT_MS);
        assertEquals("a", text(again));
        assertFalse(again.getJMSRedelivered());
        assertThrows(
                MessageFormatRuntimeException.class,
                () -> consumer.receiveBody(Long.class, WAIT_MS));
        consumer.close();
        expectInQueue("b");
    }

    @Test
    void contextsShareAConnectionUntilTheLastCloses() throws Exception {
        JMSContext first = factory.createContext();
        first.setClientID(name);
        try (JMSContext second = first.createContext(JMSContext.SESSION_TRANSACTED)) {
            first.close();
            assertEquals(name, second.getClientID());
            second.createProducer().send(queue, "a");
            second.commit();
        }
        expect(connectAs(name).createSession().createConsumer(queue), "a");
    }

    @Test
    void autoStartCanBeDisabled() throws Exception {
        send(queue, "a");
        JMSContext context = closeLater(factory.createContext(JMSContext.CLIENT_ACKNOWLEDGE));
        context.setAutoStart(false);
        JMSConsumer consumer = context.createConsumer(queue);
        assertNull(consumer.receive(QUIET_MS));
        context.start();
        assertEquals("a", text(consumer.receive(WAIT_MS)));
        context.acknowledge();
        context.close();
        expectInQueue();
    }

    @Test
    void exceptionsAreUnchecked() throws Exception {
        JMSContext context = closeLater(factory.createContext());
        JMSProducer producer = context.createProducer();
        Message readOnly = roundTrip(session.createMessage());
        assertEachThrows(
                JMSRuntimeException.class,
                () -> factory.createContext(-1),
                () -> producer.setPriority(-1));
        assertEachThrows(
                InvalidDestinationRuntimeException.class,
                () -> producer.send(null, "a"),
                () -> context.unsubscribe(name));
        assertEachThrows(
                MessageFormatRuntimeException.class,
                () -> producer.send(queue, (Message) null),
                () -> producer.setProperty("p", List.of()));
        assertThrows(
                InvalidSelectorRuntimeException.class, () -> context.createConsumer(queue, "="));
        assertThrows(
                MessageNotWriteableRuntimeException.class,
                () -> producer.setProperty("p", 1).send(queue, readOnly));
        assertEachThrows(
                IllegalStateRuntimeException.class,
                context::commit,
                () -> context.setClientID("late"));
    }
}
