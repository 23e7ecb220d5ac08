package io.waystation.internal.status;

/**
 * The storage that one topic or JMS destination uses in one broker group. Sizes are those of the
 * messages, without indexes.
 *
 * @param kind {@link #TOPIC}, {@link #JMS_QUEUE} or {@link #JMS_TOPIC}, after {@link #DELETED} for
 *     messages that are kept for an undelete
 * @param bytes the size of all retained messages, including scheduled and half messages, and the
 *     unread retries and dead letters that came from a topic
 * @param heldBytes the part that a full disk cannot free, because it is not consumed yet or a
 *     policy has promised to keep it
 * @param heldBy who holds the most, such as {@code group:billing}; empty if nothing is held
 * @param quotaBytes the topic's storage quota, or 0
 * @param isMeasured false while the sizes are only lower bounds
 * @param isRefused whether its producers are refused for lack of storage
 */
public record Holding(
        String kind,
        String name,
        long bytes,
        long heldBytes,
        String heldBy,
        long quotaBytes,
        boolean isMeasured,
        boolean isRefused) {
    public static final String TOPIC = "topic";
    public static final String JMS_QUEUE = "jms-queue";
    public static final String JMS_TOPIC = "jms-topic";
    public static final String DELETED = "deleted-";

    private static final double WARNING_SHARE = 0.8;

    /** Returns whether it uses at least 80 % of a quota. */
    public boolean isNearQuota() {
        return quotaBytes > 0 && bytes >= WARNING_SHARE * quotaBytes;
    }

    /** Returns a copy whose producers are refused. */
    public Holding refused() {
        return new Holding(kind, name, bytes, heldBytes, heldBy, quotaBytes, isMeasured, true);
    }
}
