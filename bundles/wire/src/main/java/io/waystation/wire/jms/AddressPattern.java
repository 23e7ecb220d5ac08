package io.waystation.wire.jms;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The destinations of a policy or a route: a {@link DestinationPattern}, which a prefix can limit
 * to queues or to topics, as in {@code queue://ORDERS.>}. Immutable.
 *
 * <p>The natural order is that of the names' patterns. Of two equal ones, the one with a prefix
 * comes first.
 */
public final class AddressPattern implements Comparable<AddressPattern> {
    /** The prefix of a pattern that matches only queues. Feature level 7. */
    public static final String QUEUES = "queue://";

    /** The prefix of a pattern that matches only topics. Feature level 7. */
    public static final String TOPICS = "topic://";

    private final String prefix;
    private final DestinationPattern names;

    /** The text with which every matching name begins, which rules most names out cheaply. */
    private final String start;

    private AddressPattern(String prefix, String names) {
        this.prefix = prefix;
        this.names = DestinationPattern.parse(names);
        start = names.split("\\.?[*>]", 2)[0];
    }

    /**
     * Parses a pattern.
     *
     * @throws io.waystation.wire.WireException as {@link DestinationPattern#parse} does
     */
    public static AddressPattern parse(String text) {
        for (String prefix : new String[] {QUEUES, TOPICS}) {
            if (text.startsWith(prefix) && !text.equals(prefix)) {
                return new AddressPattern(prefix, text.substring(prefix.length()));
            }
        }
        return new AddressPattern("", text);
    }

    public String text() {
        return prefix + names.text();
    }

    public DestinationPattern names() {
        return names;
    }

    public boolean isLimitedToOneKind() {
        return !prefix.isEmpty();
    }

    public boolean isLimitedToQueues() {
        return prefix.equals(QUEUES);
    }

    /** Returns whether this stands for one destination. */
    public boolean isLiteral() {
        return isLimitedToOneKind() && start.length() == names.text().length();
    }

    /** Returns the destination of a {@linkplain #isLiteral literal} pattern. */
    public JmsAddress address() {
        return isLimitedToQueues()
                ? JmsAddress.queue(names.text())
                : JmsAddress.topic(names.text());
    }

    public boolean matches(boolean isQueue, String name) {
        return !prefix.equals(isQueue ? TOPICS : QUEUES)
                && name.startsWith(start)
                && names.matches(name);
    }

    /** Returns whether a destination can match both patterns. */
    public boolean overlaps(AddressPattern other) {
        if (isLimitedToOneKind() && other.isLimitedToOneKind() && !prefix.equals(other.prefix)) {
            return false;
        }
        List<String> own = names.segments();
        List<String> others = other.names.segments();
        for (int i = 0; i < Math.max(own.size(), others.size()); i++) {
            if (is(DestinationPattern.ANY_SUFFIX, own, i)
                    || is(DestinationPattern.ANY_SUFFIX, others, i)) {
                return true;
            }
            if (i == own.size()
                    || i == others.size()
                    || !(is(own.get(i), others, i)
                            || is(DestinationPattern.ANY_SEGMENT, own, i)
                            || is(DestinationPattern.ANY_SEGMENT, others, i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean is(String segment, List<String> segments, int index) {
        return index < segments.size() && segments.get(index).equals(segment);
    }

    @Override
    public int compareTo(AddressPattern other) {
        int order = names.compareTo(other.names);
        return order != 0 ? order : other.prefix.compareTo(prefix);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AddressPattern && compareTo((AddressPattern) other) == 0;
    }

    @Override
    public int hashCode() {
        return text().hashCode();
    }

    @Override
    public String toString() {
        return text();
    }
}
