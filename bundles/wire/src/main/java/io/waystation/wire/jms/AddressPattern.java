package io.waystation.wire.jms;

import io.waystation.wire.CodedMessage;

/**
 * The permanent queues, or the permanent topics, whose names match a pattern. It is written as
 * {@code queue://ORDERS.>} or {@code topic://PRICES}. Immutable.
 */
public final class AddressPattern {
    private static final String QUEUE = PolicyPattern.QUEUES;
    private static final String TOPIC = PolicyPattern.TOPICS;

    private final JmsAddress address;
    private final DestinationPattern names;

    /** The text with which every matching name begins, which rules most names out cheaply. */
    private final String start;

    AddressPattern(JmsAddress address) {
        this.address = address;
        names = DestinationPattern.parse(address.name());
        start = address.name().split("\\.?[*>]", 2)[0];
    }

    static AddressPattern parse(String text) {
        if ((!text.startsWith(QUEUE) && !text.startsWith(TOPIC)) || text.contains(",")) {
            throw JmsError.INVALID_REQUEST.exception(
                    CodedMessage.of(
                            "JMS_ROUTE_ADDRESS",
                            "'{0}' must be queue:// or topic:// and one name, without a comma",
                            PolicyRules.printable(text)));
        }
        String name = text.substring(QUEUE.length());
        PolicyRules.checkPattern(name);
        return new AddressPattern(
                text.startsWith(QUEUE) ? JmsAddress.queue(name) : JmsAddress.topic(name));
    }

    /** Returns the kind, with the pattern as the name. */
    public JmsAddress address() {
        return address;
    }

    public DestinationPattern names() {
        return names;
    }

    /** Returns whether this stands for one destination. */
    public boolean isLiteral() {
        return start.length() == address.name().length();
    }

    public boolean matches(JmsAddress destination) {
        return destination.kind() == address.kind()
                && destination.name().startsWith(start)
                && names.matches(destination.name());
    }

    /** Returns whether a destination can match both patterns. */
    public boolean overlaps(AddressPattern other) {
        return address.kind() == other.address.kind() && names.overlaps(other.names);
    }

    @Override
    public String toString() {
        return (address.isQueue() ? QUEUE : TOPIC) + address.name();
    }
}
