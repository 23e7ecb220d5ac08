package io.waystation.wire.jms;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.message.Deduplication;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The settings that a JMS policy can hold. Their keys are part of the wire and disk formats. A
 * value is a {@code Long}, a {@code Double} or a {@code String}, like the setting's default. For a
 * topic, a setting applies to each subscription.
 */
public enum JmsSetting {
    /** The maximum number of unacknowledged messages; 0 is unlimited. */
    MESSAGES_MAX("messagesMax", 0L, Long.MAX_VALUE),

    /** The maximum total size of the unacknowledged messages; 0 is unlimited. */
    BYTES_MAX("bytesMax", 16L << 30, Long.MAX_VALUE),

    /** The number of failed deliveries after which a message is dead-lettered; 0 is unlimited. */
    DELIVERIES_MAX("deliveriesMax", 10L, Integer.MAX_VALUE),

    /**
     * If positive, a fixed pause after each failed delivery, which replaces the backoff. Other
     * messages overtake the failed one, except those of its message group.
     */
    REDELIVERY_DELAY_MS("redeliveryDelayMs", 0L, 86_400_000),

    /** The pause before the second redelivery; 0 makes every redelivery immediate. */
    BACKOFF_INITIAL_MS("backoffInitialMs", 100L, 3_600_000),

    /** The factor, at least 1, by which each further pause grows. */
    BACKOFF_MULTIPLIER("backoffMultiplier", 2.0, 100),

    /** The length at which the pause stops growing. */
    BACKOFF_MAX_MS("backoffMaxMs", 3_000L, 3_600_000),

    /** The queue for dead letters. Its name may contain {@link #NAME_PLACEHOLDER}. */
    DEAD_LETTER_QUEUE("deadLetterQueue", JmsProtocol.DEAD_LETTER_QUEUE, 0),

    /**
     * The queue for expired messages, or empty to discard them. Its name may contain {@link
     * #NAME_PLACEHOLDER}.
     */
    EXPIRY_QUEUE("expiryQueue", JmsProtocol.EXPIRY_QUEUE, 0),

    /** How long a producer waits for room in a full destination; 0 refuses the send at once. */
    BLOCK_TIMEOUT_MS("blockTimeoutMs", 0L, 86_400_000),

    /** What happens when a non-durable subscription is full: one of its {@link #choices}. */
    SLOW_SUBSCRIBER("slowSubscriber", JmsSetting.REFUSE, 0),

    /** The same for a durable subscription, and for the queue of a virtual topic. */
    SLOW_DURABLE_SUBSCRIBER("slowDurableSubscriber", JmsSetting.REFUSE, 0),

    /** The time without a consumer after which a durable subscription is deleted; 0 is never. */
    SUBSCRIPTION_EXPIRY_MS("subscriptionExpiryMs", 0L, Long.MAX_VALUE),

    /** The idle time after which an empty, auto-created destination is deleted; 0 is never. */
    AUTO_DELETE_MS("autoDeleteMs", 86_400_000L, Long.MAX_VALUE),

    /** The time within which a send with the same deduplication key is dropped; 0 is never. */
    DUPLICATE_WINDOW_MS("duplicateWindowMs", 0L, Deduplication.WINDOW_SECONDS_MAX * 1_000L),

    /** The order of the messages that arrive from now on. Feature level 7. */
    MESSAGE_ORDER("messageOrder", JmsSetting.PRIORITY, 0),

    /**
     * Whether an expiry queue that a policy names gets non-persistent messages. Feature level 7.
     */
    EXPIRED_NON_PERSISTENT("expiredNonPersistent", JmsSetting.KEEP, 0);

    /** Messages are delivered by priority, and then in the order of their arrival. */
    public static final String PRIORITY = "priority";

    /** Messages are delivered in the order of their arrival, whatever their priority. */
    public static final String ARRIVAL = "arrival";

    /** An expired non-persistent message moves to the expiry queue. */
    public static final String KEEP = "keep";

    /** An expired non-persistent message is deleted. */
    public static final String DISCARD = "discard";

    /** A full subscription refuses or blocks its topic's producers. */
    public static final String REFUSE = "refuse";

    /** A full subscription loses its oldest messages. */
    public static final String DROP_OLDEST = "dropOldest";

    /** A full subscription ends, together with the connections of its consumers. */
    public static final String DISCONNECT = "disconnect";

    /** In a queue name, stands for the name of the destination that the message leaves. */
    public static final String NAME_PLACEHOLDER = "{name}";

    /** The source of an effective value that was set on the destination itself. */
    public static final String SOURCE_DESTINATION = "destination";

    /** The source of an effective value that a policy sets. */
    public static final String SOURCE_POLICY = "policy";

    /** The source of an effective value that nothing sets. */
    public static final String SOURCE_DEFAULT = "default";

    private static final int NUMBER_CHARS_MAX = 32;

    private final String key;

    @SuppressWarnings("ImmutableEnumChecker") // It is a Long, a Double or a String.
    private final Object defaultValue;

    private final long max;

    JmsSetting(String key, Object defaultValue, long max) {
        this.key = key;
        this.defaultValue = defaultValue;
        this.max = max;
    }

    /** Returns the setting with a key, or null if there is none. */
    public static @Nullable JmsSetting of(String key) {
        for (JmsSetting setting : values()) {
            if (setting.key.equals(key)) {
                return setting;
            }
        }
        return null;
    }

    /** Returns the name in requests, in the HTTP API and on the command line. */
    public String key() {
        return key;
    }

    public Object defaultValue() {
        return defaultValue;
    }

    /** Returns the allowed values, or an empty list if the value is a number or a name. */
    public List<String> choices() {
        switch (this) {
            case SLOW_SUBSCRIBER:
                return Arrays.asList(REFUSE, DROP_OLDEST, DISCONNECT);
            case SLOW_DURABLE_SUBSCRIBER:
                return Arrays.asList(REFUSE, DROP_OLDEST);
            case MESSAGE_ORDER:
                return Arrays.asList(PRIORITY, ARRIVAL);
            case EXPIRED_NON_PERSISTENT:
                return Arrays.asList(KEEP, DISCARD);
            default:
                return Collections.emptyList();
        }
    }

    /** Returns whether this setting can also be set on a single destination. */
    public boolean isPerDestination() {
        return compareTo(REDELIVERY_DELAY_MS) <= 0;
    }

    /**
     * Validates a value and converts it to this setting's type. A number may be given as text.
     *
     * @throws io.waystation.wire.WireException with {@link JmsError#INVALID_REQUEST} and a message
     *     that names the setting
     */
    public Object parse(@Nullable Object value) {
        if (!choices().isEmpty()) {
            if (value == null || !choices().contains(value)) {
                throw invalid("must be one of " + String.join(", ", choices()));
            }
            return value;
        }
        if (defaultValue instanceof String) {
            return queueName(value);
        }
        BigDecimal number = decimal(String.valueOf(value));
        if (defaultValue instanceof Double) {
            if (number == null || !isInRange(number, 1)) {
                throw JmsError.INVALID_REQUEST.exception(
                        CodedMessage.of(
                                "JMS_FACTOR_RANGE",
                                "{0} must be a number from 1 to {1}",
                                key,
                                max));
            }
            return number.doubleValue();
        }
        if (number == null || !isInRange(number, 0) || number.stripTrailingZeros().scale() > 0) {
            throw outOfRange(key, max);
        }
        return number.longValue();
    }

    private boolean isInRange(BigDecimal number, long min) {
        return number.compareTo(BigDecimal.valueOf(min)) >= 0
                && number.compareTo(BigDecimal.valueOf(max)) <= 0;
    }

    private static @Nullable BigDecimal decimal(String text) {
        try {
            return text.length() > NUMBER_CHARS_MAX ? null : new BigDecimal(text);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private String queueName(@Nullable Object value) {
        if (this == EXPIRY_QUEUE && "".equals(value)) {
            return "";
        }
        if (!(value instanceof String) || !JmsAddress.isValidName((String) value)) {
            throw invalid("must be a queue name of 1 to 255 characters and no control characters");
        }
        String name = (String) value;
        String fixed = name.replace(NAME_PLACEHOLDER, "");
        if (fixed.contains("{") || fixed.contains("}")) {
            throw invalid("has an unknown placeholder; only " + NAME_PLACEHOLDER + " is allowed");
        }
        if (name.indexOf(NAME_PLACEHOLDER) != name.lastIndexOf(NAME_PLACEHOLDER)) {
            throw invalid("may contain " + NAME_PLACEHOLDER + " only once");
        }
        if (fixed.isEmpty()) {
            throw invalid("needs a prefix or suffix, such as DLQ." + NAME_PLACEHOLDER);
        }
        if (DestinationPattern.hasWildcard(name)) {
            throw invalid("must name one queue, but has a wildcard");
        }
        return name;
    }

    /** Returns the error for a setting or argument that is not a whole number from 0 to max. */
    public static RuntimeException outOfRange(String name, long max) {
        return JmsError.INVALID_REQUEST.exception(
                CodedMessage.of(
                        "JMS_NUMBER_RANGE", "{0} must be a whole number from 0 to {1}", name, max));
    }

    private RuntimeException invalid(String problem) {
        return JmsError.INVALID_REQUEST.exception(key + " " + problem);
    }
}
