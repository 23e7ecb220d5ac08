package io.waystation.amqp.message;

import io.netty.buffer.ByteBuf;
import io.waystation.amqp.codec.Descriptor;
import io.waystation.amqp.codec.Value;
import io.waystation.amqp.codec.ValueWriter;
import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueBody;
import io.waystation.spi.protocol.queue.QueueDelivery;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** Converts one message for a client. */
public final class MessageEncoder {
    private static final long UINT_MAX = 0xffff_ffffL;
    private static final int HEAD_BYTES = 512;

    private final QueueMessage message;
    private final ValueWriter out;

    private MessageEncoder(QueueMessage message) {
        this.message = message;
        out = new ValueWriter(HEAD_BYTES + Bodies.sizeOf(message.body()));
    }

    /**
     * Returns the sections in a buffer that has an array, or throws a {@link ProtocolException}.
     */
    public static ByteBuf encode(QueueDelivery delivery, QueueAddress source, long nowMs) {
        MessageEncoder encoder = new MessageEncoder(delivery.message());
        try {
            Original original = Original.of(delivery.message());
            encoder.header(original, delivery.count(), nowMs);
            encoder.deliveryAnnotations(source);
            if (original == null) {
                encoder.convert();
            } else {
                encoder.restore(original);
            }
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(
                    Reason.INVALID, "AMQP cannot express the message: " + e.getMessage());
        }
        return encoder.out.buffer();
    }

    private void header(@Nullable Original original, int count, long nowMs) {
        long ttlMs = Math.max(1, message.expirationMs() - nowMs);
        out.describe(Descriptor.HEADER);
        out.list(() -> {
            out.write(message.isPersistent());
            if (original == null) {
                out.ubyte(message.priority());
            } else {
                out.write(original.priority());
            }
            if (message.expirationMs() == 0 || ttlMs > UINT_MAX) {
                out.write(null);
            } else {
                out.uint(ttlMs);
            }
            out.write(false);
            out.uint(Math.max(0, count - 1));
        });
    }

    private void deliveryAnnotations(QueueAddress source) {
        if (Names.KEYS.stream().anyMatch(message.properties()::containsKey)) {
            out.describe(Descriptor.DELIVERY_ANNOTATIONS);
            out.map(() -> {
                out.symbol(Names.RECEIVED_FROM);
                out.write(
                        DestinationName.format(message.destination())
                                + ","
                                + DestinationName.format(source));
            });
        }
    }

    private void restore(Original original) {
        section(Descriptor.MESSAGE_ANNOTATIONS, original.annotations());
        Value[] fields = original.properties().fields(Names.FIELDS);
        long expiryMs = fields[Names.EXPIRY_FIELD].number(0);
        // A dead letter does not expire, and its client must not discard it.
        boolean keepsExpiry = expiryMs == 0 || expiryMs == message.expirationMs();
        byte[] userId = userId();
        if (keepsExpiry && userId == null) {
            section(Descriptor.PROPERTIES, original.properties());
        } else {
            out.describe(Descriptor.PROPERTIES);
            out.list(() -> {
                for (int i = 0; i < fields.length; i++) {
                    if (i == Names.EXPIRY_FIELD && !keepsExpiry) {
                        out.timestamp(message.expirationMs());
                    } else {
                        out.write(i == Names.USER_ID_FIELD && userId != null ? userId : fields[i]);
                    }
                }
            });
        }
        applicationProperties(original.typed());
        Bodies.write(message.body(), original.form(), out);
        section(Descriptor.FOOTER, original.footer());
    }

    /** The name that the broker has set replaces the {@code user-id} that the sender has chosen. */
    private byte @Nullable [] userId() {
        return message.properties().get(Names.USER_ID) instanceof String name
                ? name.getBytes(StandardCharsets.UTF_8)
                : null;
    }

    private void section(Descriptor type, Value content) {
        if (!content.isNull()) {
            out.describe(type);
            out.write(content);
        }
    }

    private void convert() {
        out.describe(Descriptor.MESSAGE_ANNOTATIONS);
        out.map(this::annotations);
        out.describe(Descriptor.PROPERTIES);
        out.list(this::properties);
        applicationProperties(Value.NULL);
        Bodies.write(message.body(), Bodies.formOf(message.body()), out);
    }

    private void annotations() {
        out.symbol(Names.BODY_TYPE);
        out.write(Bodies.jmsTypeOf(message.body()));
        kind(Names.DESTINATION_KIND, message.location());
        kind(Names.REPLY_KIND, message.replyTo());
        if (message.deliveryTimeMs() != 0) {
            out.symbol(Names.DELIVERY_TIME);
            out.write(message.deliveryTimeMs());
        }
    }

    private void kind(String annotation, @Nullable QueueAddress address) {
        if (address != null) {
            out.symbol(annotation);
            out.write((byte) Names.KINDS.indexOf(address.kind()));
        }
    }

    private void properties() {
        QueueAddress replyTo = message.replyTo();
        Object group = message.properties().get(Names.GROUP_ID);
        Ids.write(message.id(), out);
        out.write(userId());
        out.write(DestinationName.format(message.location()));
        out.write(message.type());
        out.write(replyTo == null ? null : DestinationName.format(replyTo));
        Ids.write(message.correlationId(), out);
        if (message.body() instanceof QueueBody.Serialized) {
            out.symbol(Names.SERIALIZED);
        } else {
            out.write(null);
        }
        out.write(null); // content-encoding
        out.timestamp(message.expirationMs());
        out.timestamp(message.timestampMs());
        out.write(group instanceof String ? group : null);
        if (message.properties().get(Names.GROUP_SEQUENCE) instanceof Integer sequence) {
            out.uint(sequence);
        }
    }

    private void applicationProperties(Value typed) {
        if (message.properties().isEmpty()) {
            return;
        }
        Map<String, @Nullable Object> properties = new LinkedHashMap<>(message.properties());
        if (properties.get(Names.GROUP_ID) instanceof String) {
            properties.remove(Names.GROUP_ID);
        }
        if (properties.get(Names.GROUP_SEQUENCE) instanceof Integer) {
            properties.remove(Names.GROUP_SEQUENCE);
        }
        Value[] entries = typed.entries();
        for (int i = 0; i < entries.length; i += 2) {
            String name = String.valueOf(entries[i].text());
            if (message.properties().containsKey(name) && !name.equals(Names.USER_ID)) {
                properties.put(name, entries[i + 1]);
            }
        }
        if (!properties.isEmpty()) {
            out.describe(Descriptor.APPLICATION_PROPERTIES);
            out.map(() ->
                    properties.forEach((name, value) -> {
                        out.write(name);
                        out.write(value);
                    }));
        }
    }
}
