package io.waystation.spi.protocol.topic;

/**
 * The result of a send.
 *
 * @param offset the message's offset in its queue; meaningless for scheduled and transactional
 *     messages
 * @param recallHandle the handle of a scheduled message; otherwise empty
 * @param transactionId the id of a transactional message's transaction; otherwise empty
 * @param isRepeat whether nothing was stored, because the message repeats one that the topic has.
 *     The offset is then the original's
 */
public record SendResult(long offset, String recallHandle, String transactionId, boolean isRepeat) {
    /** Creates the result of a message that was stored. */
    public SendResult(long offset, String recallHandle, String transactionId) {
        this(offset, recallHandle, transactionId, false);
    }
}
