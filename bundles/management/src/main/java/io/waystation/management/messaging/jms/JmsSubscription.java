package io.waystation.management.messaging.jms;

import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

/**
 * A subscription to a JMS topic.
 *
 * @param id the numeric id as a string, because it can exceed the precision of a JSON number
 * @param name the subscription name; empty for an unshared non-durable subscription
 * @param depth the number of unacknowledged messages
 * @param dropped the number of messages that were deleted to make room for newer ones
 */
public record JmsSubscription(
        String id,
        String topic,
        String clientId,
        String name,
        boolean durable,
        boolean shared,
        String selector,
        long depth,
        long consumers,
        long dropped) {
    /** Decodes a subscription from one list item of a broker's response. */
    public static JmsSubscription of(JmsFields item) {
        Attributes values = new Attributes(item);
        return new JmsSubscription(
                values.text("id"),
                item.get(JmsField.DESTINATION).name(),
                item.get(JmsField.CLIENT_ID),
                item.get(JmsField.NAME),
                item.is(JmsField.DURABLE),
                item.is(JmsField.SHARED),
                item.get(JmsField.SELECTOR),
                values.number("depth"),
                values.number("consumers"),
                values.number("dropped"));
    }
}
