package io.waystation.openwire.message;

import io.waystation.openwire.codec.Primitives;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;
import io.waystation.spi.protocol.queue.QueueDelivery;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerId;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Converts messages. Stateless. */
public final class Messages {
    private static final String GROUP_ID = "JMSXGroupID";
    private static final String GROUP_SEQUENCE = "JMSXGroupSeq";
    private static final String DEAD_LETTER_REASON = "JMS_WaystationReason";
    private static final String DEAD_LETTER_ORIGIN = "JMS_WaystationOrigin";
    private static final String DEAD_LETTER_DETAIL = "JMS_WaystationDetail";
    private static final String DEAD_LETTER_EXPIRATION = "JMS_WaystationExpiration";
    private static final int PRIORITY_MAX = 9;

    /** The ids that ActiveMQ's client, Waystation's client and the node give to single messages. */
    private static final Pattern GENERATED_ID =
            Pattern.compile(
                    "ID:[0-9a-f]{8}(?:-[0-9a-f]{4}){4}[0-9a-f]{8}(?::[0-9]+)?"
                            + "|ID:(?!ID:).+:[0-9]++:[0-9]++:[0-9]++:[0-9]++");

    private Messages() {}

    /** Returns the size of a command's body after decompression; 0 if it has no compressed one. */
    public static long inflatedBytes(Command command) {
        return command instanceof Message message
                        && message.isCompressed()
                        && message.getContent() != null
                ? Bodies.inflatedBytes(message)
                : 0;
    }

    /** Returns a copy for each part of the message's destination. */
    public static List<QueueMessage> decode(Message message) {
        return decode(message, Addresses.targetsOf(message.getDestination()));
    }

    /**
     * Returns a request to the broker itself, with its destination as the client has written it.
     */
    public static QueueMessage decodeRequest(Message message) {
        return decode(message, List.of(Addresses.asWritten(message.getDestination()))).getFirst();
    }

    private static List<QueueMessage> decode(Message message, List<QueueAddress> targets) {
        try {
            Function<QueueAddress, QueueMessage.Builder> withBody = Bodies.decode(message);
            Map<String, @Nullable Object> properties = propertiesOf(message);
            MessageId id = message.getMessageId();
            List<QueueMessage> copies = new ArrayList<>(targets.size());
            for (QueueAddress target : targets) {
                copies.add(
                        withBody.apply(target)
                                .id(id == null || id.getProducerId() == null ? null : id.toString())
                                .timestampMs(message.getTimestamp())
                                .priority(Math.clamp(message.getPriority(), 0, PRIORITY_MAX))
                                .persistent(message.isPersistent())
                                .expirationMs(message.getExpiration())
                                .correlationId(message.getCorrelationId())
                                .replyTo(
                                        message.getReplyTo() == null
                                                ? null
                                                : Addresses.of(message.getReplyTo()))
                                .type(message.getType())
                                .properties(properties)
                                .sentBack(cameFrom(message, target))
                                .build());
            }
            return copies;
        } catch (Primitives.NestedValueException e) {
            throw new ProtocolException(
                    Reason.UNSUPPORTED, "Maps and lists are not supported as properties");
        } catch (IOException | IllegalArgumentException | BufferUnderflowException e) {
            throw new ProtocolException(
                    Reason.INVALID,
                    "The message is malformed: "
                            + Objects.requireNonNullElse(e.getMessage(), "it is truncated"));
        }
    }

    /**
     * Returns the message of a delivery.
     *
     * @param source the consumer's destination
     */
    public static Message encode(QueueDelivery delivery, QueueAddress source) {
        QueueMessage stored = delivery.message();
        QueueAddress replyTo = stored.replyTo();
        try {
            Message message = Bodies.encode(stored);
            message.setMessageId(idOf(delivery));
            message.setProducerId(message.getMessageId().getProducerId());
            message.setDestination(Addresses.toOpenWire(stored.location()));
            if (!stored.location().equals(stored.destination())) {
                message.setOriginalDestination(Addresses.toOpenWire(originOf(stored)));
            }
            message.setReplyTo(replyTo == null ? null : Addresses.toOpenWire(replyTo));
            message.setTimestamp(stored.timestampMs());
            message.setPriority((byte) stored.priority());
            message.setPersistent(stored.isPersistent());
            message.setExpiration(stored.expirationMs());
            message.setCorrelationId(stored.correlationId());
            message.setType(stored.type());
            message.setRedeliveryCounter(delivery.count() - 1);
            message.setArrival(
                    (long) markOf(source.kind() == Kind.QUEUE ? stored.location() : source)
                                    << Integer.SIZE
                            | markOf(stored.destination()));
            setProperties(message, stored);
            return message;
        } catch (IOException e) {
            throw new ProtocolException(
                    Reason.INVALID, "OpenWire cannot express the message: " + e.getMessage());
        }
    }

    /** The dead letter of a virtual topic's copy has come from its queue. */
    private static QueueAddress originOf(QueueMessage message) {
        return message.properties().get(DEAD_LETTER_ORIGIN) instanceof String name
                        && !name.equals(message.destination().name())
                        && "queue".equals(message.properties().get(DEAD_LETTER_ORIGIN + "Kind"))
                ? new QueueAddress(Kind.QUEUE, name)
                : message.destination();
    }

    /**
     * Clients keep the unused field {@code arrival} when they forward a message, so it can tell
     * where that was received.
     */
    private static boolean cameFrom(Message message, QueueAddress target) {
        long marks = message.getArrival();
        return marks != 0
                && ((int) marks == markOf(target)
                        || (int) (marks >>> Integer.SIZE) == markOf(target));
    }

    private static int markOf(QueueAddress address) {
        return (31 * address.name().hashCode() + address.kind().name().hashCode()) >>> 1 | 1;
    }

    /**
     * A {@code failover:} client drops a message whose producer and sequence number it has seen.
     * Both therefore follow from the stored id alone, and differ for different ids. Where different
     * messages may share an id, each delivery gets its own number instead.
     */
    private static MessageId idOf(QueueDelivery delivery) {
        String text =
                Objects.requireNonNullElseGet(
                        delivery.message().id(), () -> "ID:" + UUID.randomUUID());
        MessageId id =
                mayShareId(delivery.message(), text)
                        ? numberedId(text, delivery.id())
                        : parseId(text);
        id.setBrokerSequenceId(delivery.id());
        return id;
    }

    /**
     * AMQP applications choose their own ids, and often count from 1 in each run. RocketMQ's client
     * keeps the id of a message object that is sent again with another body. The copies of one
     * message for several subscribers meet again as dead letters.
     */
    private static boolean mayShareId(QueueMessage message, String id) {
        return message.original() != null
                || message.properties().containsKey(DEAD_LETTER_REASON)
                || !GENERATED_ID.matcher(id).matches();
    }

    private static MessageId numberedId(String text, long sequence) {
        ProducerId producer = new ProducerId();
        producer.setConnectionId(text);
        MessageId id = new MessageId(producer, sequence);
        id.setTextView(text);
        return id;
    }

    private static MessageId parseId(String text) {
        int colon = text.lastIndexOf(':');
        long sequence = numberAfter(text, colon);
        ProducerId producer = new ProducerId();
        producer.setConnectionId(sequence < 0 ? text : text.substring(0, colon));
        int valueAt = sequence < 0 ? -1 : text.lastIndexOf(':', colon - 1);
        int sessionAt = valueAt < 1 ? -1 : text.lastIndexOf(':', valueAt - 1);
        long value = sessionAt < 1 ? -1 : numberAfter(text.substring(0, colon), valueAt);
        long session = value < 0 ? -1 : numberAfter(text.substring(0, valueAt), sessionAt);
        MessageId id = new MessageId(producer, Math.max(sequence, 0));
        if (session >= 0) {
            producer.setConnectionId(text.substring(0, sessionAt));
            producer.setSessionId(session);
            producer.setValue(value);
        } else {
            id.setTextView(text);
        }
        return id;
    }

    /**
     * Returns the number that ends a text after a colon, or -1 unless it is written as Java writes
     * it.
     */
    private static long numberAfter(String text, int colon) {
        int digits = text.length() - colon - 1;
        if (colon < 1
                || digits < 1
                || digits > 18
                || (digits > 1 && text.charAt(colon + 1) == '0')) {
            return -1;
        }
        long number = 0;
        for (int i = colon + 1; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return -1;
            }
            number = 10 * number + text.charAt(i) - '0';
        }
        return number;
    }

    private static Map<String, @Nullable Object> propertiesOf(Message message) {
        Map<String, @Nullable Object> properties =
                Primitives.map(Primitives.bufferOf(message.getMarshalledProperties()));
        if (message.getGroupID() != null) {
            properties.put(GROUP_ID, message.getGroupID());
        }
        if (message.getGroupSequence() != 0) {
            properties.put(GROUP_SEQUENCE, message.getGroupSequence());
        }
        return properties;
    }

    private static void setProperties(Message message, QueueMessage source) throws IOException {
        Map<String, @Nullable Object> stored = source.properties();
        if (stored.isEmpty()) {
            return;
        }
        Map<String, @Nullable Object> properties = new LinkedHashMap<>(stored);
        if (stored.get(DEAD_LETTER_REASON) instanceof String reason) {
            properties.put(
                    ActiveMQMessage.DLQ_DELIVERY_FAILURE_CAUSE_PROPERTY,
                    "java.lang.Throwable: " + stored.getOrDefault(DEAD_LETTER_DETAIL, reason));
            properties.putIfAbsent(
                    "originalExpiration", stored.getOrDefault(DEAD_LETTER_EXPIRATION, 0L));
        }
        BrowsedJob.restore(source, message, properties);
        Object group = properties.remove(GROUP_ID);
        message.setGroupID(group == null ? null : group.toString());
        if (properties.get(GROUP_SEQUENCE) instanceof Integer sequence) {
            properties.remove(GROUP_SEQUENCE);
            message.setGroupSequence(sequence);
        }
        message.setMarshalledProperties(Bodies.encodeMap(properties));
    }
}
