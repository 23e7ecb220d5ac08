package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;

/**
 * A message that a connection or an XA branch holds until it is acknowledged or returned.
 *
 * @param consumer the number of the consumer that received it, which may be closed by now
 * @param subscription the id of its subscription, which may be deleted by now
 */
record Delivery(long id, long consumer, long subscription, QueuedMessage message) {
    /**
     * Decodes a delivery from a row. The caller must already have read the first field, the owner.
     */
    static Delivery read(Row row) {
        return new Delivery(row.keyPart(0), row.number(), row.number(), QueuedMessage.read(row));
    }

    RowWriter toRow(long owner) {
        return message.writeTo(new RowWriter().number(owner).number(consumer).number(subscription));
    }
}
