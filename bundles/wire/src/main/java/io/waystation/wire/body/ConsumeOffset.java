package io.waystation.wire.body;

/** A consumer group's progress in one queue. */
public final class ConsumeOffset {

    private final long brokerOffset;
    private final long consumerOffset;
    private final long pullOffset;
    private final long lastMs;

    /**
     * Creates a progress entry.
     *
     * @param brokerOffset the offset of the next message to be written
     * @param consumerOffset the committed offset, which is that of the next message to be consumed
     * @param pullOffset the last known offset of the next message to be pulled
     * @param lastMs the store time of the last consumed message, in epoch ms; 0 if unknown
     */
    public ConsumeOffset(long brokerOffset, long consumerOffset, long pullOffset, long lastMs) {
        this.brokerOffset = brokerOffset;
        this.consumerOffset = consumerOffset;
        this.pullOffset = pullOffset;
        this.lastMs = lastMs;
    }

    static ConsumeOffset decode(JsonObject in) {
        return new ConsumeOffset(
                in.longValue("brokerOffset", 0),
                in.longValue("consumerOffset", 0),
                in.longValue("pullOffset", 0),
                in.longValue("lastTimestamp", 0));
    }

    void write(JsonWriter out) {
        out.field("brokerOffset", brokerOffset)
                .field("consumerOffset", consumerOffset)
                .field("lastTimestamp", lastMs)
                .field("pullOffset", pullOffset);
    }

    public long brokerOffset() {
        return brokerOffset;
    }

    public long consumerOffset() {
        return consumerOffset;
    }

    public long pullOffset() {
        return pullOffset;
    }

    public long lastMs() {
        return lastMs;
    }
}
