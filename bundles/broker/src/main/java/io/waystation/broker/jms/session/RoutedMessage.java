package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * A sent message that is stored but not yet visible to consumers. It holds a quota reservation and
 * a payload reference for each subscription that matched when it was sent.
 *
 * @param passesThrough the message's destination if none of its own subscriptions matched,
 *     otherwise null. It serves only that destination's figures, and is not stored
 */
@SuppressWarnings("ArrayRecordComponent") // Open transactions can hold millions of ids.
record RoutedMessage(
        long serial,
        QueuedMessage message,
        long dueMs,
        long[] subscriptions,
        @Nullable Destination passesThrough) {
    static RoutedMessage read(Row row) {
        QueuedMessage message = QueuedMessage.readFixedPart(row);
        long dueMs = row.number();
        long[] subscriptions = new long[row.integer()];
        Arrays.setAll(subscriptions, _ -> row.number());
        return new RoutedMessage(
                row.keyPart(1), message.withTrailerFrom(row), dueMs, subscriptions, null);
    }

    RowWriter toRow() {
        RowWriter row =
                message.writeFixedPartTo(new RowWriter())
                        .number(dueMs)
                        .number(subscriptions.length);
        Arrays.stream(subscriptions).forEach(row::number);
        return message.writeTrailerTo(row);
    }

    /**
     * Returns this message's contribution to the size of a transaction: one per target
     * subscription, and at least one.
     */
    int weight() {
        return Math.max(1, subscriptions.length);
    }
}
