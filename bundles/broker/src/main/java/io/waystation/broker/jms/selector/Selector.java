package io.waystation.broker.jms.selector;

import io.waystation.broker.jms.store.FeatureGate;
import io.waystation.wire.jms.DeadLetterProperties;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.selector.filter.BooleanExpression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.impl.SelectorParser;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** A parsed message selector. Immutable; equal to another with the same text. */
public final class Selector {
    /** Matches every message. */
    public static final Selector ALL = new Selector("", null, Map.of(), Set.of());

    /** Begins the text of a selector that converts strings. Feature level 7. */
    private static final String CONVERTING = "convert_string_expressions:";

    private final String text;
    private final @Nullable BooleanExpression expression;
    private final Map<String, LikeCondition> likes;
    private final Set<Long> requiredKeys;

    private Selector(
            String text,
            @Nullable BooleanExpression expression,
            Map<String, LikeCondition> likes,
            Set<Long> requiredKeys) {
        this.text = text;
        this.requiredKeys = requiredKeys;
        this.expression = expression;
        this.likes = likes;
    }

    /**
     * Parses a selector; a blank one matches everything.
     *
     * @throws io.waystation.wire.WireException if it is invalid or exceeds a limit
     */
    public static Selector parse(String text) {
        if (text.isBlank()) {
            return ALL;
        }
        String prefix = text.startsWith(CONVERTING) ? CONVERTING : "";
        SelectorSource source = new SelectorSource(text.substring(prefix.length()));
        try {
            return new Selector(
                    text,
                    SelectorParser.parse(prefix + source.rewritten()),
                    source.likes(),
                    RequiredKeys.of(source.tokens()));
        } catch (FilterException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw SelectorSource.malformed(
                    String.valueOf(cause.getMessage()).lines().findFirst().orElse(""));
        }
    }

    /** Parses the selector of a request that opens a consumer. */
    public static Selector of(JmsFields request, FeatureGate gate) {
        String text = request.get(JmsField.SELECTOR, "");
        if (text.startsWith(CONVERTING)) {
            throw SelectorSource.unsupported(":");
        }
        boolean converts =
                request.is(JmsField.CONVERT_STRINGS) && !text.isBlank() && gate.isOpenForLevel7();
        return parse(converts ? CONVERTING + text : text);
    }

    /** Returns the text that {@link #parse} accepts. */
    public String text() {
        return text;
    }

    /** Returns the text as the application has written it. */
    public String written() {
        return text.startsWith(CONVERTING) ? text.substring(CONVERTING.length()) : text;
    }

    public boolean matchesAll() {
        return expression == null;
    }

    /**
     * Returns the {@linkplain IndexKeys index keys} of which every matching message has at least
     * one. The set is empty if the index cannot serve this selector.
     */
    public Set<Long> requiredKeys() {
        return requiredKeys;
    }

    /** Returns false if a message's index keys show that it does not match. */
    public boolean mayMatch(IndexKeys keys) {
        return requiredKeys.isEmpty()
                || requiredKeys.contains(keys.correlationId())
                || requiredKeys.contains(keys.messageId());
    }

    /** Returns whether the selector is true, rather than false or unknown, for a message. */
    public boolean matches(JmsFields envelope, int deliveryCount) {
        try {
            return expression == null
                    || Boolean.TRUE.equals(
                            expression.evaluate(new Values(envelope, deliveryCount)));
        } catch (FilterException | RuntimeException e) {
            // A type mismatch or a division by zero makes the result unknown.
            return false;
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Selector selector && text.equals(selector.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    private final class Values implements Filterable {
        private final JmsFields envelope;
        private final int deliveryCount;

        Values(JmsFields envelope, int deliveryCount) {
            this.envelope = envelope;
            this.deliveryCount = deliveryCount;
        }

        @Override
        public @Nullable Object getProperty(SimpleString name) {
            LikeCondition like = likes.get(name.toString());
            return like == null ? value(name.toString()) : like.evaluate(value(like.identifier()));
        }

        private @Nullable Object value(String name) {
            return switch (name) {
                case "JMSDeliveryMode" ->
                        envelope.is(JmsField.NON_PERSISTENT) ? "NON_PERSISTENT" : "PERSISTENT";
                case "JMSPriority" -> envelope.get(JmsField.PRIORITY, JmsProtocol.DEFAULT_PRIORITY);
                case "JMSMessageID" -> envelope.find(JmsField.MESSAGE_ID);
                case "JMSTimestamp" -> envelope.get(JmsField.TIMESTAMP, 0L);
                case "JMSExpiration" -> envelope.get(JmsField.EXPIRATION, 0L);
                case "JMSCorrelationID" -> envelope.find(JmsField.CORRELATION_ID);
                case "JMSType" -> envelope.find(JmsField.TYPE);
                case "JMSRedelivered" -> deliveryCount > 1;
                case "JMSXDeliveryCount" -> deliveryCount;
                case "JMSDestination" -> destination();
                default -> property(name);
            };
        }

        /**
         * As in ActiveMQ, it is {@code queue://NAME} or {@code topic://NAME}, and a dead letter has
         * its origin.
         */
        private @Nullable Object destination() {
            Object own = property("JMSDestination");
            Object origin = property(DeadLetterProperties.ORIGIN);
            JmsAddress address = envelope.find(JmsField.DESTINATION);
            if (own != null || address == null) {
                return own;
            }
            if (origin != null) {
                return property(DeadLetterProperties.ORIGIN_KIND) + "://" + origin;
            }
            return (address.isQueue() ? "queue://" : "topic://") + address.name();
        }

        private @Nullable Object property(String name) {
            var properties = envelope.find(JmsField.PROPERTIES);
            Object value = properties == null ? null : properties.get(name);
            // The selector library widens bytes and shorts to int only on the left side of a
            // comparison, so widen them here.
            return value instanceof Byte || value instanceof Short
                    ? Integer.valueOf(((Number) value).intValue())
                    : value;
        }

        @Override
        public <T> @Nullable T getBodyAs(Class<T> type) {
            return null;
        }

        @Override
        public @Nullable Object getLocalConnectionId() {
            return null;
        }
    }
}
