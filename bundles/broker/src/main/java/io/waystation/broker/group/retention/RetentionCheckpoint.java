package io.waystation.broker.group.retention;

import io.waystation.spi.store.StateChanges;
import io.waystation.spi.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * What retention must remember across restarts and failovers. The body of a {@code RETENTION} log
 * entry, and the value of state key {@code K}: four int64 in the order of the components.
 *
 * @param wallMs the master's wall clock when it wrote this; unlike a store time it can go back
 * @param pauseLeftMs running time for which age retention stays paused; 0 if it is not paused
 * @param gapMs the clock jump or downtime that caused the pause; negative for a jump back
 * @param unreadDeleted unread messages that the group has deleted in total
 */
public record RetentionCheckpoint(long wallMs, long pauseLeftMs, long gapMs, long unreadDeleted) {
    /** Encoded length in bytes. */
    public static final int LENGTH = 4 * Long.BYTES;

    private static final byte[] KEY = {'K'};

    /** Returns the last applied checkpoint, or null if there is none. */
    public static @Nullable RetentionCheckpoint read(StateTable state) {
        byte[] value = state.get(KEY);
        if (value == null) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        return new RetentionCheckpoint(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /** Applies the body of a committed entry. */
    public static void apply(ByteBuffer body, StateChanges changes) {
        byte[] value = new byte[LENGTH];
        body.get(value);
        changes.put(KEY, value);
    }

    /** Writes the body of an entry. */
    public void encode(ByteBuffer out) {
        out.putLong(wallMs).putLong(pauseLeftMs).putLong(gapMs).putLong(unreadDeleted);
    }
}
