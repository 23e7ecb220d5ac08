package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/** The properties that a bridge adds to messages. */
final class Marks {
    /** The original {@code JMSMessageID}, where JMS forces the bridge to replace it. */
    static final String MESSAGE_ID = "WaystationMessageID";

    /** The original {@code JMSTimestamp}, likewise. */
    static final String TIMESTAMP = "WaystationTimestamp";

    /** The pair of topics between which a message has crossed, so that it does not cross back. */
    static final String CROSSED = "WaystationCrossed";

    /** Marks the notice of one of the {@link LeftMessages}. */
    static final String LEFT = "WaystationAsideInPlace";

    private static final String REASON = "WaystationAsideReason";
    private static final String RETRIES = "WaystationAsideRetries";
    private static final String ROUTE = "WaystationAsideRoute";
    private static final String EXPIRATION = "WaystationAsideExpiration";

    private Marks() {}

    /** Returns the value of {@link #CROSSED} for messages that move in a direction. */
    static String crossing(Bridge bridge, boolean isInbound) {
        return bridge.destination()
                + (isInbound ? " < " : " > ")
                + bridge.broker()
                + "/"
                + bridge.remoteDestination();
    }

    /**
     * Returns the properties of a message that is set aside.
     *
     * @param isRetriable false for a reply, which a retry would send to the bridged destination
     */
    static Map<String, Object> aside(
            Bridge bridge, String reason, long expiration, boolean isRetriable) {
        return isRetriable
                ? Map.of(
                        REASON,
                        reason,
                        EXPIRATION,
                        expiration,
                        RETRIES,
                        bridge.retries(),
                        ROUTE,
                        route(bridge))
                : Map.of(REASON, reason);
    }

    /** Returns a selector for the messages that were set aside before the latest retry. */
    static String dueForRetry(Bridge bridge) {
        return "%s <> %s AND %s = '%s'"
                .formatted(RETRIES, bridge.retries(), ROUTE, route(bridge).replace("'", "''"));
    }

    /** An aside queue outlives its bridge, and another bridge may get the same name. */
    private static String route(Bridge bridge) {
        return bridge.kind() + " " + crossing(bridge, bridge.movesInbound());
    }

    /** Turns an envelope into one for the bridge's aside queue, where it does not expire. */
    static JmsFields setAside(
            JmsFields envelope, Bridge bridge, String reason, boolean isRetriable) {
        properties(envelope)
                .putAll(aside(bridge, reason, envelope.get(JmsField.EXPIRATION, 0L), isRetriable));
        return envelope.with(JmsField.DESTINATION, JmsAddress.queue(bridge.asideQueue()))
                .with(JmsField.EXPIRATION, null);
    }

    /** Removes the marks of a message that was set aside, and restores its expiration. */
    static void restore(JmsFields envelope) {
        Map<String, @Nullable Object> properties = properties(envelope);
        properties.remove(REASON);
        properties.remove(RETRIES);
        properties.remove(ROUTE);
        if (properties.remove(EXPIRATION) instanceof Long expiration) {
            envelope.with(JmsField.EXPIRATION, expiration);
        }
    }

    /** Returns the properties of an envelope, which changes with them. */
    static Map<String, @Nullable Object> properties(JmsFields envelope) {
        if (!envelope.has(JmsField.PROPERTIES)) {
            envelope.with(JmsField.PROPERTIES, new LinkedHashMap<String, @Nullable Object>());
        }
        return envelope.get(JmsField.PROPERTIES);
    }
}
