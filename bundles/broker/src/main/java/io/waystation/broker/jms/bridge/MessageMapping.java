package io.waystation.broker.jms.bridge;

import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.internal.log.MessageLimits;
import io.waystation.spi.log.MessageEntry;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Converts between JMS envelopes and RocketMQ messages, as {@code docs/tasks/jms-broker.md}
 * describes.
 */
final class MessageMapping {
    /** The maximum size of a message body that RocketMQ clients send or receive. */
    static final int BODY_BYTES_MAX = 4 << 20;

    /**
     * The size limit of exported properties. It leaves room for the properties that the broker adds
     * on a retry.
     */
    private static final int PROPERTIES_BYTES_MAX = 30_000;

    private static final int ZLIB = 0x300;
    private static final int IPV4_HOST_BYTES = 8;
    private static final String BODY_TYPE = "JMSBodyType";
    private static final List<String> BODY_TYPES =
            List.of("none", "text", "bytes", "map", "stream", "object");

    private MessageMapping() {}

    /**
     * Returns whether a RocketMQ message was exported from JMS by a bridge. Exported messages have
     * source port 0, whereas messages from clients always have a non-zero source port.
     */
    static boolean isExported(StoredMessage message) {
        return message.bornHost().port() == 0 && message.property(BODY_TYPE) != null;
    }

    /**
     * Converts a RocketMQ message to a JMS envelope that contains the complete body, regardless of
     * its size.
     */
    static JmsFields toJms(StoredMessage message, JmsAddress destination) {
        Map<String, String> source = MessageProperties.toMap(message.propertiesBytes());
        String replyTo = Objects.requireNonNullElse(source.get("JMSReplyTo"), "");
        String priority = Objects.requireNonNullElse(source.get("JMSPriority"), "");
        Map<String, @Nullable Object> properties = new LinkedHashMap<>();
        source.forEach((name, value) -> {
            if (!isReserved(name) && (!name.startsWith("JMS") || name.equals("JMSXGroupID"))) {
                properties.put(name, value);
            }
        });
        byte[] body = plainBody(message);
        if (body == null) {
            properties.put("JMS_WaystationCompressed", true);
        }
        boolean isText = body != null && "text".equalsIgnoreCase(source.get(BODY_TYPE));
        return new JmsFields()
                .with(JmsField.DESTINATION, destination)
                .with(
                        JmsField.MESSAGE_ID,
                        "ID:"
                                + source.getOrDefault(
                                        PropertyName.UNIQ_KEY, message.offsetMessageId()))
                .with(JmsField.TIMESTAMP, message.bornTimestamp())
                .with(
                        JmsField.PRIORITY,
                        priority.matches("[0-9]") ? Integer.valueOf(priority) : null)
                .with(JmsField.CORRELATION_ID, source.get("JMSCorrelationID"))
                .with(JmsField.TYPE, source.get("JMSType"))
                .with(
                        JmsField.REPLY_TO,
                        JmsAddress.isValidName(replyTo) ? JmsAddress.queue(replyTo) : null)
                .with(JmsField.PROPERTIES, properties)
                .with(JmsField.BODY_TYPE, isText ? JmsBodyType.TEXT : JmsBodyType.BYTES)
                .with(JmsField.BODY, body == null ? bytes(message.body()) : body);
    }

    /**
     * Converts a JMS message to a RocketMQ message. Returns null if its properties cannot be
     * represented in RocketMQ's format.
     */
    static @Nullable MessageDraft toRocketMq(JmsFields envelope, byte[] body, String topic) {
        Map<String, String> properties = properties(envelope);
        StringBuilder block = new StringBuilder();
        for (Map.Entry<String, String> property : properties.entrySet()) {
            if ((property.getKey() + property.getValue()).chars().anyMatch(c -> c == 1 || c == 2)) {
                return null;
            }
            block.append(property.getKey())
                    .append((char) 1)
                    .append(property.getValue())
                    .append((char) 2);
        }
        byte[] encoded = block.toString().getBytes(StandardCharsets.UTF_8);
        if (encoded.length > PROPERTIES_BYTES_MAX) {
            return null;
        }
        String keyList =
                properties.getOrDefault(PropertyName.UNIQ_KEY, "")
                        + " "
                        + properties.getOrDefault(PropertyName.KEYS, "");
        long[] keys =
                Arrays.stream(keyList.split(" ", -1))
                        .filter(key -> !key.isEmpty())
                        .limit(MessageEntry.KEYS_MAX)
                        .mapToLong(key -> KeyHash.of(topic, key))
                        .toArray();
        CRC32 crc = new CRC32();
        crc.update(body);
        return new MessageDraft(ByteBuffer.wrap(body), ByteBuffer.wrap(encoded))
                .checked((int) crc.getValue() & Integer.MAX_VALUE)
                .born(envelope.get(JmsField.TIMESTAMP, 0L), ByteBuffer.allocate(IPV4_HOST_BYTES))
                .tagged(properties.getOrDefault(PropertyName.TAGS, "").hashCode())
                .keyed(keys, keys.length);
    }

    private static Map<String, String> properties(JmsFields envelope) {
        Map<String, String> result = new LinkedHashMap<>();
        var own = envelope.find(JmsField.PROPERTIES);
        if (own != null) {
            own.forEach(
                    (name, value) -> put(result, isReserved(name) ? "JMS_" + name : name, value));
        }
        JmsAddress replyTo = envelope.find(JmsField.REPLY_TO);
        int bodyType = envelope.get(JmsField.BODY_TYPE, JmsBodyType.NONE);
        put(result, PropertyName.UNIQ_KEY, envelope.find(JmsField.MESSAGE_ID));
        put(result, "JMSCorrelationID", envelope.find(JmsField.CORRELATION_ID));
        put(result, "JMSType", envelope.find(JmsField.TYPE));
        put(result, "JMSPriority", envelope.find(JmsField.PRIORITY));
        put(result, "JMSReplyTo", replyTo == null ? null : replyTo.name());
        put(
                result,
                BODY_TYPE,
                BODY_TYPES.get(
                        bodyType >= 0 && bodyType < BODY_TYPES.size()
                                ? bodyType
                                : JmsBodyType.BYTES));
        return result;
    }

    private static void put(Map<String, String> properties, String name, @Nullable Object value) {
        if (value != null) {
            properties.put(
                    name,
                    value instanceof byte[] bytes
                            ? HexFormat.of().formatHex(bytes)
                            : value.toString());
        }
    }

    private static boolean isReserved(String name) {
        return PropertyName.isReserved(name)
                && !name.equals(PropertyName.TAGS)
                && !name.equals(PropertyName.KEYS);
    }

    /** Returns the uncompressed body, or null if it cannot be inflated within the size limit. */
    private static byte @Nullable [] plainBody(StoredMessage message) {
        if ((message.sysFlag() & SysFlag.COMPRESSED) == 0) {
            return bytes(message.body());
        }
        int method = message.sysFlag() & SysFlag.COMPRESSION_MASK;
        if (method != 0 && method != ZLIB) {
            return null;
        }
        try (Inflater inflater = new Inflater()) {
            inflater.setInput(message.body());
            byte[] plain = {};
            int length = 0;
            while (!inflater.finished()
                    && length == plain.length
                    && length <= MessageLimits.BODY_BYTES_MAX) {
                plain =
                        Arrays.copyOf(
                                plain,
                                Math.clamp(
                                        4L * length, 16 << 10, MessageLimits.BODY_BYTES_MAX + 1));
                length += inflater.inflate(plain, length, plain.length - length);
            }
            return inflater.finished() ? Arrays.copyOf(plain, length) : null;
        } catch (DataFormatException e) {
            return null;
        }
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
