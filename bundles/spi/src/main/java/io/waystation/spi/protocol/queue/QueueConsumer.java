package io.waystation.spi.protocol.queue;

import io.waystation.spi.protocol.ProtocolException;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/** A consumer of a queue or subscription. It begins without credit. */
@ProviderType
public interface QueueConsumer {
    /** Receives the events of a consumer. Its methods must not block. */
    @ConsumerType
    interface Listener {
        /** Receives a message, which has used one credit. */
        void onDelivery(QueueDelivery delivery);

        /**
         * Called when the broker refuses to deliver more, for example after a permission was
         * revoked. Close the consumer.
         */
        void onRefused(ProtocolException cause);
    }

    /** Completes when the broker has opened the consumer. */
    CompletionStage<Void> opened();

    /**
     * Sets the priority, which is 0 by default. A consumer gets only the messages that no consumer
     * with a higher one has credit for. Call it before the first {@link #grant}.
     */
    void setPriority(byte priority);

    /** Allows the given number of further deliveries. */
    void grant(int messages);

    /**
     * Delivers the available messages within the credit, cancels the rest of it, and then
     * completes. Credit that is granted meanwhile stays.
     */
    CompletionStage<Void> drain();

    /**
     * Closes the consumer. The connection keeps the unsettled deliveries up to the given id. Later
     * ones are {@linkplain QueueConnection.Outcome#RELEASED released}.
     */
    CompletionStage<Void> close(long lastKeptId);
}
