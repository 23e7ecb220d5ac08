package io.waystation.broker.group.format;

/**
 * Identifies one POP delivery of a message, so that a consumer can acknowledge or extend it.
 *
 * @param group the consumer group
 * @param queue the queue identifier, as returned by {@link TopicSettings#queue}
 * @param popTimeMs the delivery time in milliseconds since 1970, which distinguishes deliveries of
 *     the same message
 */
public record PopReceipt(String group, long queue, long offset, long popTimeMs) {}
