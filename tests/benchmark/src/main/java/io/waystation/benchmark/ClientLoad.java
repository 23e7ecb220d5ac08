package io.waystation.benchmark;

import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * The operations that a benchmark runs on a client library. Each client runs in a separate process.
 */
interface ClientLoad extends AutoCloseable {

    /** Sends a message and waits for the response. */
    void send(String topic, byte[] body) throws Exception;

    /**
     * Sends a message asynchronously.
     *
     * @param callback receives true if the message was stored, and false otherwise
     */
    void sendAsync(String topic, byte[] body, Consumer<Boolean> callback) throws Exception;

    /**
     * Consumes a topic from the earliest offset. Counts down {@code remaining} for each message,
     * and returns when it reaches zero.
     */
    void consume(String topic, String group, CountDownLatch remaining) throws Exception;

    /**
     * Consumes a topic with POP and acknowledges each message, until the latch reaches zero.
     *
     * @param group a consumer group whose request mode for the topic is POP
     */
    void pop(String topic, String group, CountDownLatch remaining) throws Exception;

    @Override
    void close();
}
