package io.waystation.jmstests.spec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

import javax.jms.BytesMessage;
import javax.jms.JMSException;
import javax.jms.MapMessage;
import javax.jms.Message;
import javax.jms.MessageEOFException;
import javax.jms.MessageFormatException;
import javax.jms.MessageNotReadableException;
import javax.jms.MessageNotWriteableException;
import javax.jms.ObjectMessage;
import javax.jms.StreamMessage;
import javax.jms.TextMessage;

/** Tests message bodies, type conversions and other providers' messages (JMS 2.0, chapter 3). */
class MessageBodiesTest extends SpecFixture {
    private static final Map<Object, String> READABLE_AS =
            Map.of(
                    true,
                    "Boolean String",
                    (byte) 1,
                    "Byte Short Int Long String",
                    (short) 1,
                    "Short Int Long String",
                    'c',
                    "Char String",
                    1,
                    "Int Long String",
                    1L,
                    "Long String",
                    1f,
                    "Float Double String",
                    1d,
                    "Double String",
                    "1",
                    "Boolean Byte Short Int Long Float Double String");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Boolean", "Byte", "Short", "Char", "Int", "Long", "Float", "Double", "String"
            })
    void valuesConvertAsSpecified(String type) throws Exception {
        for (Object value : READABLE_AS.keySet()) {
            MapMessage map = session.createMapMessage();
            map.setObject("x", value);
            assertConverts(
                    value,
                    type,
                    () -> MapMessage.class.getMethod("get" + type, String.class).invoke(map, "x"));
            StreamMessage stream = session.createStreamMessage();
            stream.writeObject(value);
            stream.reset();
            assertConverts(
                    value, type, () -> StreamMessage.class.getMethod("read" + type).invoke(stream));
            if (!type.equals("Char") && !(value instanceof Character)) {
                map.setObjectProperty("x", value);
                assertConverts(
                        value,
                        type,
                        () ->
                                Message.class
                                        .getMethod("get" + type + "Property", String.class)
                                        .invoke(map, "x"));
            }
        }
    }

    private static void assertConverts(Object value, String type, Callable<Object> read)
            throws Exception {
        if (!READABLE_AS.get(value).contains(type)) {
            assertInstanceOf(
                    MessageFormatException.class,
                    assertThrows(Exception.class, read::call, value.getClass().getName())
                            .getCause());
            return;
        }
        switch (read.call()) {
            case Number number -> assertEquals(1.0, number.doubleValue());
            case Boolean flag -> assertEquals(value.equals(true), flag);
            case Object other -> assertEquals(value.toString(), other.toString());
        }
    }

    @Test
    void textDistinguishesNullFromEmpty() throws Exception {
        for (String text : Arrays.asList(null, "", "消息😀\0".repeat(10_000))) {
            assertEquals(
                    text, ((TextMessage) roundTrip(session.createTextMessage(text))).getText());
        }
    }

    @Test
    void bytesAreReadInTheOrderWritten() throws Exception {
        BytesMessage message = session.createBytesMessage();
        message.writeByte((byte) -1);
        message.writeObject(2L);
        message.writeUTF("é");
        message.writeBytes(new byte[] {1, 2, 3}, 1, 2);
        assertEachThrows(
                MessageNotReadableException.class, message::readByte, message::getBodyLength);
        assertThrows(NullPointerException.class, () -> message.writeObject(null));
        assertThrows(MessageFormatException.class, () -> message.writeObject(List.of()));

        BytesMessage received = (BytesMessage) roundTrip(message);
        assertEquals(255, received.readUnsignedByte());
        assertEquals(2, received.readLong());
        assertEquals("é", received.readUTF());
        assertThrows(MessageEOFException.class, received::readInt);
        byte[] rest = new byte[3];
        assertEquals(2, received.readBytes(rest));
        assertArrayEquals(new byte[] {2, 3, 0}, rest);
        assertEquals(-1, received.readBytes(rest));
        assertThrows(MessageNotWriteableException.class, () -> received.writeInt(1));
    }

    @Test
    void failedStreamReadDoesNotAdvance() throws Exception {
        StreamMessage message = session.createStreamMessage();
        message.writeString("x");
        message.writeObject(null);
        assertThrows(MessageNotReadableException.class, message::readString);
        StreamMessage received = (StreamMessage) roundTrip(message);
        assertThrows(NumberFormatException.class, received::readInt);
        referenceDiffers("advances after a NumberFormatException");
        assertEquals("x", received.readString());
        assertNull(received.readObject());
        assertThrows(MessageEOFException.class, received::readObject);
    }

    @Test
    void streamArraysAreReadInPieces() throws Exception {
        StreamMessage message = session.createStreamMessage();
        message.writeBytes(new byte[] {1, 2, 3, 4});
        message.writeInt(5);
        StreamMessage received = (StreamMessage) roundTrip(message);
        byte[] piece = new byte[2];
        assertEquals(2, received.readBytes(piece));
        assertEquals(2, received.readBytes(piece));
        assertArrayEquals(new byte[] {3, 4}, piece);
        assertEquals(-1, received.readBytes(piece));
        assertEquals(5, received.readInt());
    }

    @Test
    void objectsAreSnapshots() throws Exception {
        ArrayList<String> list = new ArrayList<>(List.of("a"));
        ObjectMessage message = session.createObjectMessage(list);
        list.add("b");
        assertEquals(List.of("a"), ((ObjectMessage) roundTrip(message)).getObject());
    }

    @Test
    void getBodyChecksTheType() throws Exception {
        MapMessage map = session.createMapMessage();

        map.setChar("c", 'c');
        assertEquals(Map.of("c", 'c'), roundTrip(map).getBody(Map.class));
        assertFalse(map.isBodyAssignableTo(String.class));
        referenceDiffers("does not return null for a message or map without a body");
        assertNull(session.createMessage().getBody(String.class));
        StreamMessage stream = session.createStreamMessage();
        stream.writeInt(1);
        assertFalse(stream.isBodyAssignableTo(Object.class));
        assertEachThrows(
                MessageFormatException.class,
                () -> map.getBody(String.class),
                () -> stream.getBody(Object.class),
                () -> session.createTextMessage("a").getBody(Integer.class));

        assertNull(session.createMapMessage().getBody(Boolean.class));
    }

    @Test
    void foreignMessagesAreSentAndGetTheirHeaders() throws Exception {
        BytesMessage bytes = session.createBytesMessage();
        bytes.writeInt(1);
        MapMessage map = session.createMapMessage();
        map.setInt("x", 2);
        StreamMessage stream = session.createStreamMessage();
        stream.writeInt(3);
        assertEquals(1, sendAsForeign(BytesMessage.class, bytes).readInt());
        assertEquals(2, sendAsForeign(MapMessage.class, map).getInt("x"));
        assertEquals(3, sendAsForeign(StreamMessage.class, stream).readInt());
        assertEquals(
                4, sendAsForeign(ObjectMessage.class, session.createObjectMessage(4)).getObject());
        assertEquals(
                "5", sendAsForeign(TextMessage.class, session.createTextMessage("5")).getText());
    }

    private <T extends Message> T sendAsForeign(Class<T> type, T content) throws JMSException {
        InvocationHandler forward =
                (proxy, method, arguments) -> {
                    try {
                        return method.invoke(content, arguments);
                    } catch (ReflectiveOperationException e) {
                        throw e.getCause();
                    }
                };
        Message foreign =
                (Message)
                        Proxy.newProxyInstance(
                                type.getClassLoader(), new Class<?>[] {type}, forward);
        foreign.setLongProperty("p", 9);
        Message received = roundTrip(foreign);
        assertEquals(9L, received.getObjectProperty("p"));
        assertEquals(foreign.getJMSMessageID(), received.getJMSMessageID());
        assertEquals(queue, foreign.getJMSDestination());
        return type.cast(received);
    }
}
