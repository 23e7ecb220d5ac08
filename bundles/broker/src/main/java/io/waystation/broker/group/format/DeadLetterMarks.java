package io.waystation.broker.group.format;

import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;

import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Encodes which dead letters of a queue are processed although an older one is pending. A {@code
 * DEAD_LETTER_MARKS} entry replaces the queue's marks. It consists of the queue, and the start and
 * exclusive end of each range, all as int64.
 */
public final class DeadLetterMarks {
    private DeadLetterMarks() {}

    public static int length(int ranges) {
        return (1 + 2 * ranges) * Long.BYTES;
    }

    public static void encode(ByteBuffer out, long queue, OffsetRanges marks) {
        out.putLong(queue);
        marks.ranges().forEach((from, to) -> out.putLong(from).putLong(to));
    }

    public static void apply(ByteBuffer body, StateChanges changes) {
        byte[] key = key(body.getLong());
        if (body.hasRemaining()) {
            changes.put(key, EntryCodec.bytes(body));
        } else {
            changes.delete(key);
        }
    }

    /** Returns the applied marks of a queue. May read from disk. */
    public static OffsetRanges read(StateTable state, long queue) {
        OffsetRanges marks = new OffsetRanges();
        ByteBuffer in =
                ByteBuffer.wrap(Objects.requireNonNullElse(state.get(key(queue)), new byte[0]));
        while (in.hasRemaining()) {
            marks.add(in.getLong(), in.getLong());
        }
        return marks;
    }

    private static byte[] key(long queue) {
        return ByteBuffer.allocate(1 + Long.BYTES)
                .put(StateKeys.DEAD_LETTER_MARKS)
                .putLong(queue)
                .array();
    }
}
