package io.waystation.wire.jms;

import io.waystation.wire.CodedMessage;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * A pattern for destination names, which are divided into segments at each dot. The segment {@code
 * *} matches any one segment. The segment {@code >} must be the last, and matches zero or more
 * segments. Any other segment matches only itself, even if it contains one of those characters.
 * Immutable.
 *
 * <p>The natural order puts the more specific pattern first. At the first segment that differs, the
 * end of a pattern precedes a literal, a literal precedes {@code *}, and {@code *} precedes {@code
 * >}.
 */
public final class DestinationPattern implements Comparable<DestinationPattern> {
    /** The segment that matches any one segment. */
    public static final String ANY_SEGMENT = "*";

    /** The last segment that matches zero or more segments. */
    public static final String ANY_SUFFIX = ">";

    private final String text;
    private final List<String> segments;

    private DestinationPattern(String text) {
        this.text = text;
        this.segments = segmentsOf(text);
    }

    /**
     * Parses a pattern. A name without wildcards is a pattern that matches only itself.
     *
     * @throws io.waystation.wire.WireException with {@link JmsError#INVALID_DESTINATION} if the
     *     text is not a {@linkplain JmsAddress#isValidName valid name}, or has a segment after
     *     {@code >}
     */
    public static DestinationPattern parse(String text) {
        if (!JmsAddress.isValidName(text)) {
            throw JmsError.INVALID_DESTINATION.exception(
                    "A destination pattern must have 1 to 255 characters and no control"
                            + " characters");
        }
        DestinationPattern pattern = new DestinationPattern(text);
        int suffix = pattern.segments.indexOf(ANY_SUFFIX);
        if (suffix >= 0 && suffix < pattern.segments.size() - 1) {
            throw JmsError.INVALID_DESTINATION.exception(
                    CodedMessage.of(
                                    "JMS_PATTERN",
                                    "The pattern {0} is invalid: > must be its last segment",
                                    text)
                            .at("pattern"));
        }
        return pattern;
    }

    /** Returns whether a name has a segment that is {@code *} or {@code >}. */
    public static boolean hasWildcard(String name) {
        if (!name.contains(ANY_SEGMENT) && !name.contains(ANY_SUFFIX)) {
            return false;
        }
        List<String> segments = segmentsOf(name);
        return segments.contains(ANY_SEGMENT) || segments.contains(ANY_SUFFIX);
    }

    /** Splits a name at each dot. Segments may be empty. */
    public static List<String> segmentsOf(String name) {
        return Collections.unmodifiableList(Arrays.asList(name.split("\\.", -1)));
    }

    public String text() {
        return text;
    }

    public List<String> segments() {
        return segments;
    }

    /** Returns whether a name matches. Wildcard characters in the name have no special meaning. */
    public boolean matches(String name) {
        List<String> actual = segmentsOf(name);
        for (int i = 0; i < segments.size(); i++) {
            String expected = segments.get(i);
            if (expected.equals(ANY_SUFFIX)) {
                return true;
            }
            if (i == actual.size()
                    || !(expected.equals(ANY_SEGMENT) || expected.equals(actual.get(i)))) {
                return false;
            }
        }
        return actual.size() == segments.size();
    }

    @Override
    public int compareTo(DestinationPattern other) {
        for (int i = 0; i < Math.max(segments.size(), other.segments.size()); i++) {
            int order = Integer.compare(generality(i), other.generality(i));
            if (order != 0) {
                return order;
            }
        }
        return text.compareTo(other.text);
    }

    private int generality(int index) {
        if (index >= segments.size()) {
            return 0;
        }
        String segment = segments.get(index);
        return segment.equals(ANY_SUFFIX) ? 3 : segment.equals(ANY_SEGMENT) ? 2 : 1;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DestinationPattern
                && text.equals(((DestinationPattern) other).text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
