package io.waystation.client;

import io.waystation.wire.body.SubscriptionData;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * POP consumer options. Not thread-safe; do not change them after {@link Waystation#popConsumer}.
 */
public final class PopOptions {

    private final String group;
    private final Map<String, SubscriptionData> subscriptions = new LinkedHashMap<>();
    private StartFrom startFrom = StartFrom.CREATION;
    private int invisibleMs = 60_000;

    private PopOptions(String group) {
        this.group = group;
    }

    /**
     * Returns default options, to which at least one subscription must be added.
     *
     * @throws IllegalArgumentException if the group name is invalid
     */
    public static PopOptions group(String group) {
        return new PopOptions(ProducerOptions.checkedGroup(group));
    }

    /** Subscribes to all messages of a topic. */
    public PopOptions subscribe(String topic) {
        return subscribe(topic, SubscriptionData.ALL);
    }

    /**
     * Subscribes to the messages of a topic that have one of the tags. Other messages are skipped
     * for the whole group, so all members must use the same subscription.
     *
     * @param tags {@code *}, or tags joined by {@code ||}
     */
    public PopOptions subscribe(String topic, String tags) {
        return subscribe(topic, tags, SubscriptionData.TAG);
    }

    /** Subscribes to the messages of a topic whose properties satisfy an SQL92 condition. */
    public PopOptions subscribeSql(String topic, String condition) {
        return subscribe(topic, condition, SubscriptionData.SQL92);
    }

    private PopOptions subscribe(String topic, String expression, String type) {
        subscriptions.put(topic, ConsumerOptions.subscription(topic, expression, type));
        return this;
    }

    /**
     * Sets where the group starts in a queue that it has not read. By default, a group that an
     * operator has created starts at its creation, and any other at the latest message. In a
     * recently created topic, brokers always start at the first message.
     *
     * @throws IllegalArgumentException for a timestamp, which POP does not support
     */
    public PopOptions startFrom(StartFrom start) {
        if (start.timeMs() >= 0) {
            throw new IllegalArgumentException(
                    "POP can start only at the earliest or the latest message");
        }
        startFrom = start;
        return this;
    }

    /**
     * Sets how long a popped message is hidden from other consumers; it is redelivered unless
     * acknowledged by then. Default 60,000 ms; brokers impose their own limits.
     */
    public PopOptions invisibleMs(int ms) {
        invisibleMs = ClientOptions.positive(ms, "invisibleMs");
        return this;
    }

    String group() {
        return group;
    }

    Map<String, SubscriptionData> subscriptions() {
        return subscriptions;
    }

    StartFrom startFrom() {
        return startFrom;
    }

    int invisibleMs() {
        return invisibleMs;
    }
}
