package io.waystation.drill;

/**
 * A message that the consumer received or that the final scan of the topic read.
 *
 * @param atNs the time at which the message was read
 */
public record ObservedMessage(MessageLabel label, MessageLocation location, long atNs) {}
