package io.waystation.wire.message;

import java.util.ArrayList;
import java.util.List;

/**
 * The receipt handle of a message that was received by POP. It is in the message property POP_CK,
 * and clients send it back in the header field {@code extraInfo}. Immutable.
 */
public final class PopCheck {

    /**
     * The value of {@link #reviveQueue} that marks a message as received by an ordered POP request.
     */
    public static final int ORDERED_QUEUE = 999;

    /**
     * The {@link #retryMark} of a message that was read from the requested topic, not from a retry
     * topic.
     */
    public static final String NORMAL = "0";

    /**
     * The {@link #retryMark} of a message that was read from a POP retry topic. There is one such
     * topic for each combination of consumer group and original topic.
     */
    public static final String RETRY = "1";

    /** The {@link #retryMark} of a message from a retry topic with RocketMQ's newer name format. */
    public static final String RETRY_V2 = "2";

    private static final int PARTS = 8;
    private static final char SEPARATOR = ' ';

    private final long startOffset;
    private final long popTimeMs;
    private final long invisibleMs;
    private final int reviveQueue;
    private final String retryMark;
    private final String brokerName;
    private final int queueId;
    private final long offset;

    private PopCheck(List<String> parts) {
        startOffset = number(parts.get(0));
        popTimeMs = number(parts.get(1));
        invisibleMs = number(parts.get(2));
        reviveQueue = (int) number(parts.get(3));
        retryMark = parts.get(4);
        brokerName = parts.get(5);
        queueId = (int) number(parts.get(6));
        offset = number(parts.get(7));
    }

    /**
     * Parses a receipt.
     *
     * @throws MessageFormatException if the text is not a valid receipt
     */
    public static PopCheck decode(String text) {
        List<String> parts = new ArrayList<>(PARTS);
        int from = 0;
        for (int at = text.indexOf(SEPARATOR); at >= 0; at = text.indexOf(SEPARATOR, from)) {
            parts.add(text.substring(from, at));
            from = at + 1;
        }
        parts.add(text.substring(from));
        // Allow one extra field in the receipt handle, because RocketMQ's proxy appends the
        // message's position.
        if (parts.size() != PARTS && parts.size() != PARTS + 1) {
            throw new MessageFormatException("a receipt of " + parts.size() + " parts");
        }
        return new PopCheck(parts);
    }

    private static long number(String part) {
        try {
            return Long.parseLong(part);
        } catch (NumberFormatException e) {
            throw new MessageFormatException("a receipt handle with a non-numeric part");
        }
    }

    /** Creates a receipt without offsets. Use {@link #at} to derive the receipt of a message. */
    public PopCheck(
            long popTimeMs,
            long invisibleMs,
            int reviveQueue,
            String retryMark,
            String brokerName,
            int queueId) {
        this.popTimeMs = popTimeMs;
        this.invisibleMs = invisibleMs;
        this.reviveQueue = reviveQueue;
        this.retryMark = retryMark;
        this.brokerName = brokerName;
        this.queueId = queueId;
        startOffset = 0;
        offset = 0;
    }

    private PopCheck(PopCheck other, long startOffset, long offset) {
        this.startOffset = startOffset;
        popTimeMs = other.popTimeMs;
        invisibleMs = other.invisibleMs;
        reviveQueue = other.reviveQueue;
        retryMark = other.retryMark;
        brokerName = other.brokerName;
        queueId = other.queueId;
        this.offset = offset;
    }

    /**
     * Returns the receipt handle of another message from the same queue and POP response.
     *
     * @param start the lowest offset that the response contains from this queue
     * @param at the message's queue offset
     */
    public PopCheck at(long start, long at) {
        return new PopCheck(this, start, at);
    }

    /** Encodes the receipt as text. */
    public String encode() {
        return startOffset
                + " "
                + popTimeMs
                + SEPARATOR
                + invisibleMs
                + SEPARATOR
                + reviveQueue
                + SEPARATOR
                + retryMark
                + SEPARATOR
                + brokerName
                + SEPARATOR
                + queueId
                + SEPARATOR
                + offset;
    }

    /** Returns the time at which the message was popped, in epoch ms. */
    public long popTimeMs() {
        return popTimeMs;
    }

    public long invisibleMs() {
        return invisibleMs;
    }

    /**
     * Returns the receipt's revive queue id, a field of RocketMQ's format. It is {@link
     * #ORDERED_QUEUE} for an ordered POP; other values have no meaning in Waystation.
     */
    public int reviveQueue() {
        return reviveQueue;
    }

    /**
     * Returns the marker that shows whether the message was read from a retry topic: {@link
     * #NORMAL}, {@link #RETRY} or a marker of a later protocol version.
     */
    public String retryMark() {
        return retryMark;
    }

    /**
     * Returns the topic that stores the message. This is either the topic that the POP request
     * named, or the consumer group's retry topic for {@code poppedTopic}.
     */
    public String topic(String consumerGroup, String poppedTopic) {
        switch (retryMark) {
            case RETRY:
                return Names.retryTopic(consumerGroup) + '_' + poppedTopic;
            case RETRY_V2:
                return Names.retryTopic(consumerGroup) + '+' + poppedTopic;
            default:
                return poppedTopic;
        }
    }

    public String brokerName() {
        return brokerName;
    }

    public int queueId() {
        return queueId;
    }

    /**
     * Returns the lowest offset among the messages that the same POP response contained from this
     * message's queue.
     */
    public long startOffset() {
        return startOffset;
    }

    public long offset() {
        return offset;
    }
}
