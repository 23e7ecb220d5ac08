package io.waystation.migration.remote;

import io.waystation.migration.state.Side;
import io.waystation.wire.body.MessageQueue;

import java.util.Map;

/**
 * A connected consumer.
 *
 * @param broker the address of a broker that can relay requests to it
 * @param subscriptions the filter expression of each topic that its group's heartbeats name
 */
public record Member(
        String group,
        String clientId,
        String address,
        Side side,
        String broker,
        Map<String, String> subscriptions,
        boolean broadcasting,
        boolean pop) {

    /**
     * Returns whether it chooses its own queues, as a lite pull consumer with {@code assign} does.
     */
    public boolean assignsItself() {
        return subscriptions.isEmpty();
    }

    /**
     * What a consumer says about itself.
     *
     * @param offsets the queues that it reads, each with its first unfinished offset, or -1
     * @param assignedByBroker whether a broker chooses its queues, as POP requires
     */
    public record Report(
            Map<MessageQueue, Long> offsets, boolean orderly, boolean assignedByBroker) {}
}
