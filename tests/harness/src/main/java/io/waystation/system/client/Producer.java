package io.waystation.system.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A producer. Calls throw {@link ClientFailure} when the client's own call throws; thread-safe. */
public interface Producer extends AutoCloseable {

    /** Sends and waits; the client chooses the queue. */
    Sent send(Outgoing message);

    /** Sends to this queue and waits. */
    Sent send(Outgoing message, QueueRef queue);

    /** Sends through the client's queue selector: the queue with the index {@code key mod size}. */
    Sent sendSelected(Outgoing message, int key);

    /** Sends messages of one topic in one request and waits. */
    Sent sendBatch(List<Outgoing> messages);

    /** As {@link #sendBatch(List)}, to this queue. */
    Sent sendBatch(List<Outgoing> messages, QueueRef queue);

    /** Sends; the future ends with the answer or with a {@link ClientFailure}. */
    CompletableFuture<Sent> sendAsync(Outgoing message);

    /** Sends without waiting for an answer; there is none. */
    void sendOneWay(Outgoing message);

    /** Sends a message that waits for its time; the handle by which it is recalled. */
    String sendRecallable(Outgoing message);

    /**
     * Recalls a message that waits for its time.
     *
     * @return the id that the client gave it
     */
    String recall(String topic, String handle);

    /** Sends a request and waits for whoever consumes it to answer; gives the answer's body. */
    String request(Outgoing message, long timeoutMs);

    /** The queues that the topic's route lists for writing. */
    List<QueueRef> queues(String topic);

    @Override
    void close();
}
