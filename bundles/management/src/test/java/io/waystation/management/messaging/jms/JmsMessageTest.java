package io.waystation.management.messaging.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;

final class JmsMessageTest {

    @Test
    void showsBytesAsTextIfTheyAreValidUtf8() {
        byte[] json = "{\"订单\":1}".getBytes(StandardCharsets.UTF_8);
        assertEquals("{\"订单\":1}", preview(json, 100));
        assertEquals("{\"订", preview(json, 7));
        assertEquals("41ff", preview(new byte[] {'A', -1}, 100));
    }

    private static String preview(byte[] body, int bytes) {
        JmsFields envelope =
                new JmsFields()
                        .with(JmsField.DESTINATION, JmsAddress.queue("q"))
                        .with(JmsField.BODY_TYPE, JmsBodyType.BYTES)
                        .with(JmsField.BODY, body);
        JmsFields item =
                new JmsFields()
                        .with(JmsField.MESSAGE, envelope.encode())
                        .with(JmsField.DELIVERY_COUNT, 1);
        return JmsMessage.of(item, _ -> true, bytes).preview();
    }
}
