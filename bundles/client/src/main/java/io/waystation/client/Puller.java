package io.waystation.client;

import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Reads queues at explicit offsets, for applications that manage offsets themselves. It holds no
 * resources, and its methods block until the response arrives. Thread-safe.
 */
public final class Puller {

    private static final int BYTES_MAX = 4 * 1024 * 1024;

    private final ClientCore core;
    private final QueueCalls calls;
    private final String group;

    Puller(ClientCore core, String group) {
        this.core = core;
        this.group = group;
        calls = new QueueCalls(core, false);
    }

    /** Returns the currently readable queues of a topic. */
    public List<MessageQueue> queues(String topic) {
        return await(core.routes().refresh(topic)).readable();
    }

    /**
     * Reads messages from a queue, starting at an offset.
     *
     * @param tags the tag filter: {@code *}, or tags joined by {@code ||}
     * @param messagesMax the maximum number of messages to return, at least 1; brokers impose their
     *     own limit
     * @param waitMs the long-poll timeout; 0 returns immediately
     */
    public PullResult pull(
            MessageQueue queue, long offset, String tags, int messagesMax, long waitMs) {
        SubscriptionData subscription =
                SubscriptionData.of(queue.topic(), tags, SubscriptionData.TAG, 0);
        QueueCalls.PullLimits limits =
                new QueueCalls.PullLimits(
                        ClientOptions.positive(messagesMax, "messagesMax"), BYTES_MAX);
        return Failures.await(
                calls.pull(group, queue, offset, subscription, limits, waitMs),
                waitMs + core.options().awaitMs());
    }

    /** Returns the consumer group's committed offset in a queue, if it has one. */
    public OptionalLong committed(MessageQueue queue) {
        return await(calls.committed(group, queue));
    }

    /** Commits the offset of the next message that the group will consume. */
    public void commit(MessageQueue queue, long offset) {
        Failures.await(calls.commit(group, queue, offset), core.options().awaitMs());
    }

    void reset(MessageQueue queue, long offset) {
        Failures.await(calls.commit(group, queue, offset, true), core.options().awaitMs());
    }

    public long minOffset(MessageQueue queue) {
        return await(calls.minOffset(queue));
    }

    /** Returns the offset that the queue's next message will get. */
    public long maxOffset(MessageQueue queue) {
        return await(calls.maxOffset(queue));
    }

    /**
     * Returns the offset of the first message stored at or after the given time, or {@link
     * #maxOffset} if there is none.
     */
    public long offsetAt(MessageQueue queue, long epochMs) {
        return await(calls.offsetAt(queue, epochMs));
    }

    /**
     * Returns the store time, in epoch milliseconds, of the first message at or after an offset; -1
     * if there is none or the broker does not support the query (RocketMQ does not).
     */
    public long storeTimeFrom(MessageQueue queue, long offset) {
        return await(calls.storeTimeFrom(queue, offset));
    }

    /**
     * Counts the stored messages from offset {@code from}, inclusive, to {@code to}, exclusive.
     * Expired messages and offset gaps do not count.
     */
    public long count(MessageQueue queue, long from, long to) {
        if (from >= to) {
            return 0;
        }
        long start = Math.max(from, minOffset(queue));
        long end = Math.min(to, maxOffset(queue));
        if (start >= end) {
            return 0;
        }
        return end
                - start
                - await(calls.missingFrom(queue, start))
                + await(calls.missingFrom(queue, end));
    }

    private <T> T await(CompletableFuture<T> future) {
        return Failures.await(future, core.options().awaitMs());
    }
}
