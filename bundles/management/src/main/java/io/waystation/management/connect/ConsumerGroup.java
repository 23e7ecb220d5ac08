package io.waystation.management.connect;

import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.message.Names;

/**
 * A consumer group.
 *
 * @param retriesMax redeliveries before a message is a dead letter
 * @param mayConsume whether its members get messages
 */
public record ConsumerGroup(String name, int retriesMax, boolean mayConsume)
        implements Comparable<ConsumerGroup> {

    static ConsumerGroup of(SubscriptionGroupConfig config) {
        return new ConsumerGroup(
                config.groupName(), config.retryMaxTimes(), config.consumeEnable());
    }

    /** The topic where its dead letters are, once there is one. */
    public String deadLetters() {
        return Names.dlqTopic(name);
    }

    @Override
    public int compareTo(ConsumerGroup other) {
        return name.compareTo(other.name);
    }
}
