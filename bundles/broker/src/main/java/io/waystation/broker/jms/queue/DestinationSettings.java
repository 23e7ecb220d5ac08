package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;

/**
 * The settings of a JMS destination. For a topic they apply to each subscription. A limit of 0
 * means unlimited.
 *
 * @param messagesMax the maximum number of unacknowledged messages; further sends are refused
 * @param bytesMax the maximum total size of the unacknowledged messages
 * @param deliveriesMax the number of failed deliveries after which a message is dead-lettered
 * @param redeliveryDelayMs the delay before a message is redelivered after a failed delivery
 */
public record DestinationSettings(
        long messagesMax, long bytesMax, long deliveriesMax, long redeliveryDelayMs) {
    public static final DestinationSettings DEFAULT = new DestinationSettings(0, 16L << 30, 10, 0);

    static DestinationSettings read(Row row) {
        return new DestinationSettings(row.number(), row.number(), row.number(), row.number());
    }

    RowWriter writeTo(RowWriter row) {
        return row.number(messagesMax)
                .number(bytesMax)
                .number(deliveriesMax)
                .number(redeliveryDelayMs);
    }
}
