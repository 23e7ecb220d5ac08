package io.waystation.wire.jms;

import static io.waystation.wire.jms.DestinationPattern.ANY_SEGMENT;
import static io.waystation.wire.jms.DestinationPattern.ANY_SUFFIX;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The names of the queues that subscribe to virtual topics. With {@code Consumer.*.{name}}, the
 * queue {@code Consumer.A.T} subscribes to the topic {@code T}, and the queue {@code
 * Consumer.A.T.>} to all topics that {@code T.>} matches. Immutable.
 */
final class ConsumerQueues {
    private final DestinationPattern topics;
    private final List<String> before;
    private final List<String> after;

    /** The text with which every such name begins, which rules most names out cheaply. */
    private final String start;

    private ConsumerQueues(DestinationPattern topics, DestinationPattern form, int nameAt) {
        this.topics = topics;
        before = form.segments().subList(0, nameAt);
        after = form.segments().subList(nameAt + 1, form.segments().size());
        start = form.text().split("[*{]", 2)[0];
    }

    /** Returns null unless the form has the placeholder as one whole segment, and no {@code >}. */
    static @Nullable ConsumerQueues of(DestinationPattern topics, DestinationPattern form) {
        int nameAt = form.segments().indexOf(JmsSetting.NAME_PLACEHOLDER);
        boolean isValid =
                nameAt >= 0
                        && form.text().indexOf(JmsSetting.NAME_PLACEHOLDER)
                                == form.text().lastIndexOf(JmsSetting.NAME_PLACEHOLDER)
                        && !form.segments().contains(ANY_SUFFIX);
        return isValid ? new ConsumerQueues(topics, form, nameAt) : null;
    }

    /**
     * Returns the topic or pattern to which a queue subscribes, or null if it is not one of these.
     */
    @Nullable DestinationPattern topicOf(String queue) {
        if (!queue.startsWith(start)) {
            return null;
        }
        List<String> name = DestinationPattern.segmentsOf(queue);
        int end = name.size() - after.size();
        if (end <= before.size() || !fits(before, name, 0) || !fits(after, name, end)) {
            return null;
        }
        List<String> topic = name.subList(before.size(), end);
        String text = String.join(".", topic);
        return !text.isEmpty() && topics.matches(text) && coversSuffix(topic)
                ? DestinationPattern.parse(text)
                : null;
    }

    /** A {@code *} of the virtual topics matches a queue's {@code >}, but does not cover it. */
    private boolean coversSuffix(List<String> topic) {
        int own = topics.segments().indexOf(ANY_SUFFIX);
        int suffix = topic.indexOf(ANY_SUFFIX);
        return suffix < 0 || (suffix == topic.size() - 1 && own >= 0 && own <= suffix);
    }

    private static boolean fits(List<String> form, List<String> name, int offset) {
        for (int i = 0; i < form.size(); i++) {
            String segment = name.get(offset + i);
            boolean isName = !segment.isEmpty() && !DestinationPattern.hasWildcard(segment);
            if (!(form.get(i).equals(ANY_SEGMENT) ? isName : form.get(i).equals(segment))) {
                return false;
            }
        }
        return true;
    }

    /** Returns a pattern that matches the queues of some topics, or null if it is too long. */
    @Nullable AddressPattern queuesOf(DestinationPattern some) {
        List<String> segments = new ArrayList<>(before);
        segments.addAll(some.segments());
        if (!segments.contains(ANY_SUFFIX)) {
            segments.addAll(after);
        }
        String text = String.join(".", segments);
        return JmsAddress.isValidName(text)
                ? AddressPattern.parse(AddressPattern.QUEUES + text)
                : null;
    }
}
