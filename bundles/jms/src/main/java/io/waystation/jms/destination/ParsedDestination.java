package io.waystation.jms.destination;

import io.waystation.jms.error.JmsExceptions;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.MessageRoute;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import javax.jms.InvalidDestinationException;

/** The addresses and options that a destination's name stands for. Immutable. */
public final class ParsedDestination {
    private static final String QUEUE_PREFIX = "queue://";
    private static final String TOPIC_PREFIX = "topic://";
    private static final int PARTS_MAX = 100;

    private final String text;
    private final List<JmsAddress> parts;
    private final boolean hasPattern;
    private final DestinationOptions options;

    private ParsedDestination(
            String text, List<JmsAddress> parts, boolean hasPattern, DestinationOptions options) {
        this.text = text;
        this.parts = parts;
        this.hasPattern = hasPattern;
        this.options = options;
    }

    static ParsedDestination literal(JmsAddress address) {
        return new ParsedDestination(
                address.name(), Collections.singletonList(address), false, DestinationOptions.NONE);
    }

    /**
     * Parses a name of the form {@code part,part?options}. A part's prefix overrides {@code
     * isQueue}.
     */
    static ParsedDestination parse(String text, boolean isQueue)
            throws InvalidDestinationException {
        String[] nameAndQuery = text.split("\\?", 2);
        try {
            Set<JmsAddress> parts = new LinkedHashSet<>();
            for (String part : nameAndQuery[0].split(",", -1)) {
                parts.add(parsePart(part.trim(), isQueue));
            }
            if (parts.size() > PARTS_MAX) {
                throw new IllegalArgumentException(
                        "a composite destination may have at most " + PARTS_MAX + " parts");
            }
            return new ParsedDestination(
                    text,
                    new ArrayList<>(parts),
                    parts.stream().anyMatch(ParsedDestination::isPattern),
                    nameAndQuery.length == 1
                            ? DestinationOptions.NONE
                            : DestinationOptions.parse(nameAndQuery[1]));
        } catch (IllegalArgumentException | WireException e) {
            throw JmsExceptions.linked(invalid(text, e.getMessage()), e);
        }
    }

    private static JmsAddress parsePart(String part, boolean isQueue)
            throws InvalidDestinationException {
        if (part.startsWith(QUEUE_PREFIX)) {
            // In IBM MQ's form, a queue manager and a slash precede the name.
            String path = part.substring(QUEUE_PREFIX.length());
            return Destinations.queue(normalize(path.substring(path.indexOf('/') + 1)));
        } else if (part.startsWith(TOPIC_PREFIX)) {
            return Destinations.topic(normalize(part.substring(TOPIC_PREFIX.length())));
        }
        return isQueue ? Destinations.queue(normalize(part)) : Destinations.topic(normalize(part));
    }

    /** Checks a name, and replaces Artemis's wildcard {@code #} with {@code >}. */
    private static String normalize(String name) {
        if (name.contains("://")) {
            throw new IllegalArgumentException("the only prefixes are queue:// and topic://");
        }
        if (name.contains("::")) {
            throw new IllegalArgumentException(
                    "address::queue is not supported; use a shared durable subscription or a"
                            + " virtual topic");
        }
        List<String> levels = Arrays.asList(name.split("/", -1));
        if (levels.size() > 1
                && (levels.contains("#")
                        || levels.contains("+")
                        || levels.contains("*")
                        || levels.contains(">"))) {
            throw new IllegalArgumentException(
                    "wildcards need names that are separated by dots, not by slashes");
        }
        String normal =
                name.equals("#") || name.endsWith(".#")
                        ? name.substring(0, name.length() - 1) + ">"
                        : name;
        if (DestinationPattern.parse(normal).segments().contains("#")) {
            throw new IllegalArgumentException("# must be the last segment");
        }
        return normal;
    }

    private static boolean isPattern(JmsAddress address) {
        return DestinationPattern.hasWildcard(address.name())
                && (!address.isQueue() || MessageRoute.BUILT_IN.topicOf(address.name()) == null);
    }

    public DestinationOptions options() {
        return options;
    }

    /** Returns whether the name stands for exactly one queue or topic, without options. */
    boolean isPlain() {
        return parts.size() == 1 && !hasPattern && options == DestinationOptions.NONE;
    }

    /** Returns the destinations that each get a copy of a sent message. */
    public List<JmsAddress> targets() throws InvalidDestinationException {
        if (hasPattern) {
            throw invalid(text, "messages cannot be sent to a wildcard");
        }
        return parts;
    }

    /** Returns the queue that a browser reads. */
    public JmsAddress browsed() throws InvalidDestinationException {
        if (parts.size() > 1 || hasPattern) {
            throw invalid(text, "a browser needs a single queue");
        }
        return parts.get(0);
    }

    /** Returns one address that lists all parts, for a consumer or a {@code JMSReplyTo} header. */
    public JmsAddress joined() throws InvalidDestinationException {
        JmsAddress first = parts.get(0);
        if (parts.size() == 1) {
            return first;
        }
        if (parts.stream().anyMatch(part -> part.isTemporary() || part.kind() != first.kind())) {
            throw invalid(
                    text,
                    "only a producer can combine queues with topics or temporary destinations");
        }
        String name = parts.stream().map(JmsAddress::name).collect(Collectors.joining(","));
        if (!JmsAddress.isValidName(name)) {
            throw invalid(
                    text,
                    "except for a producer, the parts together may have at most 255 characters");
        }
        return new JmsAddress(first.kind(), name);
    }

    /** Returns an exception that names this destination and the reason for which it is refused. */
    public InvalidDestinationException refusal(String reason) {
        return invalid(text, reason);
    }

    private static InvalidDestinationException invalid(String text, @Nullable String reason) {
        return new InvalidDestinationException(
                "Invalid destination " + text + ": " + reason, "INVALID_DESTINATION");
    }
}
