package io.waystation.gateway.queue;

import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueBody;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.JmsValues;
import io.waystation.wire.jms.VendorSchedule;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Converts between the messages of the SPI and the broker's envelopes. Malformed ones cause a
 * {@link WireException}. Stateless.
 */
final class Envelopes {
    /** A body as the broker stores it. */
    @SuppressWarnings("ArrayRecordComponent")
    record Body(int type, byte @Nullable [] bytes) {
        Body {
            checkBodyLength(bytes == null ? 0 : bytes.length);
        }
    }

    private Envelopes() {}

    static JmsAddress address(QueueAddress address) {
        return new JmsAddress(
                switch (address.kind()) {
                    case QUEUE -> JmsAddress.Kind.QUEUE;
                    case TOPIC -> JmsAddress.Kind.TOPIC;
                    case TEMPORARY_QUEUE -> JmsAddress.Kind.TEMPORARY_QUEUE;
                    case TEMPORARY_TOPIC -> JmsAddress.Kind.TEMPORARY_TOPIC;
                },
                address.name());
    }

    static QueueAddress address(JmsAddress address) {
        return new QueueAddress(
                switch (address.kind()) {
                    case QUEUE -> QueueAddress.Kind.QUEUE;
                    case TOPIC -> QueueAddress.Kind.TOPIC;
                    case TEMPORARY_QUEUE -> QueueAddress.Kind.TEMPORARY_QUEUE;
                    case TEMPORARY_TOPIC -> QueueAddress.Kind.TEMPORARY_TOPIC;
                },
                address.name());
    }

    static JmsFields encode(
            QueueMessage message, Body body, QueueAddress target, boolean hasVendorSyntax) {
        QueueAddress replyTo = message.replyTo();
        QueueMessage.Original original = message.original();
        JmsFields envelope =
                new JmsFields()
                        .with(JmsField.DESTINATION, address(target))
                        .with(JmsField.MESSAGE_ID, message.id())
                        .with(JmsField.TIMESTAMP, message.timestampMs())
                        .with(
                                JmsField.PRIORITY,
                                unless(JmsProtocol.DEFAULT_PRIORITY, message.priority()))
                        .with(JmsField.NON_PERSISTENT, unless(false, !message.isPersistent()))
                        .with(JmsField.EXPIRATION, unless(0L, message.expirationMs()))
                        .with(JmsField.DELIVERY_TIME, unless(0L, message.deliveryTimeMs()))
                        .with(JmsField.CORRELATION_ID, message.correlationId())
                        .with(JmsField.REPLY_TO, replyTo == null ? null : address(replyTo))
                        .with(JmsField.TYPE, message.type())
                        .with(JmsField.PROPERTIES, unless(Map.of(), message.properties()))
                        .with(JmsField.PROTOCOL, original == null ? null : original.protocol())
                        .with(JmsField.ORIGINAL, original == null ? null : original.bytes())
                        .with(JmsField.NEVER_REPEAT, unless(false, message.isSentBack()));
        if (hasVendorSyntax && VendorSchedule.findIn(message.properties()::get) != null) {
            schedule(message, envelope);
        }
        return envelope.with(JmsField.BODY_TYPE, unless(JmsBodyType.NONE, body.type))
                .with(JmsField.BODY, body.bytes);
    }

    static Body encode(QueueBody given) {
        return switch (given) {
            case QueueBody.None _ -> new Body(JmsBodyType.NONE, null);
            case QueueBody.Text(String text) ->
                    new Body(
                            JmsBodyType.TEXT,
                            text == null ? null : text.getBytes(StandardCharsets.UTF_8));
            case QueueBody.Bytes body -> new Body(JmsBodyType.BYTES, body.bytes());
            case QueueBody.Entries body ->
                    new Body(JmsBodyType.MAP, JmsValues.encodeMap(body.entries()));
            case QueueBody.Values body ->
                    new Body(JmsBodyType.STREAM, JmsValues.encodeList(body.values()));
            case QueueBody.Serialized body -> new Body(JmsBodyType.OBJECT, body.bytes());
        };
    }

    /** Decodes an envelope that has its whole body, with the expiration that applies now. */
    static QueueMessage decode(
            JmsFields envelope, long expirationMs, @Nullable JmsAddress location) {
        JmsAddress replyTo = envelope.find(JmsField.REPLY_TO);
        byte[] original = envelope.find(JmsField.ORIGINAL);
        return QueueMessage.to(address(envelope.get(JmsField.DESTINATION)), body(envelope))
                .queue(location == null ? null : address(location))
                .id(envelope.find(JmsField.MESSAGE_ID))
                .timestampMs(envelope.get(JmsField.TIMESTAMP, 0L))
                .priority(envelope.get(JmsField.PRIORITY, JmsProtocol.DEFAULT_PRIORITY))
                .persistent(!envelope.is(JmsField.NON_PERSISTENT))
                .expirationMs(expirationMs)
                .deliveryTimeMs(envelope.get(JmsField.DELIVERY_TIME, 0L))
                .correlationId(envelope.find(JmsField.CORRELATION_ID))
                .replyTo(replyTo == null ? null : address(replyTo))
                .type(envelope.find(JmsField.TYPE))
                .properties(envelope.get(JmsField.PROPERTIES, Map.of()))
                .original(
                        original == null
                                ? null
                                : new QueueMessage.Original(
                                        envelope.get(JmsField.PROTOCOL, ""), original))
                .build();
    }

    static void checkBodyLength(int bytes) {
        if (bytes > QueueMessage.BODY_BYTES_MAX) {
            throw JmsError.LIMIT_EXCEEDED.exception(
                    "A body of "
                            + bytes
                            + " bytes exceeds this protocol's limit of "
                            + QueueMessage.BODY_BYTES_MAX);
        }
    }

    private static void schedule(QueueMessage message, JmsFields envelope) {
        Map<String, @Nullable Object> properties = new LinkedHashMap<>(message.properties());
        VendorSchedule schedule = new VendorSchedule(properties::get);
        long nowMs = System.currentTimeMillis();
        long delayMs = Math.min(schedule.delayMs(nowMs), Long.MAX_VALUE - nowMs);
        VendorSchedule.removeDelays(properties);
        envelope.with(JmsField.PROPERTIES, unless(Map.of(), properties))
                .with(JmsField.EXPIRATION, unless(0L, schedule.extend(message.expirationMs())));
        if (delayMs > 0) {
            envelope.with(
                    JmsField.DELIVERY_TIME, Math.max(message.deliveryTimeMs(), nowMs + delayMs));
            // Artemis's properties, like a delivery delay, choose the subscriptions at once.
            if (message.properties().containsKey(VendorSchedule.DELAY)) {
                envelope.with(JmsField.ROUTE_WHEN_DUE, true);
            }
        }
    }

    private static QueueBody body(JmsFields envelope) {
        byte[] body = envelope.find(JmsField.BODY);
        byte[] bytes = body == null ? new byte[0] : body;
        int type = envelope.get(JmsField.BODY_TYPE, JmsBodyType.NONE);
        return switch (type) {
            case JmsBodyType.NONE -> new QueueBody.None();
            case JmsBodyType.TEXT ->
                    new QueueBody.Text(
                            body == null ? null : new String(body, StandardCharsets.UTF_8));
            case JmsBodyType.BYTES -> new QueueBody.Bytes(bytes);
            case JmsBodyType.MAP -> new QueueBody.Entries(JmsValues.decodeMap(bytes));
            case JmsBodyType.STREAM -> new QueueBody.Values(JmsValues.decodeList(bytes));
            case JmsBodyType.OBJECT -> new QueueBody.Serialized(body);
            default ->
                    throw JmsError.INVALID_REQUEST.exception(
                            "The body type " + type + " is unknown");
        };
    }

    private static <T> @Nullable T unless(T defaultValue, T value) {
        return value.equals(defaultValue) ? null : value;
    }
}
