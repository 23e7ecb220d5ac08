package io.waystation.management.messaging;

/**
 * How far a consumer group is with a message.
 *
 * @param isConsumed whether it has gone on behind it
 * @param retries how often it was given to the group again
 * @param isDead whether the group has given up: it is among its dead letters
 */
public record Delivery(String group, boolean isConsumed, int retries, boolean isDead) {}
