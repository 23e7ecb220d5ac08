package io.waystation.wire.jms;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.WireException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A rule by which the broker forwards or copies the messages that are sent to some JMS destinations
 * to others. It is unrelated to the topic routes of a name server. Immutable.
 *
 * <p>A route is <em>virtual</em> if its target has the placeholder {@code {name}}. It then makes
 * its topics virtual topics, and copies to their {@link ConsumerQueues}.
 */
public final class MessageRoute {
    /** The mode in which a message goes to the targets instead of its own destination. */
    public static final String FORWARD = "forward";

    /** The mode in which a message also stays in its own destination. */
    public static final String COPY = "copy";

    /** ActiveMQ's default virtual topics. The route always exists, and grants no access. */
    public static final MessageRoute BUILT_IN =
            parse(
                    "VirtualTopics",
                    "topic://VirtualTopic.>",
                    Collections.singletonList("queue://Consumer.*.{name}"),
                    COPY,
                    "");

    private static final int TARGETS_MAX = 100;
    private static final int SELECTOR_CHARS_MAX = 1_000;

    private final String name;
    private final AddressPattern from;
    private final List<AddressPattern> to;
    private final boolean isForward;
    private final String selector;
    private final @Nullable ConsumerQueues queues;
    private final List<AddressPattern> reach;

    private MessageRoute(
            String name,
            AddressPattern from,
            List<AddressPattern> to,
            boolean isForward,
            String selector) {
        this.name = name;
        this.from = from;
        this.to = Collections.unmodifiableList(to);
        this.isForward = isForward;
        this.selector = selector;
        AddressPattern first = to.get(0);
        boolean mayBeVirtual =
                to.size() == 1
                        && !isForward
                        && !from.isLimitedToQueues()
                        && first.isLimitedToQueues();
        queues = mayBeVirtual ? ConsumerQueues.of(from.names(), first.names()) : null;
        AddressPattern all = queues == null ? null : queues.queuesOf(from.names());
        reach = all == null ? this.to : Collections.singletonList(all);
    }

    /**
     * Validates a route, except for the syntax of its selector and the {@link RouteRules}.
     *
     * @param selector empty if the route applies to every message
     * @throws WireException with the mistake and its field
     */
    public static MessageRoute parse(
            String name, String from, List<String> to, String mode, String selector) {
        require(
                JmsAddress.isValidName(name),
                "name",
                CodedMessage.of(
                        "JMS_ROUTE_NAME",
                        "A route's name must have 1 to 255 characters and no control characters"));
        require(
                mode.equals(FORWARD) || mode.equals(COPY),
                "mode",
                CodedMessage.of("JMS_ROUTE_MODE", "A route's mode must be forward or copy"));
        require(
                !to.isEmpty() && to.size() <= TARGETS_MAX,
                "to",
                CodedMessage.of(
                        "JMS_ROUTE_TARGETS", "A route needs 1 to {0} targets", TARGETS_MAX));
        require(
                selector.length() <= SELECTOR_CHARS_MAX,
                "selector",
                CodedMessage.of(
                        "JMS_ROUTE_SELECTOR",
                        "A route's selector can have {0} characters",
                        SELECTOR_CHARS_MAX));
        AddressPattern source = pattern("from", from);
        List<AddressPattern> targets = new ArrayList<>();
        for (String target : new LinkedHashSet<>(to)) {
            targets.add(pattern("to", target));
        }
        MessageRoute route =
                new MessageRoute(name, source, targets, mode.equals(FORWARD), selector.trim());
        route.checkTargets();
        return route;
    }

    private void checkTargets() {
        for (AddressPattern target : reach) {
            boolean hasPlaceholder = target.toString().contains(JmsSetting.NAME_PLACEHOLDER);
            require(
                    !hasPlaceholder && (target.isLiteral() || isVirtual()),
                    "to",
                    CodedMessage.of(
                            "JMS_ROUTE_PATTERN",
                            "The target {0} must be a plain name. Only a route that copies a topic"
                                    + " can have a pattern such as {1}, as its only target",
                            target,
                            "queue://Consumer.*.{name}"));
        }
    }

    private static void require(boolean condition, String field, CodedMessage problem) {
        if (!condition) {
            throw JmsError.INVALID_REQUEST.exception(problem.at(field));
        }
    }

    private static AddressPattern pattern(String field, String text) {
        try {
            AddressPattern pattern = text.isEmpty() ? null : AddressPattern.parse(text);
            if (pattern == null || !pattern.isLimitedToOneKind() || text.contains(",")) {
                throw JmsError.INVALID_REQUEST.exception(
                        CodedMessage.of(
                                "JMS_ROUTE_ADDRESS",
                                "'{0}' must be queue:// or topic:// and one name, without a comma",
                                PolicyRules.printable(text)));
            }
            PolicyRules.checkPattern(pattern.names().text());
            return pattern;
        } catch (WireException e) {
            throw JmsError.INVALID_REQUEST.exception(CodedMessage.of(e).at(field));
        }
    }

    /** Parses what {@link #attributes} returns. */
    public static MessageRoute of(Map<String, ? extends @Nullable Object> attributes) {
        return parse(
                Objects.toString(attributes.get("name"), ""),
                Objects.toString(attributes.get("from"), ""),
                Arrays.asList(Objects.toString(attributes.get("to"), "").split(",", -1)),
                Objects.toString(attributes.get("mode"), ""),
                Objects.toString(attributes.get("selector"), ""));
    }

    /** Returns the route as the arguments of a {@link JmsCommand}. Commas separate the targets. */
    public Map<String, String> attributes() {
        Map<String, String> attributes = new LinkedHashMap<>();
        attributes.put("name", name);
        attributes.put("from", from.toString());
        attributes.put("to", to.stream().map(Object::toString).collect(Collectors.joining(",")));
        attributes.put("mode", mode());
        attributes.put("selector", selector);
        return attributes;
    }

    public String name() {
        return name;
    }

    public AddressPattern from() {
        return from;
    }

    /** Returns whether the route is for the messages that are sent to a destination. */
    public boolean appliesTo(JmsAddress destination) {
        return !destination.isTemporary()
                && from.matches(destination.isQueue(), destination.name());
    }

    /** Returns the targets as they were written. */
    public List<AddressPattern> to() {
        return to;
    }

    /** Returns the targets, or a pattern that matches all queues of a virtual route. */
    public List<AddressPattern> reach() {
        return reach;
    }

    public String mode() {
        return isForward ? FORWARD : COPY;
    }

    public boolean isForward() {
        return isForward;
    }

    public String selector() {
        return selector;
    }

    public boolean isVirtual() {
        return queues != null;
    }

    /** Returns the destinations that must exist for as long as the route does. */
    public List<JmsAddress> namedDestinations() {
        List<JmsAddress> named = new ArrayList<>();
        if (from.isLiteral()) {
            named.add(from.address());
        }
        if (queues == null) {
            to.forEach(target -> named.add(target.address()));
        }
        return named;
    }

    /** Returns the topics to which a queue of this name subscribes through the route, if any. */
    public @Nullable DestinationPattern topicOf(String queue) {
        return queues == null ? null : queues.topicOf(queue);
    }

    /** Returns whether both routes have one source, and subscribe a queue to the same topics. */
    public boolean feedsLike(MessageRoute other, String queue) {
        return from.equals(other.from) && Objects.equals(topicOf(queue), other.topicOf(queue));
    }

    /** Returns the queues that subscribe to one topic through the route, if there can be any. */
    @Nullable AddressPattern queuesOf(AddressPattern topic) {
        return queues != null && from.overlaps(topic) ? queues.queuesOf(topic.names()) : null;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MessageRoute
                && attributes().equals(((MessageRoute) other).attributes());
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }
}
