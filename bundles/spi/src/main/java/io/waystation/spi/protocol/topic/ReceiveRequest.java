package io.waystation.spi.protocol.topic;

/**
 * A request for messages from one broker group. By default, a new consumer group starts at its
 * {@linkplain GroupStart.Creation creation}.
 *
 * @param queueId a queue of the topic, or {@link #ANY_QUEUE}
 * @param filter the filter expression; {@code *} as a tag filter selects all messages
 * @param messagesMax at least 1; a response has at most 256 messages
 * @param invisibleMs how long other consumers do not see the messages, up to 12 hours; or {@link
 *     #RENEWED}
 * @param waitMs how long to wait for a message; waits of more than a minute end early
 * @param attemptId an id of up to 256 bytes that the client repeats if it got no response; may be
 *     empty. An ordered consumer group then gets the same messages. In other groups, the messages
 *     that were being renewed for the lost response become visible
 */
public record ReceiveRequest(
        String topic,
        String brokerGroup,
        int queueId,
        FilterType filterType,
        String filter,
        int messagesMax,
        long invisibleMs,
        long waitMs,
        String attemptId) {
    /** The queue id that selects all queues of the topic. */
    public static final int ANY_QUEUE = -1;

    /**
     * The invisible time that makes the node renew each message until it is settled, for up to
     * three hours and while the session lasts or the client is {@linkplain TopicConsumer#keepAlive
     * kept alive}. Renewal does not change the receipt.
     */
    public static final long RENEWED = -1;

    /** The language of a filter expression. */
    public enum FilterType {
        TAG,
        SQL92
    }
}
