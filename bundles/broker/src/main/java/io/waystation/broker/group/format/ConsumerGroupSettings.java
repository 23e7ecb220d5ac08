package io.waystation.broker.group.format;

import java.util.List;

/**
 * The settings of a consumer group, as stored in the log. The fields are those that RocketMQ's
 * tools show and set.
 *
 * @param isEnabled whether the group may consume
 * @param isFromMinEnabled stored and returned to tools, but otherwise unused
 * @param mayBroadcast whether the group may consume in broadcasting mode
 * @param isOrderly whether clients of protocol plugins receive each queue in order
 * @param retryQueues the number of queues of its retry topic, 1 to {@link TopicSettings#QUEUES_MAX}
 * @param retriesMax how often a message is retried before it moves to the dead-letter topic
 * @param notifiesChanges whether members are notified of membership changes
 * @param consumeTimeoutMinutes stored and returned to tools, but otherwise unused
 * @param systemFlag stored and returned to tools, but otherwise unused
 * @param retryDelaysMs the pauses before the retries of protocol plugins' clients; empty for the
 *     default
 * @param createdAtMs when an operator created the group, in epoch milliseconds; 0 if a consumer
 *     did, or if it was not recorded
 */
public record ConsumerGroupSettings(
        String name,
        boolean isEnabled,
        boolean isFromMinEnabled,
        boolean mayBroadcast,
        boolean isOrderly,
        int retryQueues,
        int retriesMax,
        boolean notifiesChanges,
        int consumeTimeoutMinutes,
        int systemFlag,
        List<Long> retryDelaysMs,
        long createdAtMs) {
    public ConsumerGroupSettings createdAt(long timeMs) {
        return new ConsumerGroupSettings(
                name,
                isEnabled,
                isFromMinEnabled,
                mayBroadcast,
                isOrderly,
                retryQueues,
                retriesMax,
                notifiesChanges,
                consumeTimeoutMinutes,
                systemFlag,
                retryDelaysMs,
                timeMs);
    }

    /**
     * Returns the settings of a consumer group that is created automatically for its first member.
     */
    public static ConsumerGroupSettings defaults(String name) {
        return new ConsumerGroupSettings(
                name, true, true, true, false, 1, 16, true, 15, 0, List.of(), 0);
    }
}
