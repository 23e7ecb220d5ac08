package io.waystation.spi.protocol.topic;

import java.util.List;

/**
 * The result of a receive.
 *
 * @param skipped the messages that the group has passed for good, because the filter rejects them
 */
public record Received(List<TopicDelivery> deliveries, long skipped) {}
