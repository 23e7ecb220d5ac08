package io.waystation.bridge.home;

import io.waystation.management.messaging.jms.JmsCalls;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.JmsSetting;
import io.waystation.wire.jms.MessageRoute;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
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

    /**
     * The messages of a destination or subscription.
     *
     * @param depth all that are not acknowledged, including the scheduled and the delivered ones
     */
    public record Backlog(long depth, long scheduled, long delivering) {
        public static final Backlog NONE = new Backlog(0, 0, 0);

        private static Backlog of(JmsFields item) {
            return new Backlog(
                    number(item, "depth"), number(item, "scheduled"), number(item, "delivering"));
        }

        public Backlog plus(Backlog other) {
            return new Backlog(
                    depth + other.depth,
                    scheduled + other.scheduled,
                    delivering + other.delivering);
        }

        public long due() {
            return depth - scheduled;
        }
    }

    /** Returns the backlog of each destination. */
    public Map<JmsAddress, Backlog> backlogs() {
        Map<JmsAddress, Backlog> all = new LinkedHashMap<>();
        list(JmsCommand.LIST_DESTINATIONS, null)
                .forEach(each -> all.put(each.get(JmsField.DESTINATION), Backlog.of(each)));
        return all;
    }

    /** Returns what waits in a queue, or in the subscription of a topic's bridge. */
    public Backlog backlog(JmsAddress source, String subscription) {
        Stream<JmsFields> found =
                source.isQueue()
                        ? list(JmsCommand.LIST_DESTINATIONS, source).stream()
                        : subscription(source, subscription);
        return found.map(Backlog::of).findFirst().orElse(Backlog.NONE);
    }

    /** Returns the topics whose applications' durable subscriptions hold messages. */
    public Set<String> topicsWithBacklog() {
        return list(JmsCommand.LIST_SUBSCRIPTIONS, null).stream()
                .filter(each -> each.is(JmsField.DURABLE) && number(each, "depth") > 0)
                .filter(each -> !each.get(JmsField.NAME, "").startsWith(JmsProtocol.BRIDGE_PREFIX))
                .map(each -> each.get(JmsField.DESTINATION).name())
                .collect(Collectors.toSet());
    }

    /** Returns the scheduled messages of a topic that reach its subscriptions only when due. */
    public long unpublished(JmsAddress topic) {
        return Math.max(
                0,
                scheduled(JmsCommand.LIST_DESTINATIONS, topic)
                        - scheduled(JmsCommand.LIST_SUBSCRIPTIONS, topic));
    }

    private long scheduled(JmsCommand command, JmsAddress topic) {
        return list(command, topic).stream().mapToLong(each -> number(each, "scheduled")).sum();
    }

    /** Returns the saved routes, and the built-in one. */
    public List<MessageRoute> routes() {
        Stream<MessageRoute> saved =
                list(JmsCommand.LIST_ROUTES, null).stream()
                        .map(each -> MessageRoute.of(each.get(JmsField.PROPERTIES)));
        return Stream.concat(saved, Stream.of(MessageRoute.BUILT_IN)).toList();
    }

    /** Returns the queues for the dead letters and the expired messages of a destination. */
    public Set<String> deadLetterQueues(JmsAddress origin) {
        Set<String> keys =
                Set.of(JmsSetting.DEAD_LETTER_QUEUE.key(), JmsSetting.EXPIRY_QUEUE.key());
        return list(JmsCommand.EFFECTIVE_SETTINGS, origin).stream()
                .map(each -> each.get(JmsField.PROPERTIES))
                .filter(each -> keys.contains(String.valueOf(each.get("setting"))))
                .map(each -> String.valueOf(each.get("value")))
                .collect(Collectors.toSet());
    }

    /** Returns whether a queue has a message that matches a selector. */
    public boolean contains(JmsAddress queue, String selector) {
        return !pages(JmsCommand.BROWSE, request(queue).with(JmsField.SELECTOR, selector))
                .isEmpty();
    }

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
                && backlog(topic, subscription).depth == 0;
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

    private List<JmsFields> list(JmsCommand command, @Nullable JmsAddress address) {
        return pages(command, request(address));
    }

    private List<JmsFields> pages(JmsCommand command, JmsFields request) {
        List<JmsFields> items = new ArrayList<>();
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

    private static JmsFields request(@Nullable JmsAddress address) {
        return new JmsFields().with(JmsField.DESTINATION, address);
    }
}
