package io.waystation.spi.protocol.topic;

/**
 * The result of a send.
 *
 * @param offset the message's offset in its queue; meaningless for scheduled and transactional
 *     messages
 * @param recallHandle the handle of a scheduled message; otherwise empty
 * @param transactionId the id of a transactional message's transaction; otherwise empty
 */
public record SendResult(long offset, String recallHandle, String transactionId) {}
