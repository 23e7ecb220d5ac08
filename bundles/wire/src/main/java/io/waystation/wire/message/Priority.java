package io.waystation.wire.message;

import org.jspecify.annotations.Nullable;

/**
 * The priority of a message in a priority topic. A priority is a queue number, and POP consumers
 * read the highest queue first. Stateless.
 */
public final class Priority {
    /** The message property. It is not reserved, so applications may also set it by this name. */
    public static final String PROPERTY = "_SYS_MSG_PRIORITY_";

    /** The value of the topic attribute {@code message.type} that makes a priority topic. */
    public static final String TOPIC_TYPE = "PRIORITY";

    /** The priority of a message that has none. */
    public static final int NONE = -1;

    private Priority() {}

    /** Parses the property. As in RocketMQ, anything but an int from 0 up is {@link #NONE}. */
    public static int parse(@Nullable String text) {
        try {
            return text == null ? NONE : Math.max(NONE, Integer.parseInt(text));
        } catch (NumberFormatException e) {
            return NONE;
        }
    }
}
