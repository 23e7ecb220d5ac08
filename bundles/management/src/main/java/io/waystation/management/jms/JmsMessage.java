package io.waystation.management.jms;

import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A browsed message. Its body is never deserialized.
 *
 * @param destination the destination to which the message was sent; for a dead letter, the original
 *     one
 * @param preview the first KiB of the body: text for a text message, otherwise hexadecimal; empty
 *     for a body that was sent in chunks
 */
public record JmsMessage(
        String id,
        String destination,
        long timestampMs,
        int priority,
        int deliveryCount,
        String correlationId,
        Map<String, String> properties,
        int bodyBytes,
        String preview) {
    private static final int PREVIEW_BYTES = 1024;

    /**
     * One page of the messages in a JMS queue.
     *
     * @param next the cursor of the next page; empty on the last page
     */
    public record Page(List<JmsMessage> messages, String next) {}

    /** Decodes a message from one list item of a broker's response. */
    public static JmsMessage of(JmsFields item) {
        JmsFields envelope = JmsFields.decode(item.get(JmsField.MESSAGE));
        Map<String, String> properties = new TreeMap<>();
        if (envelope.has(JmsField.PROPERTIES)) {
            envelope.get(JmsField.PROPERTIES)
                    .forEach((name, value) -> properties.put(name, String.valueOf(value)));
        }
        byte[] body = envelope.get(JmsField.BODY, new byte[0]);
        int shown = Math.min(body.length, PREVIEW_BYTES);
        boolean isText = envelope.get(JmsField.BODY_TYPE, JmsBodyType.NONE) == JmsBodyType.TEXT;
        return new JmsMessage(
                envelope.get(JmsField.MESSAGE_ID, ""),
                envelope.get(JmsField.DESTINATION).name(),
                envelope.get(JmsField.TIMESTAMP, 0L),
                envelope.get(JmsField.PRIORITY, JmsProtocol.DEFAULT_PRIORITY),
                item.get(JmsField.DELIVERY_COUNT),
                envelope.get(JmsField.CORRELATION_ID, ""),
                Collections.unmodifiableMap(properties),
                envelope.get(JmsField.BODY_LENGTH, body.length),
                isText
                        ? new String(body, 0, shown, StandardCharsets.UTF_8)
                        : HexFormat.of().formatHex(body, 0, shown));
    }
}
