package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.vendor.Classic;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.jms.MessageFormatException;

/** The properties that a bridge adds to messages. */
final class Marks {
    /** The original {@code JMSMessageID}, where JMS forces the bridge to replace it. */
    static final String MESSAGE_ID = "WaystationMessageID";

    /** The original {@code JMSTimestamp}, likewise. */
    static final String TIMESTAMP = "WaystationTimestamp";

    /**
     * The pair of topics between which a message has crossed. It alone proves nothing, because
     * applications copy it to their own messages.
     */
    static final String CROSSED = "WaystationCrossed";

    /** When a message of a topic left Waystation; see {@link Echoes}. */
    static final String CROSSED_AT = "WaystationCrossedAt";

    /** The id with which a message of a topic entered Waystation. A copy gets another id. */
    private static final String CROSSED_ID = "WaystationCrossedID";

    /** Artemis refuses a message if it has seen the value before, as when a message goes back. */
    private static final String ARTEMIS_DUPLICATE_ID = "_AMQ_DUPL_ID";

    private static final String DUPLICATE_ID = "WaystationDuplicateID";

    /** Marks the notice of one of the {@link LeftMessages}. */
    static final String LEFT = "WaystationAsideInPlace";

    /** The destination from which the remote broker has copied a message. */
    private static final String COPY_OF = "WaystationCopyOf";

    /**
     * On a message that left a destination with a copy route: the cluster's id, its arrival, that
     * destination, and what the outbound bridges were moving, separated by commas.
     */
    private static final String ROUTED = "WaystationRouted";

    /** The queue of a message that a bridge with a pattern has set aside. */
    private static final String QUEUE = "WaystationAsideQueue";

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

    /** Marks a message of a topic that enters Waystation. It must have its final id. */
    static void enter(JmsFields envelope, Bridge bridge) {
        Map<String, @Nullable Object> properties = properties(envelope);
        properties.put(CROSSED, crossing(bridge, true));
        properties.put(CROSSED_ID, envelope.get(JmsField.MESSAGE_ID, ""));
        properties.remove(CROSSED_AT);
    }

    /** Returns whether the opposite of an outbound bridge has stored this very message. */
    static boolean hasEntered(JmsFields envelope, Bridge bridge) {
        Map<String, @Nullable Object> properties = properties(envelope);
        return crossing(bridge, true).equals(properties.get(CROSSED))
                && envelope.get(JmsField.MESSAGE_ID, "").equals(properties.get(CROSSED_ID));
    }

    /** Marks a message of a topic that leaves Waystation. */
    static void leave(JmsFields envelope, Bridge bridge, long nowMs) {
        Map<String, @Nullable Object> properties = properties(envelope);
        properties.put(CROSSED, crossing(bridge, false));
        properties.put(CROSSED_AT, nowMs);
        properties.remove(CROSSED_ID);
    }

    static void markCopy(JmsFields envelope, JmsAddress origin) {
        properties(envelope).put(COPY_OF, Classic.text(origin));
    }

    static @Nullable JmsAddress copyOf(JmsFields envelope) {
        return Classic.address(properties(envelope).get(COPY_OF));
    }

    /** Removes the marks of an earlier crossing, and returns that of {@link #route}, if any. */
    static @Nullable Object removeCopyMarks(JmsFields envelope) {
        properties(envelope).remove(COPY_OF);
        return properties(envelope).remove(ROUTED);
    }

    /** Marks a message that Waystation has routed, and that leaves its source. */
    static void route(
            JmsFields envelope,
            String cluster,
            JmsAddress source,
            long arrival,
            List<JmsAddress> leaving) {
        properties(envelope)
                .put(
                        ROUTED,
                        Stream.concat(Stream.of(source), leaving.stream())
                                .map(Classic::text)
                                .collect(
                                        Collectors.joining(
                                                ",", cluster + "," + arrival + ",", "")));
    }

    /**
     * Lets Waystation drop the remote copy of a message that it has routed itself, unless an
     * outbound bridge may have dropped Waystation's copy.
     */
    static void restoreRoute(JmsFields envelope, String cluster, String mark) {
        List<String> parts = List.of(mark.split(",", -1));
        JmsAddress local = envelope.get(JmsField.DESTINATION);
        if (parts.size() > 2
                && !cluster.isEmpty()
                && parts.getFirst().equals(cluster)
                && parts.get(1).matches("\\d{1,18}")
                && parts.stream()
                        .skip(3)
                        .map(Classic::address)
                        .noneMatch(each -> each == null || Bridge.covers(each, local))) {
            envelope.with(JmsField.COPY_OF, Classic.address(parts.get(2)))
                    .with(JmsField.ARRIVAL, Long.valueOf(parts.get(1)));
        }
    }

    static String selectId(String id) {
        return "JMSMessageID = '" + id.replace("'", "''") + "'";
    }

    /** Notes where a message that is set aside belongs, if the bridge alone does not tell. */
    static void keepQueue(JmsFields envelope, Bridge bridge, JmsAddress local) {
        if (bridge.hasPattern()) {
            properties(envelope).put(QUEUE, local.name());
        }
    }

    /** Returns where a message that was set aside belongs. */
    static JmsAddress queueOf(Map<String, @Nullable Object> properties, Bridge bridge)
            throws MessageFormatException {
        if (!bridge.hasPattern()) {
            return bridge.localAddress();
        }
        if (properties.get(QUEUE) instanceof String name
                && JmsAddress.isValidName(name)
                && bridge.covers(JmsAddress.queue(name))) {
            return JmsAddress.queue(name);
        }
        throw new MessageFormatException("The property " + QUEUE + " names no queue of the bridge");
    }

    /** Keeps the remote broker from taking a message that the bridge sends for a duplicate. */
    static void hideDuplicateId(Map<String, @Nullable Object> properties) {
        rename(properties, ARTEMIS_DUPLICATE_ID, DUPLICATE_ID);
    }

    /** Reverses {@link #hideDuplicateId}. */
    static void restoreDuplicateId(Map<String, @Nullable Object> properties) {
        rename(properties, DUPLICATE_ID, ARTEMIS_DUPLICATE_ID);
    }

    private static void rename(Map<String, @Nullable Object> properties, String from, String to) {
        if (properties.containsKey(from)) {
            properties.put(to, properties.remove(from));
        }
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
        properties.remove(QUEUE);
        restoreExpiration(envelope);
    }

    /** Prepares a message for being set aside once more. */
    static void restoreExpiration(JmsFields envelope) {
        if (properties(envelope).remove(EXPIRATION) instanceof Long expiration) {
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
