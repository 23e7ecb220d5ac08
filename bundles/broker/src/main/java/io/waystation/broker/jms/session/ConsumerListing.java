package io.waystation.broker.jms.session;

import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.request.ClientLink;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the consumers and the recent producers of a destination for an operator. */
final class ConsumerListing {

    private static final int LISTED_MAX = 1_000;

    /** Keeps the response below the frame limit, whatever the length of the selectors. */
    private static final int SELECTOR_CHARS_MAX = 500_000;

    private ConsumerListing() {}

    /** Returns the response to {@link io.waystation.wire.jms.JmsCommand#LIST_CONSUMERS}. */
    static JmsFields of(
            Destination destination, Collection<ClientConnection> connections, long nowMs) {
        List<JmsFields> items = new ArrayList<>();
        int count = 0;
        int selectorChars = 0;
        for (ClientConnection connection : connections) {
            for (QueueConsumer consumer : connection.consumers.values()) {
                if (consumer.subscription().destination() == destination
                        && count++ < LISTED_MAX
                        && selectorChars < SELECTOR_CHARS_MAX) {
                    items.add(describe(consumer));
                    selectorChars += selector(consumer).length();
                }
            }
        }
        return new JmsFields()
                .with(JmsField.ITEMS, items)
                .with(JmsField.COUNT, count)
                .with(JmsField.PRODUCERS, producers(destination, nowMs));
    }

    private static List<JmsFields> producers(Destination destination, long nowMs) {
        return destination.producers().list(nowMs).entrySet().stream()
                .map(each ->
                        new JmsFields()
                                .with(JmsField.CLIENT_ID, each.getKey().clientId())
                                .with(JmsField.TIMESTAMP, each.getValue())
                                .with(
                                        JmsField.PROPERTIES,
                                        Map.of(
                                                "user",
                                                each.getKey().user(),
                                                "address",
                                                each.getKey().host())))
                .toList();
    }

    private static JmsFields describe(QueueConsumer consumer) {
        ClientConnection connection = consumer.connection;
        ClientLink link = connection.link;
        Map<String, @Nullable Object> attributes = new LinkedHashMap<>();
        attributes.put("user", connection.user);
        attributes.put("address", link != null && link.isOpen() ? link.address() : "");
        attributes.put("unacknowledged", consumer.deliveries.size());
        attributes.put("exclusive", consumer.isExclusive());
        attributes.put("standby", consumer.isOnStandby());
        return new JmsFields()
                .with(JmsField.CONNECTION, connection.id)
                .with(JmsField.CONSUMER, consumer.clientNumber)
                .with(JmsField.CLIENT_ID, connection.clientId)
                .with(JmsField.NAME, consumer.subscription().spec().key().name())
                .with(JmsField.SELECTOR, selector(consumer))
                .with(JmsField.PROPERTIES, attributes);
    }

    private static String selector(QueueConsumer consumer) {
        Subscription subscription = consumer.subscription();
        return subscription.destination().address().isQueue()
                ? consumer.cursor.selector().written()
                : subscription.spec().selector().written();
    }
}
