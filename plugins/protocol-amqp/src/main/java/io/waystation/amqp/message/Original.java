package io.waystation.amqp.message;

import io.netty.buffer.ByteBufUtil;
import io.waystation.amqp.codec.Value;
import io.waystation.amqp.codec.ValueWriter;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * What an AMQP consumer needs to get the sections of an AMQP producer. It is stored as a list of
 * these fields, so later releases may only append some.
 *
 * @param typed the application properties whose types JMS lacks
 */
record Original(
        Form form, Value priority, Value annotations, Value properties, Value typed, Value footer) {
    private static final String PROTOCOL = "amqp";

    /** The section in which the body has arrived. The names are stored. */
    enum Form {
        ABSENT,
        NULL,
        DATA,
        VALUE,
        SEQUENCE,
        /** The stored body is the encoded sections. */
        ENCODED
    }

    /** Returns null for a message of another protocol. */
    static @Nullable Original of(QueueMessage message) {
        QueueMessage.Original stored = message.original();
        if (stored == null || !stored.protocol().equals(PROTOCOL)) {
            return null;
        }
        Value[] fields = Value.at(stored.bytes(), 0, stored.bytes().length).fields(6);
        return new Original(
                Form.valueOf(String.valueOf(fields[0].text())),
                fields[1],
                fields[2],
                fields[3],
                fields[4],
                fields[5]);
    }

    QueueMessage.Original store() {
        ValueWriter out = new ValueWriter(64 + annotations.length() + properties.length());
        out.list(() ->
                List.of(form.name(), priority, annotations, properties, typed, footer)
                        .forEach(out::write));
        return new QueueMessage.Original(PROTOCOL, ByteBufUtil.getBytes(out.buffer()));
    }
}
