package io.waystation.broker.group.format;

import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.log.LogMeta;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The retention state that survives restarts and failovers. It is stored as the body of a {@code
 * RETENTION} log entry and under the state table key {@code K}. Each component is encoded as an
 * int64, in declaration order.
 *
 * @param wallMs the master's wall clock time at the checkpoint; unlike a store time, it can
 *     decrease
 * @param pauseLeftMs the remaining pause of age-based retention, not counting downtime; 0 if it is
 *     not paused
 * @param gapMs the length of the clock jump or downtime that caused the pause; negative if the
 *     clock jumped back
 * @param unreadDeleted the total number of unread messages that the group has deleted
 */
public record RetentionCheckpoint(long wallMs, long pauseLeftMs, long gapMs, long unreadDeleted) {
    /** Encoded length in bytes. */
    public static final int LENGTH = 4 * Long.BYTES;

    private static final byte[] KEY = {'K'};
    private static final String LOCAL_NAME = "retention";

    /** Returns the last applied checkpoint, or null if there is none. */
    public static @Nullable RetentionCheckpoint read(StateTable state) {
        return decode(state.get(KEY));
    }

    /**
     * Returns the checkpoint that the first release left in this node's log metadata, or an initial
     * checkpoint if there is none. A master uses it if the replicated log contains no checkpoint.
     *
     * @param activeMs a time at which the group is known to have been running
     */
    public static RetentionCheckpoint readLocal(LogMeta meta, long activeMs) {
        RetentionCheckpoint local = decode(meta.get(LOCAL_NAME));
        return local == null
                ? new RetentionCheckpoint(activeMs, 0, 0, 0)
                : new RetentionCheckpoint(
                        Math.max(activeMs, local.wallMs),
                        local.pauseLeftMs,
                        local.gapMs,
                        local.unreadDeleted);
    }

    private static @Nullable RetentionCheckpoint decode(byte @Nullable [] value) {
        if (value == null) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        return new RetentionCheckpoint(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /**
     * Adds the checkpoint in the body of a committed {@code RETENTION} entry to the state table
     * changes.
     */
    public static void apply(ByteBuffer body, StateChanges changes) {
        byte[] value = new byte[LENGTH];
        body.get(value);
        changes.put(KEY, value);
    }

    /** Writes this checkpoint as the body of a {@code RETENTION} entry. */
    public void encode(ByteBuffer out) {
        out.putLong(wallMs).putLong(pauseLeftMs).putLong(gapMs).putLong(unreadDeleted);
    }
}
