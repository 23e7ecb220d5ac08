package io.waystation.wire.jms;

/**
 * The names of the properties that the broker adds to a message while it is in a dead-letter queue
 * or an expiry queue. Selectors can use them.
 */
public final class DeadLetterProperties {
    /** The name of the destination that the message left; a string. */
    public static final String ORIGIN = "JMS_WaystationOrigin";

    /** The kind of that destination: {@code queue} or {@code topic}. */
    public static final String ORIGIN_KIND = "JMS_WaystationOriginKind";

    /** The name of the subscription that the message left; absent unless it has one. */
    public static final String SUBSCRIPTION = "JMS_WaystationSubscription";

    /**
     * Why the message left: {@code DELIVERY_LIMIT}, {@code EXPIRED}, {@code NOT_EXPORTABLE}, {@code
     * REJECTED} or {@code DUPLICATE}.
     */
    public static final String REASON = "JMS_WaystationReason";

    /** When the message left, in milliseconds since 1970; a long. */
    public static final String FAILED_AT = "JMS_WaystationFailedAt";

    /** The expiration time that the message had; a long, and absent if it had none. */
    public static final String EXPIRATION = "JMS_WaystationExpiration";

    /** The number of failed deliveries before the message left; an int. */
    public static final String DELIVERIES = "JMS_WaystationDeliveries";

    /** The text with which a client has rejected the message; absent unless it gave one. */
    public static final String DETAIL = "JMS_WaystationDetail";

    private DeadLetterProperties() {}

    /** Returns whether ActiveMQ Classic gives a name to a dead-letter queue by default. */
    public static boolean isActiveMqQueue(String name) {
        return (name + ".").startsWith("ActiveMQ.DLQ.");
    }
}
