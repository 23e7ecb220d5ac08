package io.waystation.client;

/** Processes a consumer's messages. Called concurrently on the consumer's threads. */
@FunctionalInterface
public interface MessageListener {

    /**
     * Processes a message; returning acknowledges it. After an exception it is redelivered, up to
     * {@link ConsumerOptions#maxAttempts} deliveries, and then dead-lettered. A broadcasting
     * consumer logs the exception and skips the message.
     */
    void onMessage(ReceivedMessage message) throws Exception;
}
