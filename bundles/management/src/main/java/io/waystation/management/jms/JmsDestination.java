package io.waystation.management.jms;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.List;

/**
 * A JMS queue or topic. A topic's counts are sums over its subscriptions; its limits apply to each
 * subscription.
 *
 * @param depth the number of unacknowledged messages, including those scheduled or being delivered
 * @param messagesMax the maximum number of messages; 0 means unlimited, as for the other limits
 * @param rocketmqTopic the linked RocketMQ topic; empty for none
 */
public record JmsDestination(
        DestinationKind kind,
        String name,
        boolean temporary,
        long depth,
        long bytes,
        long delivering,
        long scheduled,
        long consumers,
        long enqueued,
        long expired,
        long deadLettered,
        long messagesMax,
        long bytesMax,
        long deliveriesMax,
        long redeliveryDelayMs,
        String rocketmqTopic) {
    /** The names of the numeric settings. */
    public static final List<String> NUMERIC_SETTINGS =
            List.of("messagesMax", "bytesMax", "deliveriesMax", "redeliveryDelayMs");

    /** The name of the setting that links a RocketMQ topic. */
    public static final String ROCKETMQ_TOPIC = "rocketmqTopic";

    /** Decodes a destination from one list item of a broker's response. */
    public static JmsDestination of(JmsFields item) {
        JmsAddress address = item.get(JmsField.DESTINATION);
        Attributes values = new Attributes(item);
        return new JmsDestination(
                address.isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC,
                address.name(),
                address.isTemporary(),
                values.number("depth"),
                values.number("bytes"),
                values.number("delivering"),
                values.number("scheduled"),
                values.number("consumers"),
                values.number("enqueued"),
                values.number("expired"),
                values.number("deadLettered"),
                values.number("messagesMax"),
                values.number("bytesMax"),
                values.number("deliveriesMax"),
                values.number("redeliveryDelayMs"),
                values.text(ROCKETMQ_TOPIC));
    }
}
