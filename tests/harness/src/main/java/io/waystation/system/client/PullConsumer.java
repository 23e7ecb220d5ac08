package io.waystation.system.client;

import java.util.List;

/** RocketMQ's legacy pull consumer. The caller issues each pull and manages the offsets. */
public interface PullConsumer extends AutoCloseable {

    List<QueueRef> queues(String topic);

    /** Pulls once without long polling. */
    Pulled pull(QueueRef queue, String expression, long offset, int countMax);

    /**
     * Pulls once with long polling. The server holds the request for up to 20 s if there is no new
     * message.
     */
    Pulled pullOrWait(QueueRef queue, String expression, long offset, int countMax);

    long minOffset(QueueRef queue);

    long maxOffset(QueueRef queue);

    long offsetAt(QueueRef queue, long timestampMs);

    /** Commits an offset and waits for the server's response. */
    void commit(QueueRef queue, long offset);

    /** Returns the group's committed offset on the server, or -1 if there is none. */
    long committed(QueueRef queue);

    @Override
    void close();
}
