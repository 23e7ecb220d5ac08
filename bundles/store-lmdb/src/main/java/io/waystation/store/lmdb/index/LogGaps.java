package io.waystation.store.lmdb.index;

import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Tracks the {@linkplain io.waystation.spi.log.EntryKind#HOLE gaps} (ranges of skipped positions)
 * in the applied log. They are persisted in the store's key-value state. Only the applying thread
 * adds gaps; any thread may read.
 */
public final class LogGaps {
    private static final byte[] PREFIX = {0, 'h'};

    /** The start and end position of each gap, in ascending order. The array is copy-on-write. */
    private volatile long[] bounds = {};

    /** Loads the log gaps from the store's key-value state. */
    public static LogGaps of(StateTable state) {
        LogGaps gaps = new LogGaps();
        state.scan(
                PREFIX,
                PREFIX,
                (key, value) -> {
                    gaps.add(
                            ByteBuffer.wrap(value).getLong(),
                            ByteBuffer.wrap(key).getLong(PREFIX.length));
                    return true;
                });
        return gaps;
    }

    /**
     * Adds a gap after all existing gaps.
     *
     * @param changes the state changes to which the gap is added so that it is persisted
     */
    public void add(long start, long end, StateChanges changes) {
        changes.put(
                ByteBuffer.allocate(PREFIX.length + Long.BYTES).put(PREFIX).putLong(end).array(),
                ByteBuffer.allocate(Long.BYTES).putLong(start).array());
        add(start, end);
    }

    private void add(long start, long end) {
        long[] before = bounds;
        long[] after = Arrays.copyOf(before, before.length + 2);
        after[before.length] = start;
        after[before.length + 1] = end;
        bounds = after;
    }

    /** Removes all gaps after a log reset. */
    public void reset() {
        bounds = new long[0];
    }

    /**
     * Returns the end position of the last gap, or 0 if there is none. This is also a lower bound
     * for every queue's next offset, because a gap advances queue offsets as well as log positions.
     */
    public long end() {
        long[] current = bounds;
        return current.length == 0 ? 0 : current[current.length - 1];
    }

    /** Returns the end of the first gap that ends after a position, or -1 if there is none. */
    public long endAfter(long position) {
        long[] current = bounds;
        for (int i = 1; i < current.length; i += 2) {
            if (current[i] > position) {
                return current[i];
            }
        }
        return -1;
    }

    /** Returns the total size of the gaps between two positions. */
    public long bytes(long from, long to) {
        long[] current = bounds;
        long bytes = 0;
        for (int i = 0; i < current.length; i += 2) {
            bytes += Math.max(0, Math.min(to, current[i + 1]) - Math.max(from, current[i]));
        }
        return bytes;
    }
}
