package io.waystation.amqp;

import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueConnection.Outcome;

import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a client's outcome means for the broker.
 *
 * @param reason the text of a dead letter, or an empty string
 */
record Settlement(Outcome outcome, String reason) {
    static final Settlement ACCEPTED = new Settlement(Outcome.ACCEPTED, "");
    static final Settlement RELEASED = new Settlement(Outcome.RELEASED, "");
    static final Settlement FAILED = new Settlement(Outcome.FAILED, "");
    static final Settlement POSSIBLY_SEEN = new Settlement(Outcome.POSSIBLY_SEEN, "");

    /** Returns null for a state that is no outcome. */
    static @Nullable Settlement of(@Nullable Object state, long expirationMs) {
        return switch (state) {
            case Accepted _ -> ACCEPTED;
            case Released _ -> RELEASED;
            case Rejected rejected -> rejection(rejected.getError());
            // A JMS client returns an expired message in this way.
            case Modified modified when modified.isUndeliverableHere() ->
                    expirationMs != 0 && expirationMs <= System.currentTimeMillis()
                            ? new Settlement(Outcome.EXPIRED, "")
                            : new Settlement(
                                    Outcome.REJECTED,
                                    "The client has marked the message as undeliverable");
            case Modified modified -> modified.isDeliveryFailed() ? FAILED : RELEASED;
            case null, default -> null;
        };
    }

    static Settlement rejection(String reason) {
        return new Settlement(Outcome.REJECTED, reason);
    }

    CompletionStage<Void> apply(QueueConnection queues, long... deliveryIds) {
        return deliveryIds.length == 0 ? Client.DONE : queues.settle(outcome, reason, deliveryIds);
    }

    private static Settlement rejection(@Nullable ErrorCondition error) {
        return rejection(
                error == null
                        ? ""
                        : Stream.of(error.getCondition(), error.getDescription())
                                .filter(Objects::nonNull)
                                .map(Object::toString)
                                .collect(Collectors.joining(": ")));
    }
}
