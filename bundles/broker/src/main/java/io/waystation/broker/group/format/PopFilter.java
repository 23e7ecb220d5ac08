package io.waystation.broker.group.format;

import java.nio.ByteBuffer;

/**
 * The filter with which a consumer group pops from a topic. The layout of its {@code POP_FILTER}
 * entry is part of the disk format:
 *
 * <pre>
 * text   consumer group name
 * int32  topic number
 * int64  fingerprint
 * text   description
 * </pre>
 *
 * @param fingerprint a hash of the whole filter, by which filters are compared
 * @param description the beginning of the filter, for messages
 */
public record PopFilter(String group, int topic, long fingerprint, String description) {
    /** Returns the number of bytes that {@link #encode} writes. */
    public int length() {
        return EntryCodec.textLength(group)
                + Integer.BYTES
                + Long.BYTES
                + EntryCodec.textLength(description);
    }

    public void encode(ByteBuffer out) {
        EntryCodec.putText(out, group);
        EntryCodec.putText(out.putInt(topic).putLong(fingerprint), description);
    }

    public static PopFilter decode(ByteBuffer in) {
        return new PopFilter(EntryCodec.text(in), in.getInt(), in.getLong(), EntryCodec.text(in));
    }
}
