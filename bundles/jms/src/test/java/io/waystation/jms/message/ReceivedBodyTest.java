package io.waystation.jms.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.InvalidClassException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

import javax.jms.JMSException;
import javax.jms.MessageFormatException;

/** Tests the decoding of message bodies, which come from other programs and are not trusted. */
class ReceivedBodyTest {
    private record Order(int number) implements Serializable {}

    @Test
    void jdkValuesAndCollectionsAreAllowedByDefault() throws Exception {
        Object[] values = {
            BigDecimal.TEN,
            LocalDate.EPOCH,
            new UUID(1, 2),
            new int[][] {{1}},
            new ConcurrentHashMap<>(Map.of("a", List.of(1L)))
        };
        assertArrayEquals(values, (Object[]) deserialize(serialize(values), ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*",
                "io.waystation",
                "other, io.waystation.*",
                "io.waystation.jms.message.ReceivedBodyTest"
            })
    void listedClassesAreAllowed(String list) throws Exception {
        assertEquals(new Order(1), deserialize(serialize(new Order(1)), list));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "io.way"})
    void otherClassesAreRefusedWhereverTheyAre(String list) throws Exception {
        for (Serializable body :
                List.<Serializable>of(new Order[0], new ArrayList<>(List.of(new Order(1))))) {
            byte[] serialized = serialize(body);
            String refusal =
                    assertThrows(MessageFormatException.class, () -> deserialize(serialized, list))
                            .getMessage();
            assertTrue(refusal.contains("allowedClasses=" + Order.class.getName() + " "), refusal);
        }
    }

    @Test
    void aDamagedArrayLengthAllocatesNothing() throws Exception {
        byte[] serialized = serialize(new long[0]);
        ByteBuffer.wrap(serialized).putInt(serialized.length - Integer.BYTES, Integer.MAX_VALUE);
        assertInstanceOf(
                InvalidClassException.class,
                assertThrows(MessageFormatException.class, () -> deserialize(serialized, ""))
                        .getCause());
    }

    @Test
    void aMalformedMapIsDeliveredAsBytes() throws Exception {
        JmsFields envelope =
                new JmsFields()
                        .with(JmsField.DESTINATION, JmsAddress.queue("q"))
                        .with(JmsField.BODY_TYPE, JmsBodyType.MAP)
                        .with(JmsField.BODY, new byte[] {1});
        assertArrayEquals(
                new byte[] {1},
                new MessageCodec(ClassAllowList.ALL, address -> {})
                        .decode(envelope, JmsAddress.queue("q"), 1, () -> {})
                        .getBody(byte[].class));
    }

    private static byte[] serialize(Serializable object) throws JMSException {
        WaystationObjectMessage message = new WaystationObjectMessage();
        message.setObject(object);
        return message.encodeBody();
    }

    private static Object deserialize(byte[] serialized, String allowed) throws JMSException {
        return new WaystationObjectMessage(serialized, ClassAllowList.parse(allowed)).getObject();
    }
}
