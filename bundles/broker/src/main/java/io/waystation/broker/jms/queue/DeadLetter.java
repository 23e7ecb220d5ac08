package io.waystation.broker.jms.queue;

import io.waystation.broker.jms.store.Row;
import io.waystation.broker.jms.store.RowWriter;
import io.waystation.wire.jms.DeadLetterProperties;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.JmsValues;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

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
