package io.waystation.broker.group.format;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/** A consumer group as a reader of a topic. It is encoded as these two texts. Immutable. */
public record Subscription(String topic, String consumerGroup) {
    /** A record's own hash collides for most names that differ only in their numbers. */
    @Override
    public int hashCode() {
        return topic.hashCode() * 0x9E3779B1 + consumerGroup.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Subscription that
                && topic.equals(that.topic)
                && consumerGroup.equals(that.consumerGroup);
    }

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
