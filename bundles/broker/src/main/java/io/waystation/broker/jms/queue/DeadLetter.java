package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.wire.jms.DeadLetterProperties;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.JmsValues;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Records why a message is in a dead-letter queue or an expiry queue. It is stored in the message's
 * row, because other subscriptions may share the envelope, and a full disk has no room for a copy.
 *
 * @param origin the name of the destination that the message left
 * @param subscription the name of the subscription that it left, or empty
 * @param deliveries the number of failed deliveries at the origin
 * @param detail the text of a client that has rejected the message, or empty
 */
public record DeadLetter(
        String origin,
        boolean isFromQueue,
        String subscription,
        Reason reason,
        long failedAtMs,
        int deliveries,
        String detail) {

    /**
     * The {@linkplain QueuedMessage#origin origin} of a message that has failed at another broker.
     * A retry finds its queue or subscription by name, because that may be created later.
     */
    public static final long OTHER_BROKER = Long.MAX_VALUE;

    /** Why a message left its destination. The names are stored and shown to applications. */
    public enum Reason {
        DELIVERY_LIMIT,
        EXPIRED,

        /** The message exceeds a limit of the linked RocketMQ topic. */
        NOT_EXPORTABLE,
        /** A client has rejected the message. */
        REJECTED,
        /** A client has rejected the message because it had received it before. */
        DUPLICATE
    }

    static DeadLetter of(
            Subscription source, QueuedMessage message, Reason reason, String detail, long nowMs) {
        return new DeadLetter(
                source.destination().address().name(),
                source.destination().address().isQueue(),
                source.spec().isBridge() ? "" : source.spec().key().name(),
                reason,
                nowMs,
                message.failures(),
                detail);
    }

    /** Returns the record that a bridge has put into an envelope, and removes its properties. */
    public static DeadLetter takeFrom(JmsFields envelope) {
        Map<String, @Nullable Object> properties = envelope.get(JmsField.PROPERTIES);
        Object given = properties.remove(DeadLetterProperties.REASON);
        Reason reason =
                Stream.of(Reason.values())
                        .filter(each -> each.name().equals(given))
                        .findFirst()
                        .orElse(Reason.REJECTED);
        envelope.with(JmsField.EXPIRATION, null);
        return new DeadLetter(
                JmsAddress.queue(take(properties, DeadLetterProperties.ORIGIN)).name(),
                take(properties, DeadLetterProperties.ORIGIN_KIND).equals("queue"),
                take(properties, DeadLetterProperties.SUBSCRIPTION),
                reason,
                properties.remove(DeadLetterProperties.FAILED_AT) instanceof Long ms ? ms : 0,
                0,
                "");
    }

    private static String take(Map<String, @Nullable Object> properties, String name) {
        return properties.remove(name) instanceof String text ? text : "";
    }

    /** Returns the origin by its name, which for a subscription is {@code clientId:name}. */
    @Nullable Subscription findIn(Catalog catalog) {
        Destination destination =
                catalog.find(isFromQueue ? JmsAddress.queue(origin) : JmsAddress.topic(origin));
        if (destination == null || isFromQueue) {
            return destination == null ? null : destination.queue();
        }
        for (Subscription each : catalog.sources().recipients(destination)) {
            SubscriptionSpec.Key key = each.spec().key();
            if (key.isDurable()
                    && !key.name().isEmpty()
                    && !each.spec().isBridge()
                    && !each.isDeleted()
                    && subscription.equals(key.clientId() + ":" + key.name())) {
                return each;
            }
        }
        return null;
    }

    static DeadLetter read(Row row) {
        return new DeadLetter(
                row.text(),
                row.flag(),
                row.text(),
                Reason.valueOf(row.text()),
                row.number(),
                row.integer(),
                row.hasMore() ? row.text() : "");
    }

    RowWriter writeTo(RowWriter row) {
        row.text(origin).flag(isFromQueue).text(subscription);
        row.text(reason.name()).number(failedAtMs).number(deliveries);
        return detail.isEmpty() ? row : row.text(detail);
    }

    /**
     * Adds this record to an envelope's properties, unless they would then be too large for a
     * client to decode.
     */
    void addTo(JmsFields envelope) {
        Map<String, @Nullable Object> properties =
                new LinkedHashMap<>(envelope.get(JmsField.PROPERTIES, Map.of()));
        properties.put(DeadLetterProperties.ORIGIN, origin);
        properties.put(DeadLetterProperties.ORIGIN_KIND, isFromQueue ? "queue" : "topic");
        properties.compute(
                DeadLetterProperties.SUBSCRIPTION,
                (_, _) -> subscription.isEmpty() ? null : subscription);
        properties.put(DeadLetterProperties.REASON, reason.name());
        properties.compute(DeadLetterProperties.DETAIL, (_, _) -> detail.isEmpty() ? null : detail);
        properties.put(DeadLetterProperties.FAILED_AT, failedAtMs);
        properties.compute(
                DeadLetterProperties.EXPIRATION, (_, _) -> envelope.find(JmsField.EXPIRATION));
        properties.put(DeadLetterProperties.DELIVERIES, deliveries);
        if (JmsValues.encodeMap(properties).length <= JmsProtocol.HEADER_BYTES_MAX) {
            envelope.with(JmsField.PROPERTIES, properties);
        }
    }
}
