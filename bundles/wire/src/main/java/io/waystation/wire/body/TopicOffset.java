package io.waystation.wire.body;

/** The offset range and last update time of one queue. */
public final class TopicOffset {

    private final long minOffset;
    private final long maxOffset;
    private final long lastUpdateMs;
    private final long holes;

    public TopicOffset(long minOffset, long maxOffset, long lastUpdateMs) {
        this(minOffset, maxOffset, lastUpdateMs, 0);
    }

    /**
     * Creates the statistics of a queue that may have offset gaps.
     *
     * @param minOffset the offset of the first stored message
     * @param maxOffset the offset of the next message to be written
     * @param lastUpdateMs the store time of the last message, in epoch ms; 0 if there is none
     * @param holes the number of offsets in the range that lie in gaps; RocketMQ has no such field
     */
    public TopicOffset(long minOffset, long maxOffset, long lastUpdateMs, long holes) {
        this.minOffset = minOffset;
        this.maxOffset = maxOffset;
        this.lastUpdateMs = lastUpdateMs;
        this.holes = holes;
    }

    static TopicOffset decode(JsonObject in) {
        return new TopicOffset(
                in.longValue("minOffset", 0),
                in.longValue("maxOffset", 0),
                in.longValue("lastUpdateTimestamp", 0),
                in.longValue("holes", 0));
    }

    void write(JsonWriter out) {
        out.field("lastUpdateTimestamp", lastUpdateMs)
                .field("maxOffset", maxOffset)
                .field("minOffset", minOffset);
        if (holes > 0) {
            out.field("holes", holes);
        }
    }

    public long minOffset() {
        return minOffset;
    }

    public long maxOffset() {
        return maxOffset;
    }

    /** Returns the number of stored messages, excluding offset gaps. */
    public long messageCount() {
        return maxOffset - minOffset - holes;
    }

    public long lastUpdateMs() {
        return lastUpdateMs;
    }
}
