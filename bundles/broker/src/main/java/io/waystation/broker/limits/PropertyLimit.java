package io.waystation.broker.limits;

import io.waystation.wire.message.MessageFormatException;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The size limit of a message's properties. The broker adds properties to retries and dead letters;
 * where they do not all fit, it leaves out its own and never the application's. Thread-safe.
 */
public final class PropertyLimit {
    /** Clients read the length as a signed 16-bit number. */
    public static final int BYTES_MAX = Short.MAX_VALUE;

    /** Least important first. Only messages of earlier releases can lack room for the last. */
    private static final List<String> OPTIONAL =
            List.of(
                    PropertyName.CLUSTER,
                    PropertyName.DLQ_ORIGIN_MESSAGE_ID,
                    PropertyName.DLQ_ORIGIN_TOPIC,
                    PropertyName.FIRST_POP_TIME,
                    PropertyName.ORIGIN_MESSAGE_ID,
                    PropertyName.RETRY_TOPIC);

    /** More than any one optional property takes. */
    private static final int OPTIONAL_BYTES_MAX = 512;

    private PropertyLimit() {}

    /**
     * Checks that the properties of a new message leave room for the cluster name and, in a retry,
     * for the original topic instead.
     *
     * @throws MessageFormatException if they do not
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
                    "the properties have %d bytes, more than the %d allowed"
                            .formatted(properties.remaining(), allowed));
        }
    }

    /** Returns whether the properties are so large that {@link #fit} may have left one out. */
    public static boolean mayLackOptional(ByteBuffer properties) {
        return properties.remaining() > BYTES_MAX - OPTIONAL_BYTES_MAX;
    }

    /** Includes the separator that the preceding property may lack. */
    private static int length(String name, String value) {
        return name.length() + value.length() + 3;
    }

    /**
     * Returns the properties without as many optional ones as it takes to meet the limit; the same
     * buffer if they meet it already.
     *
     * @throws MessageFormatException if the other properties alone exceed it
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
        throw new MessageFormatException("the properties have more than " + BYTES_MAX + " bytes");
    }
}
