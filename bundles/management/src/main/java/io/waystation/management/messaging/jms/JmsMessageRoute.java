package io.waystation.management.messaging.jms;

import io.waystation.wire.jms.MessageRoute;

import java.util.List;

/**
 * A rule by which the broker forwards or copies the messages of some JMS destinations to others.
 *
 * @param from {@code queue://} or {@code topic://}, and a name or pattern
 * @param to the targets, in the same form
 * @param mode {@code forward} or {@code copy}
 * @param selector empty if the route applies to every message
 */
public record JmsMessageRoute(
        String name, String from, List<String> to, String mode, String selector, boolean builtIn) {

    /** The values of {@link #mode}. */
    public static final List<String> MODES = List.of(MessageRoute.COPY, MessageRoute.FORWARD);

    public static JmsMessageRoute of(MessageRoute route) {
        return new JmsMessageRoute(
                route.name(),
                route.from().toString(),
                route.to().stream().map(Object::toString).toList(),
                route.mode(),
                route.selector(),
                route.equals(MessageRoute.BUILT_IN));
    }
}
