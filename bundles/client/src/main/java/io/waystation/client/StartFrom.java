package io.waystation.client;

/**
 * The position at which a consumer group starts in a topic in which it has no committed offset. On
 * Waystation, a group that already reads the topic starts any further queue at its oldest message.
 * Immutable.
 */
public final class StartFrom {

    private static final long NO_TIME = -1;

    private static final StartFrom EARLIEST = new StartFrom("CONSUME_FROM_FIRST_OFFSET", NO_TIME);
    private static final StartFrom LATEST = new StartFrom("CONSUME_FROM_LAST_OFFSET", NO_TIME);

    private static final StartFrom BROKERS_CHOICE =
            new StartFrom("CONSUME_FROM_LAST_OFFSET", NO_TIME);

    /** The default: like {@link #latest}, but no later than an operator's creation of the group. */
    static final StartFrom CREATION = new StartFrom("CONSUME_FROM_LAST_OFFSET", NO_TIME);

    private final String wireName;
    private final long timeMs;

    private StartFrom(String wireName, long timeMs) {
        this.wireName = wireName;
        this.timeMs = timeMs;
    }

    /** Starts at the oldest message. */
    public static StartFrom earliest() {
        return EARLIEST;
    }

    /**
     * Starts at the first message that was stored after the consumer subscribed, also in queues
     * that appear later.
     */
    public static StartFrom latest() {
        return LATEST;
    }

    /**
     * Starts where RocketMQ's clients start by default: at the oldest message if the broker
     * considers the queue new, and otherwise like {@link #latest}, but no later than the creation
     * of a group that an operator has created.
     */
    public static StartFrom brokersChoice() {
        return BROKERS_CHOICE;
    }

    /** Returns whether it includes what was sent since an operator created the group. */
    boolean includesCreation() {
        return this == CREATION || this == BROKERS_CHOICE;
    }

    boolean isBrokersChoice() {
        return this == BROKERS_CHOICE;
    }

    /**
     * Starts at the first message stored at or after the given time.
     *
     * @param epochMs the time in epoch ms; must not be negative
     */
    public static StartFrom time(long epochMs) {
        if (epochMs < 0) {
            throw new IllegalArgumentException("a time before 1970: " + epochMs);
        }
        return new StartFrom("CONSUME_FROM_TIMESTAMP", epochMs);
    }

    String wireName() {
        return wireName;
    }

    /**
     * Returns the start time in epoch ms, or a negative value for {@link #earliest} and {@link
     * #latest}.
     */
    long timeMs() {
        return timeMs;
    }

    boolean isEarliest() {
        return this == EARLIEST;
    }

    @Override
    public String toString() {
        return timeMs < 0 ? wireName : wireName + " " + timeMs;
    }
}
