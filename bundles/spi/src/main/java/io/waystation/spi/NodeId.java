package io.waystation.spi;

import java.util.regex.Pattern;

/**
 * The id of a node, unique within its cluster.
 *
 * @param value 1 to 64 letters, digits, dots, underscores or hyphens
 */
public record NodeId(String value) implements Comparable<NodeId> {
    private static final Pattern LEGAL = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /**
     * Validates the id.
     *
     * @throws WaystationException ({@code ERROR}) if the value is invalid
     */
    public NodeId {
        Check.input(
                LEGAL.matcher(value).matches(),
                "illegal node id '%s': 1-64 letters, digits, . _ -",
                value);
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
