package io.waystation.management.messaging;

/**
 * The delivery state of a message in one consumer group.
 *
 * @param isConsumed whether the group's committed offset has passed the message
 * @param retries the number of redeliveries to the group
 * @param isDead whether the message is in the group's dead-letter topic
 */
public record Delivery(String group, boolean isConsumed, int retries, boolean isDead) {}
