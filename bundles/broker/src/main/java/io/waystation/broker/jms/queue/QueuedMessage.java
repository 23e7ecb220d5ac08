package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;

/**
 * One subscription's reference to a stored message.
 *
 * @param order the sort key, which orders by descending priority and then by arrival; a requeued
 *     message keeps its key
 * @param payload the payload id of the message's envelope
 * @param bytes the size of the envelope and its body chunks
 * @param expiresAtMs the expiration time, or 0 if the message never expires
 * @param failures the number of failed deliveries
 * @param group the hash of {@code JMSXGroupID}, or {@link #NO_GROUP}
 * @param origin the id of the subscription from which the message was dead-lettered or moved; 0 for
 *     none
 */
public record QueuedMessage(
        long order,
        long payload,
        int bytes,
        long expiresAtMs,
        int failures,
        long group,
        long origin) {
    public static final long NO_GROUP = 0;
    public static final int PRIORITY_MAX = 9;

    private static final int PRIORITY_SHIFT = 59;
    private static final long ARRIVAL_MASK = (1L << PRIORITY_SHIFT) - 1;

    /**
     * Returns the sort key for a priority. The arrival sequence is added when the message is
     * enqueued.
     */
    public static long orderOf(int priority) {
        return (long) (PRIORITY_MAX - priority) << PRIORITY_SHIFT;
    }

    public static QueuedMessage read(Row row) {
        return new QueuedMessage(
                row.number(),
                row.number(),
                row.integer(),
                row.number(),
                row.integer(),
                row.number(),
                row.number());
    }

    public RowWriter writeTo(RowWriter row) {
        return row.number(order)
                .number(payload)
                .number(bytes)
                .number(expiresAtMs)
                .number(failures)
                .number(group)
                .number(origin);
    }

    public boolean isExpired(long nowMs) {
        return expiresAtMs != 0 && expiresAtMs <= nowMs;
    }

    /** Returns the {@code JMSXDeliveryCount} of the next delivery. */
    public int deliveryCount() {
        return failures + 1;
    }

    long arrival() {
        return order & ARRIVAL_MASK;
    }

    QueuedMessage arrivedAs(long arrival) {
        return new QueuedMessage(
                (order & ~ARRIVAL_MASK) | arrival,
                payload,
                bytes,
                expiresAtMs,
                failures,
                group,
                origin);
    }

    QueuedMessage failed() {
        return new QueuedMessage(
                order,
                payload,
                bytes,
                expiresAtMs,
                Math.min(failures + 1, Integer.MAX_VALUE - 1),
                group,
                origin);
    }

    /** Returns a copy for another queue, with no expiration and a failure count of zero. */
    QueuedMessage moved(long source) {
        return new QueuedMessage(order, payload, bytes, 0, 0, group, source);
    }
}
