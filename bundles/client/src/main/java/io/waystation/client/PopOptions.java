package io.waystation.client;

import io.waystation.wire.body.SubscriptionData;

import java.util.LinkedHashMap;
import java.util.Map;

/** Options of a consumer by POP. Set before {@link Waystation#popConsumer}, not changed after. */
public final class PopOptions {

    private final String group;
    private final Map<String, SubscriptionData> subscriptions = new LinkedHashMap<>();
    private StartFrom startFrom = StartFrom.latest();
    private int invisibleMs = 60_000;

    private PopOptions(String group) {
        this.group = group;
    }

    /**
     * Options with defaults; there has to be a subscription, too.
     *
     * @throws IllegalArgumentException if no group can have that name
     */
    public static PopOptions group(String group) {
        return new PopOptions(ProducerOptions.checkedGroup(group));
    }

    /** Subscribes to all messages of a topic. */
    public PopOptions subscribe(String topic) {
        return subscribe(topic, SubscriptionData.ALL);
    }

    /**
     * Subscribes to the messages of a topic that have one of some tags. Others are passed by for
     * the whole group: all its members have to subscribe to the same.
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
     * Where a group begins that has not popped from a queue before; default: the latest. Brokers
     * begin with the first message of a topic that is young, wherever the group wants to begin.
     *
     * @throws IllegalArgumentException if it is a time, which POP does not know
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
     * How long nobody else sees a popped message; one that is not acknowledged within that time
     * comes again. Default 60,000 ms; brokers have bounds of their own.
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
