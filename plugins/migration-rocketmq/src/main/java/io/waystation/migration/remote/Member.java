package io.waystation.migration.remote;

import io.waystation.migration.state.Side;
import io.waystation.wire.body.MessageQueue;

import java.util.Map;
import java.util.Set;

/**
 * A connected consumer.
 *
 * @param broker the address of a broker that can relay requests to it
 * @param topics what its group subscribes to
 */
public record Member(
        String group,
        String clientId,
        String address,
        Side side,
        String broker,
        Set<String> topics,
        boolean broadcasting,
        boolean pop) {

    /**
     * What a consumer says about itself.
     *
     * @param offsets the queues that it reads, each with its first unfinished offset, or -1
     * @param assignedByBroker whether a broker chooses its queues, as POP requires
     */
    public record Report(
            Map<MessageQueue, Long> offsets, boolean orderly, boolean assignedByBroker) {}
}
