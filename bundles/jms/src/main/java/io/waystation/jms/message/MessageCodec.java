package io.waystation.jms.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.jms.destination.Destinations;
import io.waystation.jms.destination.TemporaryDestination;
import io.waystation.jms.error.JmsExceptions;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

import javax.jms.DeliveryMode;
import javax.jms.JMSException;
import javax.jms.Message;

/** Converts between messages and the envelopes that the broker stores. Thread-safe. */
public final class MessageCodec {

    private static final Logger LOG = LoggerFactory.getLogger(MessageCodec.class);
    static final String DELIVERY_COUNT = "JMSXDeliveryCount";

    private final ClassAllowList allowed;
    private final TemporaryDestination.Deleter deleter;

    public MessageCodec(ClassAllowList allowed, TemporaryDestination.Deleter deleter) {
        this.allowed = allowed;
        this.deleter = deleter;
    }

    /** Returns the message itself if this provider created it, and otherwise a copy. */
    public static WaystationMessage adopt(Message message) throws JMSException {
        return message instanceof WaystationMessage
                ? (WaystationMessage) message
                : ForeignMessages.copy(message);
    }

    /**
     * Encodes a message, including its complete body, as the envelope that the broker stores. The
     * caller adds {@code REPLY_TO}, which depends on the connection's destination syntax.
     *
     * @param isDelayed whether the broker must withhold the message until its delivery time
     */
    public static JmsFields encode(
            WaystationMessage message, JmsAddress destination, boolean isDelayed)
            throws JMSException {
        Map<String, @Nullable Object> properties = new LinkedHashMap<>(message.properties());
        properties.remove(DELIVERY_COUNT);

        return new JmsFields()
                .with(JmsField.DESTINATION, destination)
                .with(JmsField.MESSAGE_ID, message.getJMSMessageID())
                .with(JmsField.TIMESTAMP, message.getJMSTimestamp())
                .with(JmsField.PRIORITY, unless(Message.DEFAULT_PRIORITY, message.getJMSPriority()))
                .with(
                        JmsField.NON_PERSISTENT,
                        unless(false, message.getJMSDeliveryMode() == DeliveryMode.NON_PERSISTENT))
                .with(JmsField.EXPIRATION, unless(0L, message.getJMSExpiration()))
                .with(JmsField.DELIVERY_TIME, isDelayed ? message.getJMSDeliveryTime() : null)
                .with(JmsField.CORRELATION_ID, message.getJMSCorrelationID())
                .with(JmsField.TYPE, message.getJMSType())
                .with(JmsField.PROPERTIES, properties.isEmpty() ? null : properties)
                .with(JmsField.BODY_TYPE, message.bodyType())
                .with(JmsField.BODY, message.encodeBody());
    }

    /** Addresses a message's envelope to one part of its destination, and returns the envelope. */
    public static JmsFields address(JmsFields envelope, Message message, JmsAddress target) {
        boolean isSentBack =
                message instanceof WaystationMessage
                        && ((WaystationMessage) message).cameFrom(target);
        return envelope.with(JmsField.DESTINATION, target)
                .with(JmsField.NEVER_REPEAT, unless(false, isSentBack));
    }

    private static <T> @Nullable T unless(T defaultValue, T value) {
        return value.equals(defaultValue) ? null : value;
    }

    /** Decodes an envelope that contains the complete body into a read-only message. */
    public Message decode(
            JmsFields envelope,
            @Nullable JmsAddress readFrom,
            int deliveryCount,
            JmsExceptions.Action onAcknowledge) {
        WaystationMessage message = decodeBody(envelope);
        JmsAddress replyTo = envelope.find(JmsField.REPLY_TO);
        message.setJMSDestination(Destinations.of(envelope.get(JmsField.DESTINATION), deleter));
        message.setJMSMessageID(envelope.find(JmsField.MESSAGE_ID));
        message.setJMSTimestamp(envelope.get(JmsField.TIMESTAMP, 0L));
        message.setJMSPriority(envelope.get(JmsField.PRIORITY, Message.DEFAULT_PRIORITY));
        message.setJMSDeliveryMode(
                envelope.is(JmsField.NON_PERSISTENT)
                        ? DeliveryMode.NON_PERSISTENT
                        : DeliveryMode.PERSISTENT);
        message.setJMSExpiration(envelope.get(JmsField.EXPIRATION, 0L));
        message.setJMSDeliveryTime(envelope.get(JmsField.DELIVERY_TIME, message.getJMSTimestamp()));
        message.setJMSCorrelationID(envelope.find(JmsField.CORRELATION_ID));
        message.setJMSReplyTo(replyTo == null ? null : Destinations.of(replyTo, deleter));
        message.setJMSType(envelope.find(JmsField.TYPE));
        message.setJMSRedelivered(deliveryCount > 1);
        message.properties().putAll(envelope.get(JmsField.PROPERTIES, Collections.emptyMap()));
        message.properties().put(DELIVERY_COUNT, deliveryCount);
        message.markReceived(envelope.get(JmsField.DESTINATION), readFrom, onAcknowledge);
        return message;
    }

    private WaystationMessage decodeBody(JmsFields envelope) {
        byte[] body = envelope.find(JmsField.BODY);
        byte[] bytes = body == null ? new byte[0] : body;
        try {
            switch (envelope.get(JmsField.BODY_TYPE, JmsBodyType.NONE)) {
                case JmsBodyType.NONE:
                    return new WaystationMessage();
                case JmsBodyType.TEXT:
                    return new WaystationTextMessage(body == null ? null : new String(body, UTF_8));
                case JmsBodyType.MAP:
                    return WaystationMapMessage.decode(bytes);
                case JmsBodyType.STREAM:
                    return WaystationStreamMessage.decode(bytes);
                case JmsBodyType.OBJECT:
                    return new WaystationObjectMessage(body, allowed);
                default:
                    return new WaystationBytesMessage(bytes);
            }
        } catch (WireException e) {
            // Deliver the raw bytes. Throwing would make the message unreadable, even from the
            // dead-letter queue.
            LOG.warn(
                    "Delivering a malformed body from {} as a BytesMessage",
                    envelope.get(JmsField.DESTINATION),
                    e);
            return new WaystationBytesMessage(bytes);
        }
    }
}
