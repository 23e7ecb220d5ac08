package io.waystation.system.client;

import java.util.List;

/** A running push consumer. */
public interface PushConsumer extends AutoCloseable {

    /** The queues that this member holds now, retry topic left out. */
    List<QueueRef> assigned();

    /** Looks for its queues, as it does by itself every 20 s; returns before it has. */
    void rebalance();

    /** Sends its offsets, as it does by itself, but not in its first 10 s; waits for no answer. */
    void commit();

    /** Commits its offsets and leaves the group. */
    @Override
    void close();
}
