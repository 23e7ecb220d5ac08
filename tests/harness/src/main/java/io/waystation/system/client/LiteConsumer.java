package io.waystation.system.client;

import java.util.List;

/** The lite pull consumer; either subscribed or assigned. */
public interface LiteConsumer extends AutoCloseable {

    /** The next messages, none when the time has run out. */
    List<Received> poll(long timeoutMs);

    void seek(QueueRef queue, long offset);

    void seekToBegin(QueueRef queue);

    void seekToEnd(QueueRef queue);

    /** The queues that the topic has. */
    List<QueueRef> queues(String topic);

    /** Sends this offset as the group's. */
    void commit(QueueRef queue, long offset);

    /** The group's offset of that queue as this member knows it, -1 when there is none. */
    long committed(QueueRef queue);

    @Override
    void close();
}
