package io.waystation.bridge.home;

import io.waystation.management.messaging.jms.JmsCalls;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsSetting;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Creates, measures and deletes the destinations that a bridge uses in Waystation. Thread-safe. */
public record HomeDestinations(HomeLink link) {
    /** Overrides the policies that would refuse, delay or dead-letter a bridge's own messages. */
    private static final Map<String, Long> OWN_SETTINGS =
            Map.of(
                    JmsSetting.MESSAGES_MAX.key(),
                    0L,
                    JmsSetting.BYTES_MAX.key(),
                    (Long) JmsSetting.BYTES_MAX.defaultValue(),
                    JmsSetting.DELIVERIES_MAX.key(),
                    0L,
                    JmsSetting.REDELIVERY_DELAY_MS.key(),
                    0L);

    /** Creates an application's destination unless it exists. */
    public void ensure(JmsAddress address) {
        create(address, Map.of());
    }

    /** Creates a queue of the bridge itself unless it exists. */
    public void ensureOwn(JmsAddress queue) {
        create(queue, OWN_SETTINGS);
    }

    private void create(JmsAddress address, Map<String, Long> settings) {
        if (list(JmsCommand.LIST_DESTINATIONS, address).isEmpty()) {
            link.manage(
                    JmsCommand.PUT_DESTINATION, JmsCalls.withArguments(request(address), settings));
        }
    }

    /** Returns the number of unacknowledged messages; 0 if the queue does not exist. */
    public long depth(JmsAddress queue) {
        return list(JmsCommand.LIST_DESTINATIONS, queue).stream()
                .mapToLong(each -> number(each, "depth"))
                .sum();
    }

    public long depth(JmsAddress topic, String subscription) {
        return subscription(topic, subscription).mapToLong(each -> number(each, "depth")).sum();
    }

    /**
     * Returns whether a subscription is empty, and no acknowledged message is on its way there from
     * a large transaction or a linked RocketMQ topic.
     */
    public boolean isDrained(JmsAddress topic, String subscription) {
        // In this order, because a message that arrives in between is then counted.
        return list(JmsCommand.LIST_DESTINATIONS, topic).stream()
                        .allMatch(each ->
                                Objects.equals(
                                        each.get(JmsField.PROPERTIES).get("awaitsMessages"), false))
                && depth(topic, subscription) == 0;
    }

    public void purge(JmsAddress queue, String selector) {
        JmsFields request = request(queue).with(JmsField.SELECTOR, selector);
        do {
            request.with(
                    JmsField.CONTINUATION,
                    link.manage(JmsCommand.PURGE, request).find(JmsField.CONTINUATION));
        } while (request.has(JmsField.CONTINUATION));
    }

    public void delete(JmsAddress queue) {
        if (!list(JmsCommand.LIST_DESTINATIONS, queue).isEmpty()) {
            link.manage(JmsCommand.DELETE_DESTINATION, request(queue));
        }
    }

    public void unsubscribe(JmsAddress topic, String name) {
        subscription(topic, name)
                .forEach(each ->
                        link.manage(
                                JmsCommand.DELETE_SUBSCRIPTION,
                                JmsCalls.withArguments(
                                        new JmsFields(), Map.of("id", number(each, "id")))));
    }

    private Stream<JmsFields> subscription(JmsAddress topic, String name) {
        return list(JmsCommand.LIST_SUBSCRIPTIONS, topic).stream()
                .filter(each ->
                        name.equals(each.find(JmsField.NAME))
                                && each.get(JmsField.CLIENT_ID, "").isEmpty());
    }

    private List<JmsFields> list(JmsCommand command, JmsAddress address) {
        List<JmsFields> items = new ArrayList<>();
        JmsFields request = request(address);
        try {
            do {
                JmsFields page = link.manage(command, request);
                items.addAll(page.get(JmsField.ITEMS));
                request.with(JmsField.CURSOR, page.find(JmsField.CURSOR));
            } while (request.has(JmsField.CURSOR));
        } catch (WireException e) {
            if (e.responseCode() != JmsError.INVALID_DESTINATION.code()) {
                throw e;
            }
        }
        return items;
    }

    private static long number(JmsFields item, String attribute) {
        return (Long) Objects.requireNonNull(item.get(JmsField.PROPERTIES).get(attribute));
    }

    private static JmsFields request(JmsAddress address) {
        return new JmsFields().with(JmsField.DESTINATION, address);
    }
}
