package io.waystation.management.messaging;

/**
 * How far a consumer group is in one queue.
 *
 * @param committed the offset at which it goes on
 * @param next the offset that the next message gets
 */
public record QueueProgress(
        String topic, String brokerGroup, int queue, long committed, long next) {

    /** Messages that it has still to consume. */
    public long lag() {
        return Math.max(0, next - committed);
    }
}
