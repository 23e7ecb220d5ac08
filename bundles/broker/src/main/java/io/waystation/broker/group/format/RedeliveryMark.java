package io.waystation.broker.group.format;

import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * How far a consumer group has received a queue again after a loss of data. A {@code REDELIVERY}
 * entry consists of the group's name as a text, and the queue, the offset and the position as
 * int64.
 *
 * @param offset the end of the messages that were delivered, exclusive
 * @param position the log position up to which losses were known; a later loss voids the mark
 */
public record RedeliveryMark(long offset, long position) {
    public static int length(QueueKey key) {
        return EntryCodec.textLength(key.group()) + 3 * Long.BYTES;
    }

    public void encode(ByteBuffer out, QueueKey key) {
        EntryCodec.putText(out, key.group());
        out.putLong(key.queue()).putLong(offset).putLong(position);
    }

    public static void apply(ByteBuffer body, StateChanges changes) {
        byte[] key = StateKeys.queue(StateKeys.REDELIVERY, EntryCodec.text(body), body.getLong());
        changes.put(key, EntryCodec.bytes(body));
    }

    /** Returns the applied mark of a consumer group in a queue, or null if there is none. */
    public static @Nullable RedeliveryMark read(StateTable state, String group, long queue) {
        byte[] key = StateKeys.queue(StateKeys.REDELIVERY, group, queue);
        byte[] value = key.length > StateChanges.KEY_BYTES_MAX ? null : state.get(key);
        return value == null
                ? null
                : new RedeliveryMark(
                        StateKeys.number(value, 0), StateKeys.number(value, Long.BYTES));
    }
}
