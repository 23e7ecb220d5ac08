package io.waystation.management.messaging;

/**
 * The progress of a consumer group in one queue.
 *
 * @param committed the offset at which the group resumes
 * @param next the offset that the next stored message gets
 */
public record QueueProgress(
        String topic, String brokerGroup, int queue, long committed, long next) {

    /** Returns the number of messages that the group has yet to consume. */
    public long lag() {
        return Math.max(0, next - committed);
    }
}
