package io.waystation.system.client;

import java.util.List;

/** RocketMQ's lite pull consumer, with either a topic subscription or manually assigned queues. */
public interface LiteConsumer extends AutoCloseable {

    /** Returns the next messages, or an empty list if the timeout expires. */
    List<Received> poll(long timeoutMs);

    void seek(QueueRef queue, long offset);

    void seekToBegin(QueueRef queue);

    void seekToEnd(QueueRef queue);

    /** Returns the queues of a topic. */
    List<QueueRef> queues(String topic);

    /** Commits the group's offset for a queue. */
    void commit(QueueRef queue, long offset);

    /**
     * Returns the group's committed offset for a queue as seen by this consumer, or -1 if there is
     * none.
     */
    long committed(QueueRef queue);

    @Override
    void close();
}
