package io.waystation.wire.jms;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.function.Function;

/** The delay that a message asks for with the properties of ActiveMQ or Artemis. Immutable. */
public final class VendorSchedule {
    /**
     * ActiveMQ's delay in milliseconds. It must not be delivered, or a forwarded message would wait
     * again.
     */
    public static final String DELAY = "AMQ_SCHEDULED_DELAY";

    /** The spelling of {@link #DELAY} that some programs for Artemis use. */
    private static final String ARTEMIS_DELAY = "_AMQ_SCHED_DELAY";

    /** Artemis's delivery time, in milliseconds since 1970. */
    private static final String TIME = "_AMQ_SCHED_DELIVERY";

    private static final String[] REPETITIONS = {
        "AMQ_SCHEDULED_CRON", "AMQ_SCHEDULED_REPEAT", "AMQ_SCHEDULED_PERIOD"
    };

    private final long delayMs;
    private final long timeMs;

    /**
     * Reads the properties of a message.
     *
     * @param properties returns a property's value, or null
     * @throws io.waystation.wire.WireException {@link JmsError#UNSUPPORTED} for a repetition, and
     *     {@link JmsError#INVALID_REQUEST} for a time that is no number
     */
    public VendorSchedule(Function<String, @Nullable Object> properties) {
        for (String name : REPETITIONS) {
            Object value = properties.apply(name);
            if (value != null && !value.toString().matches("0?")) {
                throw JmsError.UNSUPPORTED.exception(
                        "The property "
                                + name
                                + " is not supported: a message can be delayed, but not repeated");
            }
        }
        delayMs =
                Math.max(
                        milliseconds(DELAY, properties.apply(DELAY)),
                        milliseconds(ARTEMIS_DELAY, properties.apply(ARTEMIS_DELAY)));
        timeMs = milliseconds(TIME, properties.apply(TIME));
    }

    /** Returns the name of a scheduling property that a message has, or null if it has none. */
    public static @Nullable String findIn(Function<String, @Nullable Object> properties) {
        if (properties.apply(DELAY) != null) {
            return DELAY;
        } else if (properties.apply(ARTEMIS_DELAY) != null) {
            return ARTEMIS_DELAY;
        } else if (properties.apply(TIME) != null) {
            return TIME;
        }
        for (String name : REPETITIONS) {
            if (properties.apply(name) != null) {
                return name;
            }
        }
        return null;
    }

    /** Removes the delays from a message's properties, so that it does not wait when forwarded. */
    public static void removeDelays(Map<String, ?> properties) {
        properties.remove(DELAY);
        properties.remove(ARTEMIS_DELAY);
    }

    /** Returns how long the message waits if it is sent at the given time; 0 for not at all. */
    public long delayMs(long nowMs) {
        return Math.max(delayMs, timeMs - nowMs);
    }

    /**
     * Extends a time to live or an expiration time, unless it is 0 or less. As in ActiveMQ, the
     * time to live starts when that provider's delay ends.
     */
    public long extend(long expiryMs) {
        return expiryMs <= 0 ? expiryMs : expiryMs + Math.min(delayMs, Long.MAX_VALUE - expiryMs);
    }

    private static long milliseconds(String name, @Nullable Object value) {
        try {
            return value == null ? 0 : Math.max(0, Long.parseLong(value.toString().trim()));
        } catch (NumberFormatException e) {
            throw JmsError.INVALID_REQUEST.exception(
                    "The property " + name + " must be a whole number of milliseconds");
        }
    }
}
