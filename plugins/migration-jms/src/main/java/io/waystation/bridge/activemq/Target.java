package io.waystation.bridge.activemq;

import io.waystation.spi.text.Text;
import io.waystation.wire.jms.AddressPattern;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The queues or the topics whose names match a pattern. Immutable. */
record Target(boolean isQueue, DestinationPattern names) {
    static final List<Target> ALL = List.of(of(true, ">"), of(false, ">"));

    static Target of(boolean isQueue, String pattern) {
        return new Target(isQueue, DestinationPattern.parse(pattern));
    }

    /**
     * Reads the attribute {@code queue} or {@code topic}.
     *
     * @return nothing if the element has been reported as unsupported
     */
    static List<Target> of(Element entry, Report report) {
        if (entry.has("queue") == entry.has("topic")) {
            report.unsupported(
                    entry,
                    Text.of(
                            "ACTIVEMQ_QUEUE_OR_TOPIC",
                            "Only an entry for either a queue or a topic can be imported"));
            return List.of();
        }
        boolean isQueue = entry.has("queue");
        return of(entry, isQueue ? "queue" : "topic", isQueue, report);
    }

    /** Like {@link #of(Element, Report)}, for an element {@code queue} or {@code topic}. */
    static List<Target> ofDestination(Element destination, Report report) {
        String key = destination.has("physicalName") ? "physicalName" : "name";
        String _ = destination.take("name");
        return of(destination, key, destination.name.equals("queue"), report);
    }

    /** Like {@link #of(Element, Report)}, for any attribute with names between commas. */
    static List<Target> of(Element element, String key, boolean isQueue, Report report) {
        Optional<String> text = element.text(key);
        if (text.isEmpty() && element.has(key)) {
            report.unsupported(element, UnreadParts.unusable(element));
            return List.of();
        }
        List<String> parts = Stream.of(text.orElse("").split(",", -1)).map(String::strip).toList();
        if (!parts.stream().allMatch(Target::isPlain)) {
            report.unsupported(
                    element,
                    Text.of(
                            "ACTIVEMQ_NAME",
                            "A name must have 1 to 247 characters and no prefix or options, a"
                                    + " wildcard must be a whole segment, and > the last"));
            return List.of();
        }
        return parts.stream().distinct().map(part -> of(isQueue, part)).toList();
    }

    private static boolean isPlain(String name) {
        List<String> segments = DestinationPattern.segmentsOf(name);
        return !name.isEmpty()
                && JmsAddress.isValidName(AddressPattern.QUEUES + name)
                && !name.contains("://")
                && !name.contains("?")
                && !segments.subList(0, segments.size() - 1).contains(">")
                && segments.stream().allMatch(each -> each.matches("[*>]|[^*>]*"));
    }

    boolean hasWildcard() {
        return DestinationPattern.hasWildcard(names.text());
    }

    boolean covers(Target other) {
        return intersection(other).filter(other::equals).isPresent();
    }

    /** Returns the destinations that belong to both, unless there are none. */
    Optional<Target> intersection(Target other) {
        List<String> mine = names.segments();
        List<String> theirs = other.names.segments();
        List<String> both = new ArrayList<>();
        for (int i = 0; i < Math.max(mine.size(), theirs.size()); i++) {
            String left = i < mine.size() ? mine.get(i) : null;
            String right = i < theirs.size() ? theirs.get(i) : null;
            if (">".equals(left) || ">".equals(right)) {
                List<String> narrower = ">".equals(left) ? theirs : mine;
                both.addAll(narrower.subList(i, narrower.size()));
                break;
            }
            if (left == null
                    || right == null
                    || !(left.equals(right) || left.equals("*") || right.equals("*"))) {
                return Optional.empty();
            }
            both.add(left.equals("*") ? right : left);
        }
        String text = String.join(".", both);
        return isQueue == other.isQueue && JmsAddress.isValidName(text)
                ? Optional.of(of(isQueue, text))
                : Optional.empty();
    }

    /** Returns the form that policies and routes use. */
    @Override
    public String toString() {
        return (isQueue ? AddressPattern.QUEUES : AddressPattern.TOPICS) + names;
    }
}
