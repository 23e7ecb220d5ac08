package io.waystation.bridge.home;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsValues;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/**
 * One item of a bridge's {@link StateQueue}. It is stored as a stream message.
 *
 * @param type determines the meaning of the values; a reader leaves unknown types alone
 */
public record StateRecord(String id, String type, List<String> values) {

    public static StateRecord of(String type, Collection<String> values) {
        return new StateRecord("ID:" + UUID.randomUUID(), type, List.copyOf(values));
    }

    static StateRecord decode(byte[] encoded) {
        return in(JmsFields.decode(encoded));
    }

    /** Returns the record in a message. Its type is empty if the message is something else. */
    public static StateRecord in(JmsFields envelope) {
        String id = envelope.get(JmsField.MESSAGE_ID, "");
        if (envelope.get(JmsField.BODY_TYPE, JmsBodyType.NONE) != JmsBodyType.STREAM) {
            return new StateRecord(id, "", List.of());
        }
        return new StateRecord(
                id,
                envelope.get(JmsField.TYPE, ""),
                JmsValues.decodeList(envelope.get(JmsField.BODY, new byte[0])).stream()
                        .map(String::valueOf)
                        .toList());
    }

    byte[] encode(JmsAddress queue) {
        return envelope(queue).encode();
    }

    /** Returns the message that stores this record in a queue. */
    public JmsFields envelope(JmsAddress queue) {
        return new JmsFields()
                .with(JmsField.DESTINATION, queue)
                .with(JmsField.MESSAGE_ID, id)
                .with(JmsField.TYPE, type)
                .with(JmsField.BODY_TYPE, JmsBodyType.STREAM)
                .with(JmsField.BODY, JmsValues.encodeList(new ArrayList<@Nullable Object>(values)));
    }
}
