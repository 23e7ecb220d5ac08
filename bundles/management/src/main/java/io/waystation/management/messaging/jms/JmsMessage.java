package io.waystation.management.messaging.jms;

import io.waystation.management.ActionContext;
import io.waystation.management.Resource;
import io.waystation.management.messaging.BodyText;
import io.waystation.wire.jms.DeadLetterProperties;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A browsed message. Its body is never deserialized.
 *
 * @param destination the destination to which the message was sent; for a dead letter, the original
 *     one
 * @param preview the start of the body, by default one KiB: text if {@code isText}, otherwise
 *     hexadecimal; empty for a body that was sent in chunks
 * @param bodyType {@code none}, {@code text}, {@code bytes}, {@code map}, {@code stream} or {@code
 *     object}
 * @param headers every JMS header by name; empty if it is not set. Times are epoch milliseconds
 * @param propertyTypes the Java type of each property, such as {@code Integer}
 * @param deadLetter null unless the broker moved the message to a dead-letter or expiry queue
 * @param isBodyWithheld whether the preview is empty because the user may not read the body
 * @param isText whether it is a text message, or a bytes message whose body is valid UTF-8
 * @param dueAtMs when a scheduled message becomes available; otherwise 0
 * @param jobId the id with which a message in a list of scheduled ones is cancelled; otherwise
 *     empty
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
        String preview,
        String bodyType,
        Map<String, String> headers,
        Map<String, String> propertyTypes,
        @Nullable DeadLetter deadLetter,
        boolean isBodyWithheld,
        boolean isText,
        State state,
        long dueAtMs,
        String jobId) {

    /** Whether a consumer can receive a message now. */
    public enum State {
        WAITING,
        /** A consumer has not acknowledged it yet, or its transaction is open. */
        HELD,
        SCHEDULED
    }

    private static final int PREVIEW_BYTES = 1024;

    /** The names of the {@link JmsBodyType} constants, by value. */
    private static final List<String> BODY_TYPES =
            List.of("none", "text", "bytes", "map", "stream", "object");

    /**
     * Where, why and when a message became a dead letter.
     *
     * @param subscription the name of the topic subscription that it left, or empty
     * @param deliveries how often it had been delivered there
     */
    public record DeadLetter(
            String origin,
            String originKind,
            String subscription,
            String reason,
            long failedAtMs,
            long deliveries) {

        private static @Nullable DeadLetter of(Map<String, @Nullable Object> properties) {
            UnaryOperator<String> text = name -> Objects.toString(properties.get(name), "");
            return properties.get(DeadLetterProperties.FAILED_AT) instanceof Number time
                            && properties.get(DeadLetterProperties.DELIVERIES)
                                    instanceof Number count
                    ? new DeadLetter(
                            text.apply(DeadLetterProperties.ORIGIN),
                            text.apply(DeadLetterProperties.ORIGIN_KIND),
                            text.apply(DeadLetterProperties.SUBSCRIPTION),
                            text.apply(DeadLetterProperties.REASON),
                            time.longValue(),
                            count.longValue())
                    : null;
        }
    }

    /**
     * One page of the messages in a JMS queue.
     *
     * @param next the cursor of the next page; empty on the last page
     */
    public record Page(List<JmsMessage> messages, String next) {}

    /**
     * Decodes a message from one list item of a broker's response.
     *
     * @param bodies the test from {@link ActionContext#bodies}
     */
    public static JmsMessage of(JmsFields item, Predicate<Resource> bodies) {
        return of(item, bodies, PREVIEW_BYTES);
    }

    static JmsMessage of(JmsFields item, Predicate<Resource> bodies, int previewBytes) {
        JmsFields envelope = JmsFields.decode(item.get(JmsField.MESSAGE));
        Map<String, String> properties = new TreeMap<>();
        Map<String, String> types = new TreeMap<>();
        Map<String, @Nullable Object> typed = envelope.get(JmsField.PROPERTIES, Map.of());
        typed.forEach((name, value) -> {
            properties.put(name, String.valueOf(value));
            types.put(name, value == null ? "null" : value.getClass().getSimpleName());
        });
        int bodyType = envelope.get(JmsField.BODY_TYPE, JmsBodyType.NONE);
        byte[] body = envelope.get(JmsField.BODY, new byte[0]);
        String destination = envelope.get(JmsField.DESTINATION).name();
        boolean isBodyWithheld = !bodies.test(Resource.destination(destination));
        int shown = isBodyWithheld ? 0 : Math.min(body.length, previewBytes);
        boolean isText =
                bodyType == JmsBodyType.TEXT
                        || (bodyType == JmsBodyType.BYTES && BodyText.of(body).isText());
        // A preview must not end within a character.
        while (isText && shown > 0 && shown < body.length && (body[shown] & 0xC0) == 0x80) {
            shown--;
        }
        State state = item.has(JmsField.DELIVERY_TIME) ? State.SCHEDULED : State.WAITING;
        return new JmsMessage(
                envelope.get(JmsField.MESSAGE_ID, ""),
                destination,
                envelope.get(JmsField.TIMESTAMP, 0L),
                envelope.get(JmsField.PRIORITY, JmsProtocol.DEFAULT_PRIORITY),
                item.get(JmsField.DELIVERY_COUNT),
                envelope.get(JmsField.CORRELATION_ID, ""),
                Collections.unmodifiableMap(properties),
                envelope.get(JmsField.BODY_LENGTH, body.length),
                isText
                        ? new String(body, 0, shown, StandardCharsets.UTF_8)
                        : HexFormat.of().formatHex(body, 0, shown),
                bodyType >= 0 && bodyType < BODY_TYPES.size()
                        ? BODY_TYPES.get(bodyType)
                        : Integer.toString(bodyType),
                headers(envelope, item.get(JmsField.DELIVERY_COUNT)),
                Collections.unmodifiableMap(types),
                DeadLetter.of(typed),
                isBodyWithheld,
                isText,
                item.is(JmsField.HELD) ? State.HELD : state,
                item.get(JmsField.DELIVERY_TIME, 0L),
                item.get(JmsField.NAME, ""));
    }

    private static Map<String, String> headers(JmsFields envelope, int deliveryCount) {
        Map<String, String> headers = new LinkedHashMap<>();
        BiConsumer<String, @Nullable Object> add =
                (name, value) -> headers.put(name, Objects.toString(value, ""));
        long timestampMs = envelope.get(JmsField.TIMESTAMP, 0L);
        add.accept("JMSMessageID", envelope.find(JmsField.MESSAGE_ID));
        add.accept("JMSDestination", envelope.find(JmsField.DESTINATION));
        add.accept("JMSTimestamp", timestampMs);
        add.accept("JMSDeliveryTime", envelope.get(JmsField.DELIVERY_TIME, timestampMs));
        add.accept("JMSExpiration", envelope.get(JmsField.EXPIRATION, 0L));
        add.accept(
                "JMSDeliveryMode",
                envelope.is(JmsField.NON_PERSISTENT) ? "NON_PERSISTENT" : "PERSISTENT");
        add.accept("JMSPriority", envelope.get(JmsField.PRIORITY, JmsProtocol.DEFAULT_PRIORITY));
        add.accept("JMSCorrelationID", envelope.find(JmsField.CORRELATION_ID));
        add.accept("JMSReplyTo", envelope.find(JmsField.REPLY_TO));
        add.accept("JMSType", envelope.find(JmsField.TYPE));
        add.accept("JMSRedelivered", deliveryCount > 1);
        add.accept("JMSXDeliveryCount", deliveryCount);
        return Collections.unmodifiableMap(headers);
    }
}
