package io.waystation.jmstests.spec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;

import javax.jms.DeliveryMode;
import javax.jms.Message;
import javax.jms.MessageFormatException;
import javax.jms.MessageNotWriteableException;
import javax.jms.TextMessage;

/** Tests message headers and properties (JMS 2.0, chapter 3). */
class MessageHeadersTest extends SpecFixture {
    @Test
    void sendSetsHeadersThatTheReceiverSees() throws Exception {
        Message sent = session.createMessage();
        sent.setJMSMessageID("ID:ignored");
        sent.setJMSPriority(1);
        sent.setJMSCorrelationID("订单-1");
        sent.setJMSType("order");
        sent.setJMSReplyTo(topic);
        long before = System.currentTimeMillis();
        session.createProducer(queue).send(sent, DeliveryMode.NON_PERSISTENT, 7, 600_000);
        assertTrue(sent.getJMSMessageID().startsWith("ID:"));
        assertNotEquals("ID:ignored", sent.getJMSMessageID());
        assertTrue(sent.getJMSTimestamp() >= before);
        assertTrue(sent.getJMSExpiration() >= before + 600_000);

        Message received = next(session.createConsumer(queue));
        assertEquals(sent.getJMSMessageID(), received.getJMSMessageID());
        assertEquals(sent.getJMSTimestamp(), received.getJMSTimestamp());
        assertEquals(sent.getJMSExpiration(), received.getJMSExpiration());
        assertEquals(sent.getJMSDeliveryTime(), received.getJMSDeliveryTime());
        assertEquals(7, received.getJMSPriority());
        assertEquals(DeliveryMode.NON_PERSISTENT, received.getJMSDeliveryMode());
        assertEquals("订单-1", received.getJMSCorrelationID());
        assertEquals("order", received.getJMSType());
        assertEquals(queue, received.getJMSDestination());
        assertEquals(topic, received.getJMSReplyTo());
    }

    @Test
    void headersHaveDefaults() throws Exception {
        Message received = roundTrip(session.createMessage());
        assertEquals(4, received.getJMSPriority());
        assertEquals(DeliveryMode.PERSISTENT, received.getJMSDeliveryMode());
        assertEquals(0, received.getJMSExpiration());
        assertNull(received.getJMSReplyTo());
        assertFalse(received.getJMSRedelivered());
        assertEquals(1, deliveryCount(received));
    }

    @Test
    void binaryCorrelationIdsSurvive() throws Exception {
        byte[] id = {0, -1, -128, 65};
        Message message = session.createMessage();
        message.setJMSCorrelationIDAsBytes(id);
        assertArrayEquals(id, roundTrip(message).getJMSCorrelationIDAsBytes());
    }

    @Test
    void aForeignMessageKeepsABinaryCorrelationId() throws Exception {
        byte[] id = {0, -1, -128, 65};
        Message content = session.createMessage();
        content.setJMSCorrelationIDAsBytes(id);
        Message foreign = foreign(content, "getJMSCorrelationID", () -> null);
        assertArrayEquals(id, roundTrip(foreign).getJMSCorrelationIDAsBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"setJMSDeliveryTime", "getJMSCorrelationIDAsBytes"})
    void aForeignMessageNeedNotSupportEveryHeader(String method) throws Exception {
        referenceDiffers("requires the binary correlation ID");
        Message foreign =
                foreign(
                        session.createMessage(),
                        method,
                        () -> {
                            throw new UnsupportedOperationException(method);
                        });
        foreign.setJMSType("order");
        assertEquals("order", roundTrip(foreign).getJMSType());
    }

    /**
     * Simulates another provider's message with a proxy that delegates to {@code content}, except
     * for one replaced method.
     */
    private static Message foreign(Message content, String methodName, Callable<?> replacement) {
        InvocationHandler handler =
                (proxy, method, arguments) ->
                        method.getName().equals(methodName)
                                ? replacement.call()
                                : method.invoke(content, arguments);
        return (Message)
                Proxy.newProxyInstance(
                        Message.class.getClassLoader(), new Class<?>[] {Message.class}, handler);
    }

    @Test
    void clearingPropertiesKeepsTheDeliveryCount() throws Exception {
        Message sent = session.createMessage();
        sent.setIntProperty("x", 1);
        Message received = roundTrip(sent);
        received.clearProperties();
        assertFalse(received.propertyExists("x"));
        assertEquals(1, deliveryCount(received));
    }

    @Test
    void propertiesKeepTheirTypes() throws Exception {
        List<Object> values =
                Arrays.asList(
                        true,
                        (byte) -1,
                        (short) 2,
                        3,
                        Long.MIN_VALUE,
                        1.5f,
                        Double.NaN,
                        "",
                        "a\1b\2😀",
                        null);
        Message message = session.createMessage();
        for (int i = 0; i < values.size(); i++) {
            message.setObjectProperty("p" + i, values.get(i));
        }
        Message received = roundTrip(message);
        for (int i = 0; i < values.size(); i++) {
            assertEquals(values.get(i), received.getObjectProperty("p" + i));
        }
    }

    @Test
    void missingPropertiesReadLikeNull() throws Exception {
        Message message = session.createMessage();
        assertFalse(message.getBooleanProperty("x"));
        assertNull(message.getStringProperty("x"));
        assertEachThrows(
                NumberFormatException.class,
                () -> message.getByteProperty("x"),
                () -> message.getShortProperty("x"),
                () -> message.getIntProperty("x"),
                () -> message.getLongProperty("x"));
        assertEachThrows(
                NullPointerException.class,
                () -> message.getFloatProperty("x"),
                () -> message.getDoubleProperty("x"));
    }

    @Test
    void invalidPropertiesAreRejected() throws Exception {
        Message message = session.createMessage();
        assertEachThrows(
                IllegalArgumentException.class,
                () -> message.setIntProperty("", 1),
                () -> message.setIntProperty(null, 1));
        assertThrows(
                MessageFormatException.class,
                () -> message.setObjectProperty("x", new ArrayList<>()));
    }

    @Test
    void receivedPropertiesAndBodyAreReadOnlyUntilCleared() throws Exception {
        TextMessage received = (TextMessage) roundTrip(session.createTextMessage("a"));
        assertThrows(MessageNotWriteableException.class, () -> received.setIntProperty("x", 1));
        received.clearProperties();
        received.setIntProperty("x", 1);
        assertEquals("a", received.getText());
        assertThrows(MessageNotWriteableException.class, () -> received.setText("b"));
        received.clearBody();
        assertNull(received.getText());
        received.setText("b");
        assertEquals(1, roundTrip(received).getIntProperty("x"));
    }
}
