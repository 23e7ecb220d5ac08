package io.waystation.wire.jms;

import org.jspecify.annotations.Nullable;

/**
 * The destinations of a policy: a {@link DestinationPattern}, which a prefix can limit to queues or
 * to topics. Immutable.
 *
 * <p>The natural order is that of the names' patterns. Of two equal ones, the one with a prefix
 * comes first.
 */
public final class PolicyPattern implements Comparable<PolicyPattern> {
    /** The prefix of a pattern that matches only queues. Feature level 7. */
    public static final String QUEUES = "queue://";

    /** The prefix of a pattern that matches only topics. Feature level 7. */
    public static final String TOPICS = "topic://";

    private final String prefix;
    private final DestinationPattern names;

    private PolicyPattern(String prefix, DestinationPattern names) {
        this.prefix = prefix;
        this.names = names;
    }

    /**
     * Parses a pattern.
     *
     * @throws io.waystation.wire.WireException as {@link DestinationPattern#parse} does
     */
    public static PolicyPattern parse(String text) {
        for (String prefix : new String[] {QUEUES, TOPICS}) {
            if (text.startsWith(prefix) && !text.equals(prefix)) {
                return new PolicyPattern(
                        prefix, DestinationPattern.parse(text.substring(prefix.length())));
            }
        }
        return new PolicyPattern("", DestinationPattern.parse(text));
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

    public boolean matches(boolean isQueue, String name) {
        return !prefix.equals(isQueue ? TOPICS : QUEUES) && names.matches(name);
    }

    @Override
    public int compareTo(PolicyPattern other) {
        int order = names.compareTo(other.names);
        return order != 0 ? order : other.prefix.compareTo(prefix);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PolicyPattern && compareTo((PolicyPattern) other) == 0;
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
