package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.vendor.Classic;
import io.waystation.wire.jms.DeadLetterProperties;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

import javax.jms.JMSException;
import javax.jms.Message;

/**
 * Tells Waystation which inbound messages ActiveMQ Classic has put into their destination, as dead
 * letters or as copies. Thread-safe.
 */
final class Origins {
    private static final String CAUSE = "dlqDeliveryFailureCause";
    private static final int CACHED_MAX = 10_000;

    private final Transfer transfer;

    /** Whether a queue takes the dead letters of an origin. */
    private final Map<List<JmsAddress>, Boolean> verdicts = new ConcurrentHashMap<>();

    Origins(Transfer transfer) {
        this.transfer = transfer;
    }

    /** Completes the envelope of a message, which has its destination. */
    void describe(Message message, JmsFields envelope) throws JMSException {
        JmsAddress local = envelope.get(JmsField.DESTINATION);
        JmsAddress remoteOrigin = Classic.originalDestination(message);
        JmsAddress origin = remoteOrigin == null ? null : transfer.peers.localOf(remoteOrigin);
        Object route = Marks.removeCopyMarks(envelope);
        if (origin != null && !origin.equals(local) && !Bridge.isReserved(origin.name())) {
            if (takesDeadLetters(local, origin)) {
                describeDeadLetter(message, envelope, origin);
                return;
            }
            Marks.markCopy(envelope, origin);
        }
        if (route != null && Classic.isFromBridge(message)) {
            Marks.restoreRoute(envelope, transfer.peers.cluster, route.toString());
        }
    }

    /**
     * A client can give its message any original destination. So that counts only in the queues
     * that the broker fills, from which a retry at Classic would follow it too.
     */
    private boolean takesDeadLetters(JmsAddress queue, JmsAddress origin) {
        List<JmsAddress> pair = List.of(queue, origin);
        Boolean known = verdicts.get(pair);
        if (known != null || !queue.isQueue()) {
            return Objects.equals(known, true);
        }
        boolean takes =
                DeadLetterProperties.isActiveMqQueue(transfer.bridge.remoteNameOf(queue))
                        || transfer.destinations.deadLetterQueues(origin).contains(queue.name());
        if (verdicts.size() >= CACHED_MAX) {
            verdicts.clear();
        }
        verdicts.put(pair, takes);
        return takes;
    }

    private void describeDeadLetter(Message message, JmsFields envelope, JmsAddress origin)
            throws JMSException {
        Map<String, @Nullable Object> properties = Marks.properties(envelope);
        properties.put(DeadLetterProperties.ORIGIN, origin.name());
        properties.put(DeadLetterProperties.ORIGIN_KIND, origin.isQueue() ? "queue" : "topic");
        properties.put(
                DeadLetterProperties.SUBSCRIPTION,
                subscriptionOf(envelope.get(JmsField.DESTINATION), origin));
        properties.put(
                DeadLetterProperties.REASON, reasonOf(String.valueOf(properties.get(CAUSE))));
        properties.put(DeadLetterProperties.FAILED_AT, Classic.arrivalMs(message));
        envelope.with(JmsField.DEAD_LETTER, true);
    }

    /**
     * With {@code destinationPerDurableSubscriber}, the queue's name ends with the subscription.
     */
    private String subscriptionOf(JmsAddress queue, JmsAddress origin) {
        String name = transfer.bridge.remoteNameOf(queue);
        String topic = transfer.peers.remoteNameOf(origin) + ".";
        int start = name.indexOf("." + topic);
        String rest = start < 0 ? "" : name.substring(start + 1 + topic.length());
        return !origin.isQueue() && rest.contains(":") ? rest : "";
    }

    private static String reasonOf(String cause) {
        String text = cause.toLowerCase(Locale.ROOT);
        if (text.contains("redelivery policy") || text.contains("redeliverypolicy")) {
            return "DELIVERY_LIMIT";
        }
        if (text.contains("message expired")) {
            return "EXPIRED";
        }
        return text.matches("(?s).*duplicate (delivery|paged in|from).*")
                ? "DUPLICATE"
                : "REJECTED";
    }
}
