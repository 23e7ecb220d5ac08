package io.waystation.system.client;

import java.util.List;

/** The old pull consumer: the caller keeps its own pace and offsets. */
public interface PullConsumer extends AutoCloseable {

    List<QueueRef> queues(String topic);

    /** One pull that is answered at once. */
    Pulled pull(QueueRef queue, String expression, long offset, int countMax);

    /** One pull that the server may hold for 20 s while there is no new message. */
    Pulled pullOrWait(QueueRef queue, String expression, long offset, int countMax);

    long minOffset(QueueRef queue);

    long maxOffset(QueueRef queue);

    long offsetAt(QueueRef queue, long timestampMs);

    /** Sends the offset to the server and waits for its answer. */
    void commit(QueueRef queue, long offset);

    /** The group's offset at the server, -1 when there is none. */
    long committed(QueueRef queue);

    @Override
    void close();
}
