package io.waystation.broker.group.format;

import java.nio.ByteBuffer;

/** A consumer group as a reader of a topic. It is encoded as these two texts. Immutable. */
public record Subscription(String topic, String consumerGroup) {
    /** Returns the number of bytes that {@link #encode} writes. */
    public int length() {
        return EntryCodec.textLength(topic) + EntryCodec.textLength(consumerGroup);
    }

    public void encode(ByteBuffer out) {
        EntryCodec.putText(out, topic);
        EntryCodec.putText(out, consumerGroup);
    }

    public static Subscription decode(ByteBuffer in) {
        return new Subscription(EntryCodec.text(in), EntryCodec.text(in));
    }
}
