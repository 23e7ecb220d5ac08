package io.waystation.amqp.message;

import io.waystation.amqp.codec.Descriptor;
import io.waystation.amqp.codec.Value;
import io.waystation.amqp.codec.ValueWriter;
import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;
import io.waystation.spi.protocol.queue.QueueBody;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** Converts one message that a client has sent. */
public final class MessageDecoder {
    private static final int DEFAULT_PRIORITY = 4;
    private static final int PRIORITY_MAX = 9;

    private final Sections sections;
    private final Value[] fields;
    private final Map<String, Value> annotations = new HashMap<>();
    private final Map<String, @Nullable Object> properties = new LinkedHashMap<>();
    private final long nowMs;

    private MessageDecoder(byte[] encoded, long nowMs) {
        this.nowMs = nowMs;
        sections = new Sections(encoded);
        fields = sections.get(Descriptor.PROPERTIES).fields(Names.FIELDS);
        Value[] entries = sections.get(Descriptor.MESSAGE_ANNOTATIONS).entries();
        for (int i = 0; i < entries.length; i += 2) {
            if (entries[i].toSimple() instanceof String key) {
                annotations.put(key, entries[i + 1]);
            }
        }
    }

    /**
     * Returns the copies of a message, one for each destination, or throws a {@link
     * ProtocolException}.
     *
     * @param target the link's destinations, or null if the message names its own
     */
    public static List<QueueMessage> decode(
            byte[] encoded, @Nullable DestinationName target, long nowMs) {
        return new MessageDecoder(encoded, nowMs).build(target);
    }

    /** Returns the value that a message to the transaction coordinator carries. */
    public static Value valueOf(byte[] encoded) {
        Value body = new Sections(encoded).singleBody();
        return body == null ? Value.NULL : body.described();
    }

    private List<QueueMessage> build(@Nullable DestinationName target) {
        // A forwarded message still has the annotation of its earlier destination's kind. JMS
        // clients do not depend on it, because they use the prefix that the connection announces.
        DestinationName destination = target != null ? target : address(Names.TO_FIELD, 0);
        if (destination == null) {
            throw new ProtocolException(
                    Reason.DESTINATION_INVALID,
                    "A message to the anonymous relay needs the field 'to'");
        }
        for (String name : Names.REPETITIONS) {
            Object value = annotations.getOrDefault(name, Value.NULL).toSimple();
            if (value != null && !value.toString().matches("0?")) {
                throw new ProtocolException(
                        Reason.UNSUPPORTED,
                        "The annotation "
                                + name
                                + " is not supported: a message can be delayed, but not repeated");
            }
        }
        Value[] header = sections.get(Descriptor.HEADER).fields(3);
        Bodies.Stored body =
                Bodies.read(
                        sections,
                        Objects.requireNonNullElse(fields[Names.CONTENT_TYPE_FIELD].text(), ""),
                        annotation(Names.BODY_TYPE, -1));
        Original original =
                new Original(
                        body.form(),
                        header[1],
                        sections.get(Descriptor.MESSAGE_ANNOTATIONS),
                        sections.get(Descriptor.PROPERTIES),
                        readProperties(),
                        sections.get(Descriptor.FOOTER));
        // Operators and the consumers of other protocols find a message by its id.
        String id =
                Objects.requireNonNullElseGet(
                        Ids.read(fields[Names.MESSAGE_ID_FIELD], true),
                        () -> "ID:" + UUID.randomUUID());
        QueueMessage.Original kept = original.store();
        return destination.parts().stream()
                .map(part -> copyTo(part, body.body(), header).id(id).original(kept).build())
                .toList();
    }

    private QueueMessage.Builder copyTo(QueueAddress destination, QueueBody body, Value[] header) {
        DestinationName replyTo = address(Names.REPLY_TO_FIELD, annotation(Names.REPLY_KIND, 0));
        return QueueMessage.to(destination, body)
                .persistent(header[0].isTrue())
                .priority(Math.clamp(header[1].number(DEFAULT_PRIORITY), 0, PRIORITY_MAX))
                .expirationMs(timeOf(fields[Names.EXPIRY_FIELD].number(0), header[2].number(0)))
                .deliveryTimeMs(
                        timeOf(
                                annotation(Names.DELIVERY_TIME, 0),
                                annotation(Names.DELIVERY_DELAY, 0)))
                .timestampMs(fields[Names.CREATION_FIELD].number(0))
                .correlationId(Ids.read(fields[Names.CORRELATION_ID_FIELD], false))
                .replyTo(replyTo == null ? null : replyTo.address())
                .type(fields[Names.SUBJECT_FIELD].text())
                .properties(properties)
                .sentBack(wasReceivedFrom(destination));
    }

    private boolean wasReceivedFrom(QueueAddress destination) {
        Value[] entries = sections.get(Descriptor.DELIVERY_ANNOTATIONS).entries();
        for (int i = 0; i < entries.length; i += 2) {
            if (Names.RECEIVED_FROM.equals(entries[i].toSimple())
                    && entries[i + 1].toSimple() instanceof String sources) {
                return List.of(sources.split(",")).contains(DestinationName.format(destination));
            }
        }
        return false;
    }

    private long timeOf(long absoluteMs, long relativeMs) {
        return absoluteMs != 0 || relativeMs <= 0
                ? absoluteMs
                : nowMs + Math.min(relativeMs, Long.MAX_VALUE - nowMs);
    }

    /** Fills {@link #properties}, and returns a map of those that it cannot keep as they are. */
    private Value readProperties() {
        Value[] entries = sections.get(Descriptor.APPLICATION_PROPERTIES).entries();
        ValueWriter typed = new ValueWriter(16);
        typed.map(() -> {
            for (int i = 0; i < entries.length; i += 2) {
                String name = entries[i].text();
                if (name == null) {
                    throw new ProtocolException(
                            Reason.INVALID, "An application property has no name");
                }
                properties.put(name, entries[i + 1].toSimple());
                if (!entries[i + 1].isSimple()
                        || name.equals(Names.GROUP_ID)
                        || name.equals(Names.GROUP_SEQUENCE)) {
                    typed.write(name);
                    typed.write(entries[i + 1]);
                }
            }
        });
        if (!fields[Names.GROUP_ID_FIELD].isNull()) {
            properties.put(Names.GROUP_ID, fields[Names.GROUP_ID_FIELD].text());
        }
        if (fields[Names.GROUP_SEQUENCE_FIELD].number(0) != 0) {
            properties.put(
                    Names.GROUP_SEQUENCE, (int) fields[Names.GROUP_SEQUENCE_FIELD].number(0));
        }
        Value map = Value.at(typed.buffer().array(), 0, typed.buffer().writerIndex());
        return map.count() == 0 ? Value.NULL : map;
    }

    private @Nullable DestinationName address(int field, long code) {
        String address = fields[field].text();
        Kind kind =
                code < 0 || code >= Names.KINDS.size() ? Kind.QUEUE : Names.KINDS.get((int) code);
        return address == null || address.isEmpty() ? null : DestinationName.parse(address, kind);
    }

    private long annotation(String name, long absent) {
        return annotations.getOrDefault(name, Value.NULL).number(absent);
    }
}
