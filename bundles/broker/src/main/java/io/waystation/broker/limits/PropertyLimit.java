package io.waystation.broker.limits;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.message.MessageFormatException;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Enforces the size limit of a message's properties. The broker adds properties to retries and dead
 * letters. If the result is too large, it drops its own properties, never the application's.
 * Thread-safe.
 */
public final class PropertyLimit {
    /**
     * The maximum size of a message's encoded properties. Clients read that size as a signed 16-bit
     * number.
     */
    public static final int BYTES_MAX = Short.MAX_VALUE;

    /**
     * The properties added by the broker that may be dropped to meet the size limit, least
     * important first. Those after {@code ORIGIN_MESSAGE_ID} are dropped only from a copy, or from
     * a message that an earlier release wrote. RocketMQ's consumers add the offsets, times and
     * counts.
     */
    private static final List<String> OPTIONAL =
            List.of(
                    PropertyName.CLUSTER,
                    PropertyName.DLQ_CAUSE,
                    PropertyName.DLQ_ORIGIN_MESSAGE_ID,
                    PropertyName.DLQ_ORIGIN_TOPIC,
                    PropertyName.FIRST_POP_TIME,
                    PropertyName.ORIGIN_MESSAGE_ID,
                    "MIN_OFFSET",
                    "MAX_OFFSET",
                    "CONSUME_START_TIME",
                    PropertyName.RECONSUME_TIME,
                    PropertyName.MAX_RECONSUME_TIMES,
                    PropertyName.DELAY,
                    PropertyName.MSG_REGION,
                    PropertyName.TRACE_ON,
                    PropertyName.WAIT,
                    PropertyName.RETRY_TOPIC);

    /** An upper bound for the size of any single property in {@link #OPTIONAL}. */
    private static final int OPTIONAL_BYTES_MAX = 512;

    private PropertyLimit() {}

    /**
     * Checks that the properties of a new message leave room for those that the broker adds. The
     * broker adds the cluster name when it stores the message. On a retry it adds the original
     * topic, and may drop the cluster name to make room.
     *
     * @throws MessageFormatException if the properties are too large
     */
    public static void check(ByteBuffer properties, String topic, String cluster) {
        int allowed = BYTES_MAX - length(PropertyName.CLUSTER, cluster);
        int allowedInRetry = BYTES_MAX - length(PropertyName.RETRY_TOPIC, topic);
        if (properties.remaining() > allowedInRetry
                && !MessageProperties.has(properties, PropertyName.RETRY_TOPIC)) {
            allowed = Math.min(allowed, allowedInRetry);
        }
        if (properties.remaining() > allowed) {
            throw new MessageFormatException(
                    CodedMessage.of(
                                    "PROPERTIES_LIMIT",
                                    "the properties have {0} bytes, more than the {1} allowed",
                                    properties.remaining(),
                                    allowed)
                            .at("userProperties"));
        }
    }

    /**
     * Returns whether a message's properties are so large that {@link #fit} may have dropped one of
     * the broker's properties.
     */
    public static boolean mayLackOptional(ByteBuffer properties) {
        return properties.remaining() > BYTES_MAX - OPTIONAL_BYTES_MAX;
    }

    /**
     * Returns the encoded length of a property. It includes one extra byte, in case the preceding
     * property has no trailing separator.
     */
    private static int length(String name, String value) {
        return name.length() + value.length() + 3;
    }

    /**
     * Drops properties that the broker has added until a message's properties meet the size limit.
     * Returns the same buffer if it is already within the limit.
     *
     * @throws MessageFormatException if the remaining properties still exceed the limit
     */
    public static ByteBuffer fit(ByteBuffer properties) {
        if (properties.remaining() <= BYTES_MAX) {
            return properties;
        }
        PropertiesWriter writer = new PropertiesWriter().load(properties);
        for (String name : OPTIONAL) {
            if (writer.remove(name).length() <= BYTES_MAX) {
                return writer.view();
            }
        }
        if (writer.length() == BYTES_MAX + 1) {
            // The separator after the last property is optional.
            return writer.view().limit(BYTES_MAX);
        }
        throw new MessageFormatException("the properties have more than " + BYTES_MAX + " bytes");
    }
}
