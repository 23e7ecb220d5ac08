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
     * Commits the offsets without waiting for a response. The client's automatic commits start only
     * 10 s after startup.
     */
    void commit();

    /** Commits its offsets and leaves the group. */
    @Override
    void close();
}
