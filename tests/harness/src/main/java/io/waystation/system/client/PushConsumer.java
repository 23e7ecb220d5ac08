package io.waystation.system.client;

import java.util.List;

/** A running push consumer. */
public interface PushConsumer extends AutoCloseable {

    /**
     * Returns the queues currently assigned to this consumer, excluding those of the retry topic.
     */
    List<QueueRef> assigned();

    /** Triggers an asynchronous rebalance. The client also rebalances automatically every 20 s. */
    void rebalance();

    /**
     * Commits this consumer's offsets without waiting for the broker's response. Tests need this
     * because the client's automatic commits begin only 10 s after startup.
     */
    void commit();

    /** Commits this consumer's offsets and leaves the consumer group. */
    @Override
    void close();
}
