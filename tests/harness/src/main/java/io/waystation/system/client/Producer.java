package io.waystation.system.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A RocketMQ producer. Its methods throw {@link ClientFailure} if the underlying client throws.
 * Thread-safe.
 */
public interface Producer extends AutoCloseable {

    /** Sends a message synchronously to a queue that the client selects. */
    Sent send(Outgoing message);

    /** Sends a message synchronously to the given queue. */
    Sent send(Outgoing message, QueueRef queue);

    /**
     * Sends a message synchronously with a queue selector. The selector picks the queue whose index
     * is {@code key} modulo the number of queues.
     */
    Sent sendSelected(Outgoing message, int key);

    /** Sends bodies one by one in the same message object, which keeps the id of its first send. */
    void sendInOneObject(String topic, List<String> bodies);

    /** Sends messages of one topic synchronously in a single request. */
    Sent sendBatch(List<Outgoing> messages);

    /** Sends a batch synchronously to the given queue. */
    Sent sendBatch(List<Outgoing> messages, QueueRef queue);

    /**
     * Sends a message asynchronously. The future completes with the result, or fails with a {@link
     * ClientFailure}.
     */
    CompletableFuture<Sent> sendAsync(Outgoing message);

    /** Sends a one-way message, for which the server sends no response. */
    void sendOneWay(Outgoing message);

    /**
     * Sends a scheduled message and returns the handle with which {@link #recall} can cancel its
     * delivery.
     */
    String sendRecallable(Outgoing message);

    /**
     * Recalls a scheduled message that has not been delivered yet.
     *
     * @return the client-generated id of the recalled message
     */
    String recall(String topic, String handle);

    /** Sends a request message, waits for a consumer's reply, and returns the reply's body. */
    String request(Outgoing message, long timeoutMs);

    /** Returns the writable queues in the topic's route. */
    List<QueueRef> queues(String topic);

    @Override
    void close();
}
