package io.waystation.broker.limits;

import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.Priority;
import io.waystation.wire.message.PropertyName;

import java.nio.ByteBuffer;

/** Reads the encoded properties that restrict a message to one queue. Stateless. */
public final class PlacementProperties {
    private PlacementProperties() {}

    /** Returns whether the message belongs to an ordered sequence. */
    public static boolean hasShardingKey(ByteBuffer properties) {
        return MessageProperties.has(properties, PropertyName.SHARDING_KEY);
    }

    /** Returns the message's priority, or a negative number if it has none. */
    public static int priority(ByteBuffer properties) {
        return Priority.parse(MessageProperties.get(properties, Priority.PROPERTY));
    }
}
