package io.waystation.broker.group.format;

import io.waystation.internal.store.StateChanges;

import java.nio.ByteBuffer;

/** Applies {@code OFFSET_RESET} entries, whose layout {@link EntryCodec} describes. */
public final class ResetEntries {
    /**
     * The special offset that marks a reset as adopted, meaning that the consumers have switched to
     * the new offset.
     */
    public static final long ADOPTED = -1;

    private ResetEntries() {}

    public static void apply(ByteBuffer body, StateChanges changes) {
        String group = EntryCodec.text(body);
        while (body.hasRemaining()) {
            byte[] key = StateKeys.queue(StateKeys.RESET, group, body.getLong());
            long offset = body.getLong();
            if (offset == ADOPTED) {
                changes.delete(key);
            } else {
                changes.put(key, StateKeys.number(offset));
            }
        }
    }
}
