package io.waystation.store.lmdb.index;

import io.waystation.internal.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** The rows of the store's key-value state that hold the first offset of each queue. */
public final class FirstOffsets {
    private static final byte[] PREFIX = {0, 'f'};

    private FirstOffsets() {}

    public static byte[] key(long queue) {
        return ByteBuffer.allocate(PREFIX.length + Long.BYTES).put(PREFIX).putLong(queue).array();
    }

    /** Returns the first offsets that a state has for the queues of a topic, by queue. */
    public static Map<Long, Long> ofTopic(StateTable state, int topicNumber) {
        byte[] prefix =
                ByteBuffer.allocate(PREFIX.length + Integer.BYTES)
                        .put(PREFIX)
                        .putInt(topicNumber)
                        .array();
        Map<Long, Long> offsets = new HashMap<>();
        state.scan(
                prefix,
                prefix,
                (key, value) -> {
                    offsets.put(ByteBuffer.wrap(key).getLong(PREFIX.length), decode(value));
                    return true;
                });
        return offsets;
    }

    public static byte[] encode(long offset) {
        return ByteBuffer.allocate(Long.BYTES).putLong(offset).array();
    }

    /** Returns the first offset in a row's value, or 0 if there is no row. */
    public static long decode(byte @Nullable [] value) {
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }
}
