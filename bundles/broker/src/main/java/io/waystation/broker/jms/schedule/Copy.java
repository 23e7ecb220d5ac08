package io.waystation.broker.jms.schedule;

import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

/** A row of {@link Table#SCHEDULED}: what one subscription has of a message. */
record Copy(long subscription, long dueMs, QueuedMessage message) {
    static Copy read(Row row) {
        return new Copy(row.keyPart(0), row.keyPart(1), QueuedMessage.read(row));
    }

    byte[] key() {
        return Table.SCHEDULED.key(subscription, dueMs, message.order());
    }

    JobId id() {
        return new JobId(dueMs, message.payload());
    }

    /**
     * Returns false if the row waits for a redelivery. Its failures would not show that, because a
     * move resets them.
     */
    boolean isScheduledBySender(JmsFields headers) {
        return message.failures() == 0 && headers.get(JmsField.DELIVERY_TIME, 0L) == dueMs;
    }
}
