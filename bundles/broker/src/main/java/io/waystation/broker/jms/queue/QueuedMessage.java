package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.selector.IndexKeys;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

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
 * @param deadLetter why the message is in a dead-letter or expiry queue; null for other messages
 * @param keys the keys under which a queue indexes the message
 */
public record QueuedMessage(
        long order,
        long payload,
        int bytes,
        long expiresAtMs,
        int failures,
        long group,
        long origin,
        @Nullable DeadLetter deadLetter,
        IndexKeys keys) {
    public static final long NO_GROUP = 0;
    public static final int PRIORITY_MAX = 9;

    /** The flag of the index keys in the row's optional trailer. */
    private static final long HAS_KEYS = 1;

    /** The flag of a dead-letter record in the row's optional trailer. */
    private static final long HAS_DEAD_LETTER = 2;

    private static final int PRIORITY_SHIFT = 59;
    private static final long ARRIVAL_MASK = (1L << PRIORITY_SHIFT) - 1;

    /**
     * Returns the sort key for a priority. The arrival sequence is added when the message is
     * enqueued.
     */
    public static long orderOf(int priority) {
        return (long) (PRIORITY_MAX - priority) << PRIORITY_SHIFT;
    }

    /** Decodes a message that ends its row. */
    public static QueuedMessage read(Row row) {
        return readFixedPart(row).withTrailerFrom(row);
    }

    /** Decodes the fields that every release writes. */
    public static QueuedMessage readFixedPart(Row row) {
        return new QueuedMessage(
                row.number(),
                row.number(),
                row.integer(),
                row.number(),
                row.integer(),
                row.number(),
                row.number(),
                null,
                IndexKeys.UNKNOWN);
    }

    /** Returns this message with the optional fields at the end of its row. */
    public QueuedMessage withTrailerFrom(Row row) {
        if (!row.hasMore()) {
            return this;
        }
        long flags = row.number();
        IndexKeys stored =
                (flags & HAS_KEYS) == 0 ? keys : new IndexKeys(row.number(), row.number());
        DeadLetter cause = (flags & HAS_DEAD_LETTER) == 0 ? null : DeadLetter.read(row);
        return new QueuedMessage(
                order, payload, bytes, expiresAtMs, failures, group, origin, cause, stored);
    }

    /** Encodes a message that ends its row. */
    public RowWriter writeTo(RowWriter row) {
        return writeTrailerTo(writeFixedPartTo(row));
    }

    public RowWriter writeFixedPartTo(RowWriter row) {
        row.number(order).number(payload).number(bytes).number(expiresAtMs);
        return row.number(failures).number(group).number(origin);
    }

    public RowWriter writeTrailerTo(RowWriter row) {
        long flags = (keys.isUnknown() ? 0 : HAS_KEYS) | (deadLetter == null ? 0 : HAS_DEAD_LETTER);
        if (flags != 0) {
            row.number(flags);
        }
        if (!keys.isUnknown()) {
            row.number(keys.messageId()).number(keys.correlationId());
        }
        return deadLetter == null ? row : deadLetter.writeTo(row);
    }

    /**
     * Returns this message's stored envelope as selectors and clients must see it: a message that
     * has left its destination has no expiration, and a dead letter has its properties.
     * Thread-safe.
     */
    public byte[] annotate(byte[] stored) {
        return origin == 0 ? stored : envelope(stored).encode();
    }

    public boolean isExpired(long nowMs) {
        return expiresAtMs != 0 && expiresAtMs <= nowMs;
    }

    /** Returns the {@code JMSXDeliveryCount} of the next delivery. */
    public int deliveryCount() {
        return failures + 1;
    }

    /**
     * Returns whether the message has neither failed nor been moved. Only then can it be packed.
     */
    public boolean isFresh() {
        return failures == 0 && origin == 0 && deadLetter == null;
    }

    /** Returns whether a number, which may come from a client, could be a sort key. */
    static boolean isOrder(long number) {
        return priorityOf(number) >= 0;
    }

    static int priorityOf(long order) {
        return PRIORITY_MAX - (int) (order >>> PRIORITY_SHIFT);
    }

    int priority() {
        return priorityOf(order);
    }

    /** Returns the id that the message got when it was enqueued, or 0 before that. */
    public long arrival() {
        return order & ARRIVAL_MASK;
    }

    QueuedMessage sortedAs(int priority, long arrival) {
        return new QueuedMessage(
                orderOf(priority) | arrival,
                payload,
                bytes,
                expiresAtMs,
                failures,
                group,
                origin,
                deadLetter,
                keys);
    }

    QueuedMessage withKeys(IndexKeys known) {
        return new QueuedMessage(
                order, payload, bytes, expiresAtMs, failures, group, origin, deadLetter, known);
    }

    /** Decodes this message's stored envelope, with the changes of {@link #annotate}. */
    JmsFields envelope(byte[] stored) {
        return amend(JmsFields.decode(stored));
    }

    /** Adds what this message's row says to its stored envelope. */
    JmsFields amend(JmsFields envelope) {
        if (deadLetter != null) {
            deadLetter.addTo(envelope);
        }
        if (origin != 0) {
            envelope.with(JmsField.EXPIRATION, null);
        }
        return envelope;
    }

    QueuedMessage withoutFailures() {
        return new QueuedMessage(
                order, payload, bytes, expiresAtMs, 0, group, origin, deadLetter, keys);
    }

    /** Returns this message after one more failed delivery. */
    public QueuedMessage failed() {
        return new QueuedMessage(
                order,
                payload,
                bytes,
                expiresAtMs,
                Math.min(failures + 1, Integer.MAX_VALUE - 1),
                group,
                origin,
                deadLetter,
                keys);
    }

    /** Returns a copy for another queue, with no expiration and a failure count of zero. */
    QueuedMessage moved(long source, @Nullable DeadLetter cause) {
        return new QueuedMessage(order, payload, bytes, 0, 0, group, source, cause, keys);
    }
}
