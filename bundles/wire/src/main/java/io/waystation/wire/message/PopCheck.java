package io.waystation.wire.message;

import java.util.ArrayList;
import java.util.List;

/**
 * The receipt of a message that was popped, as clients send it back: property POP_CK, field {@code
 * extraInfo}. Immutable.
 */
public final class PopCheck {

    /** For {@link #reviveQueue}: the message was popped in order. */
    public static final int ORDERED_QUEUE = 999;

    /** For {@link #retryMark}: of the topic itself. */
    public static final String NORMAL = "0";

    /** For {@link #retryMark}: of the retry topic of group and topic. */
    public static final String RETRY = "1";

    /** For {@link #retryMark}: of that retry topic under its newer name, of RocketMQ. */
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
     * Reads a receipt.
     *
     * @throws MessageFormatException if it is none
     */
    public static PopCheck decode(String text) {
        List<String> parts = new ArrayList<>(PARTS);
        int from = 0;
        for (int at = text.indexOf(SEPARATOR); at >= 0; at = text.indexOf(SEPARATOR, from)) {
            parts.add(text.substring(from, at));
            from = at + 1;
        }
        parts.add(text.substring(from));
        // RocketMQ's proxy appends the message's position.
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

    /** A receipt of these parts, of no message yet: see {@link #at}. */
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
     * The receipt of a message of the same queue and answer.
     *
     * @param start the lowest offset of the queue in that answer
     */
    public PopCheck at(long start, long at) {
        return new PopCheck(this, start, at);
    }

    /** The text of the receipt. */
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

    /** When the message was popped, epoch ms. */
    public long popTimeMs() {
        return popTimeMs;
    }

    public long invisibleMs() {
        return invisibleMs;
    }

    /** {@link #ORDERED_QUEUE}, or of no meaning. */
    public int reviveQueue() {
        return reviveQueue;
    }

    /** {@link #NORMAL}, {@link #RETRY}, or of a later protocol. */
    public String retryMark() {
        return retryMark;
    }

    /**
     * The topic whose queue the message is in, of a consumer that asked for messages of a topic.
     */
    public String topic(String consumerGroup, String asked) {
        switch (retryMark) {
            case RETRY:
                return Names.retryTopic(consumerGroup) + '_' + asked;
            case RETRY_V2:
                return Names.retryTopic(consumerGroup) + '+' + asked;
            default:
                return asked;
        }
    }

    public String brokerName() {
        return brokerName;
    }

    public int queueId() {
        return queueId;
    }

    /** The lowest offset of its queue in the same answer. */
    public long startOffset() {
        return startOffset;
    }

    public long offset() {
        return offset;
    }
}
