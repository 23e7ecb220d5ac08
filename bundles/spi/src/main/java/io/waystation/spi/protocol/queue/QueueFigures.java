package io.waystation.spi.protocol.queue;

import java.util.OptionalLong;

/**
 * The message counts of a destination. Those of a topic are sums over its subscriptions.
 *
 * @param ready the messages that a consumer could receive now
 * @param held the messages that were delivered and are not yet acknowledged
 * @param scheduled the messages that wait for their delivery time
 * @param dequeued the messages that have left, whether consumed, expired, moved or deleted
 * @param oldestAgeMs the age of the oldest message that is due, or 0 if none is; empty if unknown
 */
public record QueueFigures(
        QueueAddress address,
        long ready,
        long held,
        long scheduled,
        long consumers,
        long enqueued,
        long dequeued,
        long expired,
        OptionalLong oldestAgeMs) {}
