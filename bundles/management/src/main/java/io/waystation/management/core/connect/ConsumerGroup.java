package io.waystation.management.core.connect;

import io.waystation.wire.body.RetryDelays;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.message.Names;

import java.util.Optional;

/**
 * The settings of a consumer group.
 *
 * @param retriesMax the number of redeliveries before a message is dead-lettered
 * @param mayConsume whether consumption is enabled
 * @param ordered whether clients of protocol plugins, such as gRPC, receive each queue in order
 * @param retryDelays the pauses before the retries of those clients, such as {@code 1s 10s 5m};
 *     empty for the default
 */
public record ConsumerGroup(
        String name, int retriesMax, boolean mayConsume, boolean ordered, String retryDelays)
        implements Comparable<ConsumerGroup> {

    public static final int NAME_CHARS_MAX = Names.LONG_GROUP_CHARS_MAX;

    public static boolean isValidName(String name) {
        return Names.groupProblem(name) == null;
    }

    /** Returns the group that owns a dead-letter topic, or empty for any other topic. */
    public static Optional<String> ofDeadLetters(String topic) {
        return Names.isDlqTopic(topic)
                ? Optional.of(topic.substring(Names.DLQ_PREFIX.length()))
                : Optional.empty();
    }

    public static ConsumerGroup of(SubscriptionGroupConfig config) {
        return new ConsumerGroup(
                config.groupName(),
                config.retryMaxTimes(),
                config.consumeEnable(),
                config.consumeMessageOrderly(),
                RetryDelays.format(config.retryDelaysMs()));
    }

    /**
     * Returns the name of the group's dead-letter topic, which is created with the first dead
     * letter.
     */
    public String deadLetters() {
        return Names.dlqTopic(name);
    }

    @Override
    public int compareTo(ConsumerGroup other) {
        return name.compareTo(other.name);
    }
}
