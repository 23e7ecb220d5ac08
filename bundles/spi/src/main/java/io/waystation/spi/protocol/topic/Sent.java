package io.waystation.spi.protocol.topic;

/**
 * The outcome of a send.
 *
 * @param isRepeat whether nothing was stored, because the message repeats one that the topic has.
 *     The result then has the original's offset
 */
public record Sent(SendResult result, boolean isRepeat) {}
